import { formatNameList } from '../../../../base/format.ts';
import { joinSentences } from '../../../../base/text.ts';
import { guestLabel, type NamedGuest, sidLabel } from '../../../../contract/guestName.ts';
import type { DrainStep } from '../../../../contract/operate/drain.ts';
import { freeMemoryAfter } from '../../../../ha/localResources/checkMemory.ts';
import { checkPlacement, summarize } from '../../../../ha/localResources/checkPlacement.ts';
import {
  finding,
  type PlacementFinding,
  type PlacementQuery,
} from '../../../../ha/localResources/placementQuery.ts';
import { Reservations } from '../../../../ha/localResources/reservations.ts';
import { reserveTarget } from '../../../../ha/localResources/reserveTarget.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { isPlacementConfigMissing } from '../../../../ha/prediction/missingInputs.ts';
import { simulateDrain } from '../../../../ha/prediction/simulateRounds.ts';
import type { LiveHaRules } from '../../facts/cluster/liveHaRules.ts';
import { migrationCheckMessages as messages } from './migrationCheckMessages.ts';
import { blockersOf, findingsOf, type MigrationTarget } from './migrationTargets.ts';
import { type CheckedTarget, isRisk, isRiskOrUnknown, rankTargets } from './targetRanking.ts';

/** Decides what happens to each guest when its node is drained. */

/** What a drain does with one guest. */
export type DrainDecision = Pick<DrainStep, 'action' | 'target' | 'reason' | 'possible_target'>;

interface Candidate extends CheckedTarget {
  readonly query: PlacementQuery;
  /** The guests that HA migrates to the node along with this one, by ID. */
  readonly partners: ReadonlyMap<string, PlacementQuery>;
}

/** The running guests of the drained node with their possible targets, by ID. */
type AssessedGuests = ReadonlyMap<
  string,
  { readonly vmid: number; readonly targets: readonly MigrationTarget[] }
>;

/**
 * Decides what happens to each guest of a drained node, and tracks the resources that earlier guests use on their
 * targets. A guest is shut down only if every node is definitely ruled out. If that depends on an estimate or a risk,
 * the user decides. Guests that HA keeps together are checked as a group, because migrating one moves them all.
 */
export class DrainAssignment {
  readonly #rules: LiveHaRules;
  readonly #snapshot: ClusterSnapshot | null;
  readonly #node: string;
  readonly #willRefill: boolean;
  readonly #guests: AssessedGuests;
  /** The decisions for guests that move along with an earlier one. */
  readonly #partnerDecisions = new Map<string, DrainDecision>();
  readonly #reservations = new Reservations();
  readonly #nodeBySid = new Map<string, string>();
  #simulation: ReturnType<typeof simulateDrain> | undefined;

  /**
   * @param snapshot the cluster state, used to predict which target node HA would select.
   * @param willRefill whether HA would rebalance its guests back onto the emptied node.
   */
  constructor(
    rules: LiveHaRules,
    node: string,
    snapshot: ClusterSnapshot | null,
    guests: AssessedGuests,
    willRefill: boolean,
  ) {
    this.#willRefill = willRefill;
    this.#guests = guests;
    this.#rules = rules;
    this.#node = node;
    this.#snapshot = snapshot;
  }

  /** Decides what to do with a guest, and reserves its resources on the target node. */
  decide(sid: string): DrainDecision {
    const partnerDecision = this.#partnerDecisions.get(sid);
    if (partnerDecision !== undefined) return partnerDecision;
    const targets = this.#guests.get(sid)?.targets ?? [];
    const candidates = rankTargets(targets.map((target) => this.#check(sid, target)));
    const [best] = candidates;
    if (best === undefined) return { action: 'shutdown', target: null, reason: messages.noOtherNode() };
    if (blockersOf(best.findings).length === 0)
      return this.#avoidRefill(sid, candidates) ?? this.#migrate(sid, best);
    // In maintenance mode, HA no longer moves the guest back.
    const afterMaintenance = candidates
      .map((candidate) => ({
        ...candidate,
        findings: candidate.findings.filter(({ topic }) => topic !== 'haFailback'),
      }))
      .filter(({ findings }) => blockersOf(findings).length === 0);
    const reason = explainBlockers(candidates);
    if (afterMaintenance.length > 0) return this.#delegateToHa(sid, afterMaintenance, candidates, reason);
    if (candidates.some(isBlockedOnlyForNow)) return { action: 'undecided', target: null, reason };
    return candidates.some(canRelocate)
      ? { action: 'undecided', target: null, reason: joinSentences(messages.relocateOrShutDown(), reason) }
      : { action: 'shutdown', target: null, reason };
  }

  #check(sid: string, target: MigrationTarget): Candidate {
    const query: PlacementQuery = {
      ...target.query,
      reserved: this.#reservations,
      ha: this.#rules.constraints(sid, this.#nodeBySid),
    };
    const node = query.target.name;
    const ownFindings = findingsOf(target, query);
    const { partners, findings } = this.#checkPartners(sid, query);
    const isReported = ownFindings.some(({ topic }) => topic === 'haPartner');
    return {
      node,
      query,
      partners,
      findings: isReported ? ownFindings : [...ownFindings, ...findings],
      freeMemoryBytes: freeMemoryAfter(query),
    };
  }

  /** Checks whether the guests that HA keeps together with this one fit on its target as well. */
  #checkPartners(sid: string, first: PlacementQuery): Pick<Candidate, 'partners' | 'findings'> {
    const partners = new Map<string, PlacementQuery>();
    const findings: PlacementFinding[] = [];
    const colocatedSids = this.#rules.colocatedWith(sid);
    if (colocatedSids.length === 0) return { partners, findings };
    const reserved = this.#reservations.copy();
    reserveTarget(reserved, first);
    for (const partner of colocatedSids) {
      const guest = this.#guests.get(partner);
      const target = guest?.targets.find(({ query }) => query.target.name === first.target.name);
      if (guest === undefined || target === undefined) continue;
      const ha = this.#rules.constraints(partner, this.#nodeBySid);
      const found = findingsOf(target, { reserved, ha }).filter(({ topic }) => topic !== 'haPartner');
      findings.push(...found.flatMap((partnerFinding) => asPartnerFinding(guest, partnerFinding)));
      reserveTarget(reserved, target.query);
      partners.set(partner, target.query);
    }
    return { partners, findings };
  }

  #migrate(sid: string, candidate: Candidate): DrainDecision {
    const { node, findings } = candidate;
    const risks = findings.filter(isRisk);
    if (risks.length > 0)
      return { action: 'undecided', target: null, possible_target: node, reason: summarize(risks) };
    const reason = summarize(findings.filter(isRiskOrUnknown)) || null;
    return this.#assign(sid, candidate, { action: 'migrate', target: node, reason });
  }

  /** Leaves an HA guest to maintenance mode if it would be rebalanced, unless HA would select an unsafe target. */
  #avoidRefill(sid: string, candidates: readonly Candidate[]): DrainDecision | null {
    if (!this.#willRefill || this.#rules.constraints(sid) === null) return null;
    const eligible = candidates.filter(({ findings }) => blockersOf(findings).length === 0);
    const decision = this.#delegateToHa(
      sid,
      eligible,
      candidates,
      messages.haRebalances({ node: this.#node }),
    );
    return decision.action === 'maintenance' ? decision : null;
  }

  /** Leaves the migration to HA maintenance mode. HA tries only one target node, so only that node is checked. */
  #delegateToHa(
    sid: string,
    eligibleCandidates: readonly Candidate[],
    allCandidates: readonly Candidate[],
    reason: string,
  ): DrainDecision {
    const node = this.#haTarget(sid);
    const findings = allCandidates.find((candidate) => candidate.node === node)?.findings ?? [];
    const selected = eligibleCandidates.find((candidate) => candidate.node === node);
    if (selected !== undefined && !selected.findings.some(isRisk)) {
      // Every other node would repeat the reason of the selected one.
      const failback = summarize(findings.filter(({ topic }) => topic === 'haFailback'));
      return this.#assign(sid, selected, { action: 'maintenance', target: null, reason: failback || reason });
    }
    const problems = findings.filter(
      (found) => found.topic !== 'haFailback' && (found.level === 'blocker' || isRisk(found)),
    );
    return {
      action: 'undecided',
      target: null,
      reason:
        node === null || problems.length === 0
          ? joinSentences(messages.haTargetUnknown(), reason)
          : messages.haTargetUnsafe({ node, reason: summarize(problems) }),
    };
  }

  #haTarget(sid: string): string | null {
    if (this.#snapshot === null || isPlacementConfigMissing(this.#snapshot)) return null;
    this.#simulation ??= simulateDrain(this.#snapshot, this.#node);
    return this.#simulation.round.records[sid]?.node ?? null;
  }

  #assign(sid: string, { node, query, partners }: Candidate, decision: DrainDecision): DrainDecision {
    for (const [member, placement] of [[sid, query] as const, ...partners]) {
      reserveTarget(this.#reservations, placement);
      this.#nodeBySid.set(member, node);
    }
    for (const partner of partners.keys())
      this.#partnerDecisions.set(partner, {
        ...decision,
        reason:
          decision.reason && messages.migratesWithPartner({ guest: sidLabel(sid), reason: decision.reason }),
      });
    return decision;
  }
}

/** Restates a finding about a guest for another guest that HA keeps together with it. */
function asPartnerFinding(guest: NamedGuest, found: PlacementFinding): PlacementFinding[] {
  const { level, topic, text: reason } = found;
  if (level === 'note' || topic === 'nodeState') return [];
  // The topic decides whether missing information is a risk, and whether maintenance mode lifts a blocker.
  return level === 'blocker' && topic !== 'haFailback'
    ? [finding(level, 'haPartner', messages.partnerBlocked({ guest: guestLabel(guest), reason }))]
    : [{ ...found, text: messages.partnerAtRisk({ guest: guestLabel(guest), reason }) }];
}

/** Whether a blocker can end or is not understood, and so does not justify a shutdown. */
function isAvoidable({ topic }: PlacementFinding): boolean {
  return ['haPartner', 'storageSpace', 'haFailback', 'replicaData', 'nodeVersion', 'otherReason'].includes(
    topic,
  );
}

/** Whether a node could take the guest later, such as after its update. */
function isBlockedOnlyForNow({ query, findings }: Candidate): boolean {
  return blockersOf(findings).every(
    (found) => isAvoidable(found) || (found.topic === 'nodeState' && query.target.outage != null),
  );
}

/** Returns whether HA could move a VM to a node by restarting it, because only its live migration is blocked. */
function canRelocate({ query, findings }: Candidate): boolean {
  const isLiveOnly = ({ topic }: PlacementFinding): boolean => ['device', 'haFailback'].includes(topic);
  return (
    query.ha != null &&
    query.guest.requirements?.hostDevices?.some(({ mapping }) => mapping !== null) === true &&
    blockersOf(findings).every(isLiveOnly) &&
    blockersOf(checkPlacement({ ...query, mode: 'migrateStopped', ha: null })).length === 0
  );
}

/** Explains why no node can take a guest. A reason that applies to several nodes is stated once. */
function explainBlockers(candidates: readonly Candidate[]): string {
  const groups = new Map<string, { blocker: PlacementFinding; others: string[] }>();
  for (const { node, findings } of candidates) {
    const blocker = findings.find(({ topic }) => topic === 'replicaData') ?? blockersOf(findings)[0];
    if (blocker === undefined) continue;
    const withoutNode = blocker.text.replaceAll(node, '');
    const group = groups.get(withoutNode);
    if (group === undefined) groups.set(withoutNode, { blocker, others: [] });
    else if (group.blocker.text !== blocker.text) group.others.push(node);
  }
  const firstBlockers = [...groups.values()].map(({ blocker, others }) => ({
    ...blocker,
    text: joinSentences(
      blocker.text,
      others.length === 0 ? null : messages.sameForNodes({ nodes: formatNameList(others, 4) }),
    ),
  }));
  const isNodeState = ({ topic }: PlacementFinding): number => Number(topic === 'nodeState');
  firstBlockers.sort((a, b) => isNodeState(a) - isNodeState(b));
  return summarize([...new Map(firstBlockers.map((blocker) => [blocker.text, blocker])).values()]);
}
