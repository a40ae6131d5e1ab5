import { capitalize } from '../../base/text.ts';
import type { LineFact, SectionBlock } from '../../contract/pages/page.ts';
import type { Fact } from '../../contract/pages/pageElements.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import { displayedState, displayedTally } from '../../domain/effective/displayedState.ts';
import { quorumLossMessages } from '../../domain/effective/displayedStateMessages.ts';
import { masterTakeoverState } from '../../domain/effective/masterTakeover.ts';
import { hasLostQuorum, outageCounts } from '../../domain/effective/quorumLoss.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import type { MemberKind, Tally } from '../../domain/model/health.ts';
import type { FailureTolerance } from '../../domain/states/failureTolerance.ts';
import { tlsState } from '../../domain/states/freshnessStates.ts';
import { haStackStateMessages } from '../../domain/states/haStackStateMessages.ts';
import { quorumStateMessages } from '../../domain/states/quorumStateMessages.ts';
import { formatVoteCounts, marginText, modeBadge } from '../../domain/states/quorumStates.ts';
import { notReportedState, stateView, withLabel } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { netboxFacts } from '../netbox/netboxFacts.ts';
import { countNodesWithoutQuorum } from '../quorum/nodesWithoutQuorum.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { haFieldMessages } from './haFieldMessages.ts';
import { haStatusMessages } from './haStatusMessages.ts';
import { voteLine } from './voteLine.ts';

/** Builds the summary cards for quorum, failure tolerance, the HA stack and the cluster. */

/** A state with the facts that belong to it. */
export interface ClusterCard {
  readonly id: string;
  readonly title: string;
  readonly state: StateView;
  readonly facts: readonly (Fact & Partial<Pick<LineFact, 'line'>>)[];
}

/** Returns the cards for a cluster's quorum and failure tolerance. */
export function quorumCards(model: FleetModel, entry: ClusterEntry, context: ClusterContext): ClusterCard[] {
  const quorum = quorumCard(context);
  if (entry.record.mode !== 'cluster') return [quorum];
  const tolerance = failureToleranceCard(context, model.failureTolerance(entry.id));
  if (!hasLostQuorum(model, entry.id)) return [quorum, tolerance];
  const state = stateView(quorumLossMessages.noFailover, 'fail', 'error', quorumLossMessages.explanation());
  // The alarm's next step names the nodes.
  const { nextStep } =
    model.alarms.forCluster(entry.id).find(({ kind }) => kind === 'quorumLost') ?? quorum.state;
  return [
    { ...quorum, state: { ...quorum.state, nextStep } },
    { ...tolerance, state, facts: [] },
  ];
}

/** Returns the cards for a cluster's HA stack and HA manager. */
export function haCards(model: FleetModel, entry: ClusterEntry, context: ClusterContext): ClusterCard[] {
  const stack = haStackCard(model, entry, context);
  const manager = managerCard(context);
  const takeover = masterTakeoverState(model, entry);
  if (takeover !== null) return [{ ...manager, state: takeover, facts: stack.facts }];
  // A version that cannot disarm HA has no state to show for the stack.
  return stack.state.code === haStackStateMessages.armStateUnsupported.code
    ? [{ ...manager, facts: [...stack.facts, ...manager.facts] }]
    : [stack, manager];
}

/** Lists each card's state, facts and next step under a heading. */
export function cardSection(heading: string, cards: readonly ClusterCard[]): SectionBlock {
  const facts = cards.flatMap(({ title, state, facts: details }): (Fact | LineFact)[] => [
    {
      label: title === heading ? commonMessages.state() : title,
      line: [{ state: { ...state, label: capitalize(state.label) } }],
    },
    ...details.map(({ line, ...fact }) => (line === undefined ? fact : { label: fact.label, line })),
    ...(state.nextStep === null ? [] : [{ label: haFieldMessages.nextStep(), value: state.nextStep }]),
  ]);
  return { kind: 'section', title: heading, blocks: [{ kind: 'facts', facts }] };
}

/** Returns the card for a cluster's version and connection. */
export function clusterCard(model: FleetModel, entry: ClusterEntry): ClusterCard {
  const { record, connection } = entry;
  const activeEndpoint = record.endpoints.find(({ state }) => state === 'responding');
  const source = activeEndpoint === undefined ? null : (activeEndpoint.node ?? activeEndpoint.url);
  const transport = connection.tls ?? activeEndpoint?.tls ?? null;
  return {
    id: 'cluster',
    title: haStatusMessages.versionLabel(),
    state: versionState(record.pveVersion),
    facts: [
      {
        label: haStatusMessages.mode(),
        value: modeBadge(record.mode).label,
        hint: haStatusMessages.modeExplanation(),
      },
      fact(haStatusMessages.connection(), nameText(connection.name)),
      transport === null || transport === 'unknown'
        ? fact(clusterLabelMessages.tls(), null)
        : { label: clusterLabelMessages.tls(), value: tlsState(transport).label, state: tlsState(transport) },
      // The node that reports quorum is already named on the quorum card.
      ...(source === null || source === record.quorum.respondingNode
        ? []
        : [fact(haStatusMessages.dataSource(), source)]),
      ...netboxFacts(model, entry.id),
    ],
  };
}

function versionState(version: string | null): StateView {
  return version === null
    ? notReportedState(haStatusMessages.versionNotReported())
    : stateView(
        haStatusMessages.version.message({ version: nameText(version) }),
        'neutral',
        'server',
        haStatusMessages.versionExplanation(),
      );
}

function quorumCard(context: ClusterContext): ClusterCard {
  const { quorum } = context.cluster;
  if (quorum.state === 'standalone')
    return { id: 'quorum', title: clusterLabelMessages.quorum(), state: context.quorum, facts: [] };
  const drawnVotes = voteLine(context);
  const { shortLabel } = context.quorum;
  const label =
    quorum.state === 'quorate'
      ? quorumStateMessages.withMargin({ state: shortLabel, margin: marginText(quorum.margin) })
      : shortLabel;
  return {
    id: 'quorum',
    title: clusterLabelMessages.quorum(),
    state:
      quorum.state === 'quorate' && drawnVotes === null ? context.quorum : withLabel(context.quorum, label),
    facts: [
      {
        label: clusterLabelMessages.votes(),
        value: formatVoteCounts(quorum),
        ...(drawnVotes === null ? {} : { line: drawnVotes }),
        ...(quorum.approximate && quorum.votes !== null ? { hint: haStatusMessages.votesCalculated() } : {}),
      },
      { label: clusterLabelMessages.quorumDevice(), value: context.device.label, state: context.device },
      {
        label: clusterLabelMessages.reportedBy(),
        value: quorum.respondingNode === null ? commonMessages.unknown() : nameText(quorum.respondingNode),
      },
      ...quorum.views
        .filter(() => quorum.state === 'split')
        .map(({ node, endpoint, quorate }) => ({
          label: haStatusMessages.reportedByNode({ node: nameText(node ?? endpoint) }),
          value:
            quorate === null
              ? commonMessages.unknown()
              : quorate
                ? haStatusMessages.quorate()
                : haStatusMessages.noQuorum(),
        })),
    ],
  };
}

/** Shows whether the cluster tolerates a node failure, and which guests would stay down in the worst case. */
function failureToleranceCard({ staleReason }: ClusterContext, tolerance?: FailureTolerance): ClusterCard {
  const pending =
    staleReason === null
      ? stateView(commonMessages.checking, 'busy', 'sync', haStatusMessages.calculatingExplanation())
      : stateView(
          haStatusMessages.toleranceUnknown,
          'unknown',
          'question',
          staleReason === 'noQuorum' || staleReason === 'quorumUnknown'
            ? haStatusMessages.toleranceNeedsQuorum()
            : haStatusMessages.toleranceStale(),
        );
  return {
    id: 'failureTolerance',
    title: haStatusMessages.failureTolerance(),
    // The page's What If button replaces the next step.
    state: tolerance === undefined ? pending : { ...withLabel(tolerance, tolerance.badge), nextStep: null },
    facts: (staleReason === null ? failureToleranceDetails(tolerance) : [pending.explanation]).map(
      (value) => ({
        label: commonMessages.reason(),
        value,
      }),
    ),
  };
}

/** Returns the guests that would stay down, or the reason why no exact prediction is possible. */
function failureToleranceDetails(tolerance: FailureTolerance | undefined): readonly string[] {
  if (tolerance === undefined) return [];
  return tolerance.tone === 'unknown' || tolerance.tone === 'notice'
    ? [tolerance.explanation]
    : tolerance.details;
}

/** Descriptions of how each HA scheduler compares nodes. */
export const schedulerLabels = {
  basic: haStatusMessages.schedulerBasic(),
  static: haStatusMessages.schedulerStatic(),
  dynamic: haStatusMessages.schedulerDynamic(),
  unknown: commonMessages.unknown(),
} as const;

function managerCard(context: ClusterContext): ClusterCard {
  const { master } = context.cluster;
  const isHaInUse =
    master.state === 'active' || master.state === 'unresponsive' || master.state === 'clockDrift';
  return {
    id: 'manager',
    title: clusterLabelMessages.manager(),
    state: withLabel(context.master, context.master.shortLabel),
    facts: isHaInUse
      ? [{ label: haStatusMessages.scheduling(), value: schedulerLabels[master.scheduler] }]
      : [],
  };
}

function haStackCard(model: FleetModel, entry: ClusterEntry, context: ClusterContext): ClusterCard {
  const { sections } = entry.record;
  const count = (kind: MemberKind, section: keyof typeof sections): string => {
    const { state, droppedRows } = sections[section];
    const tally = displayedTally(model, entry.id, kind);
    const { total } = tally;
    if (total === 0 && state === 'unsupported') return haStatusMessages.notSupported();
    if (total === 0 && (state !== 'read' || droppedRows > 0)) return commonMessages.unknown();
    if (state === 'failed') return haStatusMessages.lastKnownCount({ count: total });
    const text = tallyText(tally, context);
    return droppedRows > 0 ? `${text} · ${haStatusMessages.droppedCount({ count: droppedRows })}` : text;
  };
  const isQuorumLost = hasLostQuorum(model, entry.id);
  const resources = (isQuorumLost ? outageText(model, entry.id) : null) ?? count('ha', 'haResources');
  const facts: Fact[] = [{ label: clusterLabelMessages.haResources(), value: resources }];
  const { placementModel } = entry.record;
  if (placementModel !== 'rules') {
    if (placementModel === 'groups' || placementModel === 'both')
      facts.push({ label: haStatusMessages.groups(), value: count('group', 'haGroups') });
  }
  if (placementModel !== 'groups')
    facts.push({ label: clusterLabelMessages.rules(), value: count('rule', 'haRules') });
  const state = isQuorumLost
    ? stateView(quorumLossMessages.haInactive, 'fail', 'error', quorumLossMessages.explanation())
    : context.fencing;
  return { id: 'stack', title: clusterLabelMessages.haStack(), state, facts };
}

/** Counts the HA guests of a cluster without quorum: "7 (2 down, 4 may be down)". Returns `null` if none is affected. */
function outageText(model: FleetModel, clusterId: string): string | null {
  const resources = [...model.index(clusterId).ids.ha].flatMap((id) => displayedState(model, id) ?? []);
  const states = outageCounts(resources).map(({ text }) => text);
  return states.length === 0
    ? null
    : haStatusMessages.totalWithStates({ total: resources.length, states: states.join(', ') });
}

/** Formats the node count: "5 (1 offline)". Without quorum, it reflects what the connected node can reach. */
export function nodesText(model: FleetModel, clusterId: string, context: ClusterContext): string {
  const tallyWithoutQuorum = countNodesWithoutQuorum(model, clusterId);
  return tallyWithoutQuorum === null
    ? tallyText(displayedTally(model, clusterId, 'node'), context)
    : tallyText(tallyWithoutQuorum, { staleReason: null });
}

/** Formats a total with its notable states: "48 (1 in error state, 2 migrating)". Stale data shows only the total. */
export function tallyText(tally: Tally, context: Pick<ClusterContext, 'staleReason'>): string {
  if (context.staleReason !== null) return haStatusMessages.lastKnownCount({ count: tally.total });
  const problemCategories = tally.categories
    .filter(({ tone }) => toneRank[tone] >= toneRank.busy)
    .slice(0, 3)
    .map(({ category, count }) => `${count} ${category}`);
  return problemCategories.length === 0
    ? String(tally.total)
    : haStatusMessages.totalWithStates({ total: tally.total, states: problemCategories.join(', ') });
}

function fact(label: string, value: string | null): Fact {
  return { label, value: value === null ? commonMessages.unknown() : nameText(value) };
}
