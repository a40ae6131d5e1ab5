import type { Guest } from '../../contract/model/guests/guest.ts';
import type { MaintenanceReadiness, RemainingGuest } from '../../contract/model/maintenance.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { ResourceOutcome, WhatIf } from '../../contract/model/whatIf.ts';
import { missingDataMessages } from '../checks/missingDataMessages.ts';
import { compareCodeUnits } from '../haRecords.ts';
import { LocalResourceChecker } from '../localResources/localResourceChecker.ts';
import { quorumMargin } from '../quorumMargin.ts';
import { checkOutage, toOutageInputs } from './checkOutage.ts';
import { type ClusterSnapshot, isIgnored } from './clusterSnapshot.ts';
import { DrainMigrations } from './drainMigrations.ts';
import { drainProgress } from './drainProgress.ts';
import { evaluateReadiness } from './evaluateReadiness.ts';
import { sidOf } from './guestIds.ts';
import { isActive, isMigrating } from './maintenanceState.ts';
import { guestCaveats, isPlacementConfigMissing, missingOrStaleInputs } from './missingInputs.ts';
import { nodeChoiceCaveats } from './nodeChoiceCaveats.ts';
import { predictionMessages } from './predictionMessages.ts';
import { startCaveats } from './predictStarts.ts';
import { readinessMessages } from './readinessMessages.ts';
import { explainNoEligibleNode, violatedRules } from './ruleViolations.ts';
import { frozenUsers, serversOn } from './serverOutage.ts';
import { simulateDrain } from './simulateRounds.ts';
import { createOutagePredictor, mergeFrozen } from './storageOutage.ts';
import { predictTargetLoads } from './targetLoads.ts';

/**
 * Predicts the effect of putting a node in maintenance and powering it off: which HA resources move and where, which
 * cannot, which guests stop, and how many votes remain. Missing data is reported, never guessed.
 *
 * @param check the result for live data. Default: the result for the snapshot.
 */
export function maintenanceReadiness(
  reportedSnapshot: ClusterSnapshot,
  node: string,
  check = checkOutage(toOutageInputs(reportedSnapshot), node),
): MaintenanceReadiness {
  const snapshot = {
    ...reportedSnapshot,
    resources: reportedSnapshot.resources.filter(({ configured }) => configured !== false),
  };
  const inputCaveats = [
    ...nodeCaveats(snapshot, node),
    ...missingOrStaleInputs(snapshot),
    ...guestCaveats(snapshot.guests.filter((guest) => guest.node === node)),
  ];
  const localResources = new LocalResourceChecker(snapshot);
  const migrations = new DrainMigrations(localResources, snapshot);
  const { outcomes, isStable, ignoredRules } = predictOutcomes(snapshot, node, migrations);
  if (!isStable) inputCaveats.push(predictionMessages.endlessMoves());
  const { quorum } = check;
  const stoppedNodes = [node, ...check.shuttingDownNodes];
  if (quorum.remainsQuorate === null) inputCaveats.push(missingDataMessages.votesIncomplete());
  const remainingGuests = findRemainingGuests(snapshot, node, outcomes);
  // A drain also migrates the guests that HA leaves behind.
  const departingGuests = [
    ...outcomes.filter(({ sid, outcome }) => outcome === 'moves' || migrations.redirectableSids.has(sid)),
    ...remainingGuests.filter(({ sid }) => !migrations.isImmovable(sid)),
  ];
  const migrated = new Set(
    drainBlocker(snapshot, node) === null ? departingGuests.map(({ sid }) => sid) : [],
  );
  const outage = createOutagePredictor(snapshot)(stoppedNodes, migrated);
  const stopped = new Set(stoppedNodes);
  // Without a drain, it is not known which guests will stay.
  const stranded = drainBlocker(snapshot, node) === null ? serversOn(snapshot, stopped) : [];
  const users = frozenUsers(
    snapshot,
    stranded.filter((server) => !migrated.has(sidOf(server))),
    (guest) => isGuestActive(guest) && (!stopped.has(guest.node ?? '') || migrated.has(sidOf(guest))),
  );
  const missingInputs = [
    ...inputCaveats,
    ...outage.caveats,
    ...nodeChoiceCaveats(snapshot),
    ...startCaveats(outcomes, localResources),
  ];
  if (migrations.risks.length > 0)
    missingInputs.push(readinessMessages.migrationsAtRisk({ count: migrations.risks.length }));
  const affected = outcomes.filter(({ outcome }) => outcome !== 'stays');
  const facts = {
    cluster: snapshot.cluster.key,
    node,
    isExact: missingInputs.length === 0,
    missingInputs,
    drain: drainProgress(snapshot, node),
    quorum: { ...quorum, marginAfter: quorumMarginWithout(snapshot, stoppedNodes, quorum) },
    resources: affected,
    remainingGuests,
    ceph: outage.ceph,
    frozen: mergeFrozen(outage.frozen, users),
    targets: predictTargetLoads(snapshot.nodes, localResources.guestOf, new Set([node]), outcomes),
    brokenRules: affected.some(({ outcome }) => outcome === 'waits' || outcome === 'unknown')
      ? []
      : violatedRules(snapshot, outcomes, ignoredRules),
  };
  return { ...facts, ...evaluateReadiness(facts, check, snapshot, inputCaveats.length === 0, migrations) };
}

function nodeCaveats({ nodes, cluster }: ClusterSnapshot, name: string): string[] {
  const node = nodes.find((candidate) => candidate.name === name);
  if (node === undefined) return [missingDataMessages.nodeNotFound({ node: name })];
  if (cluster.mode !== 'cluster' && cluster.mode !== 'standalone')
    return [readinessMessages.requiresCluster()];
  return [];
}

/** Returns the outcome for every HA resource, ordered by ID. */
function predictOutcomes(
  snapshot: ClusterSnapshot,
  node: string,
  migrations: DrainMigrations,
): {
  readonly outcomes: readonly ResourceOutcome[];
  readonly isStable: boolean;
  readonly ignoredRules: ReadonlySet<string>;
} {
  const ordered = [...snapshot.resources].sort((a, b) => compareCodeUnits(a.sid, b.sid));
  const blocker = drainBlocker(snapshot, node);
  if (blocker !== null)
    return {
      outcomes: ordered.map((resource) => blockedOutcome(resource, node, blocker)),
      isStable: true,
      ignoredRules: new Set(),
    };
  const { round, isStable } = simulateDrain(snapshot, node);
  const { unpredictableSids, ignoredRules } = round.reported;
  return {
    isStable,
    ignoredRules,
    outcomes: ordered.map((resource): ResourceOutcome => {
      const { sid, name, node: from } = resource;
      const base = { sid, name, from, to: null };
      const isOnNode = from === node;
      const isResourceActive = isActive(resource);
      if (from === null) return { ...base, outcome: 'unknown', reason: predictionMessages.nodeMissing() };
      if (isResourceActive === null && isOnNode)
        return { ...base, outcome: 'unknown', reason: predictionMessages.stateMissing() };
      if (isMigrating(resource) && isOnNode && round.records[sid]?.node === node)
        return { ...base, outcome: 'moves', reason: readinessMessages.alreadyMigrating() };
      if (isResourceActive !== true && resource.crmState !== 'request_start')
        return { ...base, outcome: 'stays', reason: isOnNode ? explainNotMoved(resource) : null };
      if (unpredictableSids.has(sid) && isOnNode)
        return { ...base, outcome: 'unknown', reason: predictionMessages.ruleNotSupported() };
      if (isOnNode && resource.requestState === null)
        return { ...base, outcome: 'unknown', reason: predictionMessages.requestStateMissing() };
      const to = round.records[sid]?.node ?? null;
      if (to === from || to === null)
        return isOnNode && round.records[sid]?.state === 'started' && isRequestedToRun(resource)
          ? migrations.withAlternativeTargets(
              { ...base, outcome: 'stuck', reason: explainNoEligibleNode(snapshot, sid, round) },
              round,
            )
          : { ...base, outcome: 'stays', reason: isOnNode ? explainNotMoved(resource) : null };
      if (!isOnNode && round.reported.sidsWithUnknownFailback.has(sid))
        return { ...base, outcome: 'unknown', reason: predictionMessages.failbackMissing() };
      const reason = isOnNode ? describeMigration(resource) : readinessMessages.movesToSatisfyRules();
      const moving: ResourceOutcome = { ...base, outcome: 'moves', to, reason };
      return isMigrating(resource)
        ? moving
        : migrations.predict(moving, to, round, isOnNode ? 'stuck' : 'stays');
    }),
  };
}

/** Returns why HA cannot drain the node now, or `null` if it can. */
function drainBlocker(
  snapshot: ClusterSnapshot,
  name: string,
): { readonly outcome: 'waits' | 'unknown'; readonly reason: string } | null {
  const { cluster, nodes } = snapshot;
  const { quorum, fencing } = cluster;
  if (quorum.state === 'notQuorate') return { outcome: 'waits', reason: readinessMessages.noQuorumToMove() };
  if (quorum.state !== 'quorate')
    return { outcome: 'unknown', reason: readinessMessages.quorumStateUnknown() };
  if (fencing.state === 'disarmed' || fencing.state === 'disarming')
    return {
      outcome: 'waits',
      reason: readinessMessages.disarmed(),
    };
  const node = nodes.find((candidate) => candidate.name === name);
  if (node === undefined)
    return { outcome: 'unknown', reason: missingDataMessages.nodeNotFound({ node: name }) };
  if (node.online === null)
    return { outcome: 'unknown', reason: readinessMessages.onlineStateMissing({ node: name }) };
  if (!node.online) return { outcome: 'waits', reason: readinessMessages.nodeOffline({ node: name }) };
  if (isPlacementConfigMissing(snapshot))
    return { outcome: 'unknown', reason: predictionMessages.rulesNotLoaded() };
  return null;
}

function blockedOutcome(
  resource: HaResource,
  node: string,
  { outcome, reason }: { readonly outcome: 'waits' | 'unknown'; readonly reason: string },
): ResourceOutcome {
  const { sid, name, node: from } = resource;
  return (from === node || from === null) && isActive(resource) !== false
    ? { sid, name, from, outcome, to: null, reason }
    : { sid, name, from, outcome: 'stays', to: null, reason: null };
}

function isRequestedToRun({ requestState }: HaResource): boolean {
  return requestState === 'started' || requestState === 'enabled';
}

function describeMigration({ kind }: HaResource): string {
  return kind === 'ct' ? readinessMessages.restartMigration() : readinessMessages.liveMigration();
}

function explainNotMoved(resource: HaResource): string {
  const { crmState } = resource;
  const state = crmState ?? resource.state;
  switch (crmState) {
    case 'error':
      return readinessMessages.inError();
    case 'freeze':
      return readinessMessages.frozen();
    case 'stopped':
    case 'request_stop':
      return readinessMessages.stopped();
    case 'fence':
    case 'recovery':
      return readinessMessages.inRecovery();
    default:
      if (isIgnored(resource)) return readinessMessages.ignored();
      if (!isRequestedToRun(resource)) return readinessMessages.stopped();
      return state === null
        ? predictionMessages.stateMissing()
        : predictionMessages.notMovedInState({ state });
  }
}

/** Returns the running guests on the node that HA will not move. */
function findRemainingGuests(
  { guests, nodes }: ClusterSnapshot,
  node: string,
  outcomes: readonly ResourceOutcome[],
): RemainingGuest[] {
  // The guests of an offline node have already stopped.
  if (nodes.find(({ name }) => name === node)?.online === false) return [];
  const outcomeBySid = new Map(outcomes.map((outcome) => [outcome.sid, outcome]));
  return guests
    .filter((guest) => guest.node === node && isGuestActive(guest))
    .flatMap((guest): RemainingGuest[] => {
      const sid = sidOf(guest);
      const ownOutcome = outcomeBySid.get(sid);
      const base = { sid, name: guest.name };
      if (ownOutcome !== undefined)
        return ownOutcome.outcome === 'stays' ? [{ ...base, reason: ownOutcome.reason }] : [];
      if (guest.haManaged === 'notManaged') return [{ ...base, reason: readinessMessages.notManaged() }];
      return [{ ...base, reason: readinessMessages.managementUnknown() }];
    })
    .sort((a, b) => compareCodeUnits(a.sid, b.sid));
}

function isGuestActive({ status, template }: Guest): boolean {
  return !template && (status === 'running' || status === 'paused' || status === 'suspended');
}

/**
 * Returns how many more voters can fail once these nodes are off, or `null` if a remaining voter's votes were not
 * reported.
 */
function quorumMarginWithout(
  { nodes, cluster: { quorum } }: ClusterSnapshot,
  stoppedNodes: readonly string[],
  { votesAfter, neededVotes }: WhatIf['quorum'],
): number | null {
  if (votesAfter === null || neededVotes === null) return null;
  const voters = nodes.flatMap(({ name, online, votes }) =>
    online === true && !stoppedNodes.includes(name) ? [votes] : [],
  );
  if (quorum.device.state === 'connected') voters.push(quorum.device.votes);
  const knownVotes = voters.filter((votes) => votes !== null);
  return knownVotes.length < voters.length ? null : quorumMargin(knownVotes, votesAfter - neededVotes);
}
