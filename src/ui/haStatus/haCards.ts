import type { Card, Fact } from '../../contract/panels.ts';
import { type StateView, type Tone, toneRank } from '../../contract/stateView.ts';
import { needsAttention, toneOfAlarm } from '../../domain/alarms/alarmProminence.ts';
import { alarmHeadline } from '../../domain/alarms/alarmText.ts';
import { clusterCapacity, cpuText, freeCapacityText } from '../../domain/fleet/clusterCapacity.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import type { MemberKind, Tally } from '../../domain/model/health.ts';
import type { FailureTolerance } from '../../domain/states/failureTolerance.ts';
import { tlsState } from '../../domain/states/freshnessStates.ts';
import { formatVoteCounts, modeBadge } from '../../domain/states/quorumStates.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { notReportedState, stateView, withLabel } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { netboxFacts } from '../netbox/netboxFacts.ts';
import { clusterState } from '../quorum/clusterState.ts';
import { minorityNodes } from '../quorum/minorityNodes.ts';
import { severityCountsText } from '../text/alarmStatus.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { toneIcons } from '../text/rowFormatting.ts';
import { cephCards } from './cephCard.ts';
import { haStatusMessages } from './haStatusMessages.ts';

/** A summary card on the HA status page, with a state as its headline. */
export interface ClusterCard extends Card {
  readonly state: StateView;
}

/** The cards of one cluster. */
export interface CardGroup {
  readonly clusterId: string;
  readonly name: string;
  /** The mode badge: Cluster, Standalone or Undefined. */
  readonly mode: { readonly label: string; readonly tone: Tone };
  readonly cards: readonly ClusterCard[];
}

/** Builds the cards of one cluster, most important first. */
export function cardGroup(
  model: FleetModel,
  entry: ClusterEntry,
  context: ClusterContext,
  nowMs: number,
): CardGroup {
  return {
    clusterId: entry.id,
    name: clusterDisplayName(model, entry),
    mode: modeBadge(entry.record.mode),
    cards: [
      quorumCard(context),
      alarmsCard(model, entry, context, nowMs),
      ...(entry.record.mode === 'cluster'
        ? [failureToleranceCard(context, entry.id, model.failureTolerance(entry.id))]
        : []),
      haStackCard(model, entry, context),
      managerCard(context),
      ...cephCards(model, entry.id),
      clusterCard(model, entry, context),
    ],
  };
}

const compactCardIds: readonly string[] = ['quorum', 'attention', 'survival', 'stack'];

/** Reduces a cluster's cards to one row of headlines and its alarms, for a page that shows several clusters. */
export function compactCardGroup(group: CardGroup): CardGroup {
  return {
    ...group,
    cards: group.cards
      .filter(({ id }) => compactCardIds.includes(id))
      .map(({ id, title, state, facts }) => ({
        id,
        title,
        state: { ...state, nextStep: null },
        facts: id === 'attention' ? facts : [],
      })),
  };
}

function clusterCard(model: FleetModel, entry: ClusterEntry, context: ClusterContext): ClusterCard {
  const { record, connection } = entry;
  const { cpu, memory, storage } = clusterCapacity(model, entry.id);
  const activeEndpoint = record.endpoints.find(({ state }) => state === 'answering');
  const source = activeEndpoint === undefined ? null : (activeEndpoint.node ?? activeEndpoint.url);
  const mode = modeBadge(record.mode);
  const transport = connection.tls ?? activeEndpoint?.tls ?? null;
  return {
    id: 'cluster',
    title: commonMessages.cluster(),
    state: versionState(record.pveVersion),
    facts: [
      {
        label: haStatusMessages.mode(),
        value: mode.label,
        state: stateView(
          { code: `mode.${record.mode}`, params: {}, text: mode.label },
          mode.tone,
          'server',
          haStatusMessages.modeExplanation(),
        ),
      },
      { label: commonMessages.nodes(), value: nodesText(model, entry.id, context) },
      fact(commonMessages.cpu(), cpuText(cpu)),
      fact(commonMessages.memory(), freeCapacityText(memory)),
      fact(clusterLabelMessages.guestStorage(), freeCapacityText(storage)),
      fact(haStatusMessages.connection(), nameText(connection.name)),
      transport === null || transport === 'unknown'
        ? fact(clusterLabelMessages.tls(), null)
        : { label: clusterLabelMessages.tls(), value: tlsState(transport).label, state: tlsState(transport) },
      // The node that reports quorum is already named on the quorum card.
      ...(source === null || source === record.quorum.answeringNode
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
        'calm',
        'server',
        haStatusMessages.versionExplanation(),
      );
}

function quorumCard(context: ClusterContext): ClusterCard {
  const { quorum } = context.cluster;
  if (quorum.state === 'standalone')
    return { id: 'quorum', title: clusterLabelMessages.quorum(), state: context.quorum, facts: [] };
  return {
    id: 'quorum',
    title: clusterLabelMessages.quorum(),
    // Unless the cluster is quorate, a banner already shows the votes and the next step.
    state:
      quorum.state === 'quorate'
        ? context.quorum
        : { ...withLabel(context.quorum, context.quorum.shortLabel), nextStep: null },
    facts: [
      {
        label: clusterLabelMessages.votes(),
        value: formatVoteCounts(quorum),
        ...(quorum.approximate && quorum.votes !== null ? { hint: haStatusMessages.votesCalculated() } : {}),
      },
      { label: clusterLabelMessages.quorumDevice(), value: context.device.label, state: context.device },
      {
        label: clusterLabelMessages.reportedBy(),
        value: quorum.answeringNode === null ? commonMessages.notReported() : nameText(quorum.answeringNode),
      },
      ...quorum.views
        .filter(() => quorum.state === 'split')
        .map(({ node, endpoint, quorate }) => ({
          label: haStatusMessages.reportedByNode({ node: nameText(node ?? endpoint) }),
          value:
            quorate === null
              ? commonMessages.notReported()
              : quorate
                ? haStatusMessages.quorate()
                : haStatusMessages.noQuorum(),
        })),
    ],
  };
}

/** Shows whether the cluster tolerates a node failure, and which guests would stay down in the worst case. */
function failureToleranceCard(
  { lastKnown }: ClusterContext,
  clusterId: string,
  tolerance?: FailureTolerance,
): ClusterCard {
  const pending =
    lastKnown === null
      ? stateView(clusterLabelMessages.calculating, 'busy', 'sync', haStatusMessages.calculatingExplanation())
      : stateView(
          haStatusMessages.toleranceUnknown,
          'unknown',
          'question',
          haStatusMessages.toleranceStale(),
        );
  return {
    id: 'survival',
    title: haStatusMessages.failureTolerance(),
    // The What If button replaces the next step.
    state: tolerance === undefined ? pending : { ...withLabel(tolerance, tolerance.badge), nextStep: null },
    facts: (lastKnown === null ? failureToleranceDetails(tolerance) : [pending.explanation]).map((value) => ({
      label: '',
      value,
    })),
    buttons: [{ label: clusterLabelMessages.whatIf(), action: { kind: 'whatIf', id: clusterId } }],
  };
}

/** Returns the guests that would stay down, or the reason why no prediction is possible. */
function failureToleranceDetails(tolerance: FailureTolerance | undefined): readonly string[] {
  if (tolerance === undefined) return [];
  return tolerance.tone === 'unknown' ? [tolerance.explanation] : tolerance.details;
}

/** Descriptions of how each HA scheduler compares nodes. */
export const schedulerLabels = {
  basic: haStatusMessages.schedulerBasic(),
  static: haStatusMessages.schedulerStatic(),
  dynamic: haStatusMessages.schedulerDynamic(),
  unknown: commonMessages.notReported(),
} as const;

function managerCard(context: ClusterContext): ClusterCard {
  const { master } = context.cluster;
  const isHaInUse = master.state === 'active' || master.state === 'silent' || master.state === 'clockDrift';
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
  const { tallies } = model.index(entry.id);
  const { sections } = entry.record;
  const count = (kind: MemberKind, section: keyof typeof sections): string => {
    const { state, droppedRows } = sections[section];
    const { total } = tallies[kind];
    if (total === 0 && state === 'notOffered') return haStatusMessages.notSupported();
    if (total === 0 && (state !== 'read' || droppedRows > 0)) return commonMessages.notReported();
    if (state === 'failed') return haStatusMessages.lastKnownCount({ count: total });
    const tally = tallyText(tallies[kind], context);
    return droppedRows > 0 ? `${tally} · ${haStatusMessages.droppedCount({ count: droppedRows })}` : tally;
  };
  const facts: Fact[] = [{ label: clusterLabelMessages.haResources(), value: count('ha', 'haResources') }];
  const { placementModel } = entry.record;
  if (placementModel !== 'rules') {
    if (placementModel === 'groups' || placementModel === 'both')
      facts.push({ label: haStatusMessages.groups(), value: count('group', 'haGroups') });
  }
  if (placementModel !== 'groups')
    facts.push({ label: clusterLabelMessages.rules(), value: count('rule', 'haRules') });
  const hasAlarm = model.alarms.forCluster(entry.id).some(({ kind }) => kind === 'haOff');
  const state = hasAlarm ? { ...context.fencing, sinceMs: null, nextStep: null } : context.fencing;
  return { id: 'stack', title: clusterLabelMessages.haStack(), state, facts };
}

/** Lists a cluster's alarms, most severe first. */
function alarmsCard(
  model: FleetModel,
  entry: ClusterEntry,
  context: ClusterContext,
  nowMs: number,
): ClusterCard {
  const title = clusterLabelMessages.alarms();
  const alarms = model.alarms.forCluster(entry.id);
  const worst = alarms.find(needsAttention);
  const facts = alarms.slice(0, 4).map((alarm) => ({ label: '', value: alarmHeadline(alarm, nowMs) }));
  const label = haStatusMessages.alarmCounts.message({
    count: alarms.length,
    counts: severityCountsText(alarms),
  });
  const overall = clusterState(model, context, entry.id);
  if (worst === undefined) {
    const state =
      overall.tone === 'unknown'
        ? stateView(
            haStatusMessages.alarmsUnknown,
            'unknown',
            'question',
            overall.explanation,
            overall.nextStep,
          )
        : stateView(
            alarms.length === 0 ? haStatusMessages.noAlarms : label,
            'ok',
            'pass',
            haStatusMessages.noAlarmsExplanation(),
          );
    return { id: 'attention', title, state, facts };
  }
  return {
    id: 'attention',
    title,
    state: stateView(label, toneOfAlarm(worst), toneIcons[toneOfAlarm(worst)], overall.explanation),
    facts,
  };
}

/** Formats the node count: "5 · 1 offline". Without quorum, it reflects what the connected node can reach. */
export function nodesText(model: FleetModel, clusterId: string, context: ClusterContext): string {
  const minority = minorityNodes(model, clusterId);
  return minority === null
    ? tallyText(model.index(clusterId).tallies.node, context)
    : tallyText(minority, { lastKnown: null });
}

/** Formats a total with its notable states: "48 · 1 in error state · 2 migrating". Stale data shows only the total. */
export function tallyText(tally: Tally, context: Pick<ClusterContext, 'lastKnown'>): string {
  if (context.lastKnown !== null) return haStatusMessages.lastKnownCount({ count: tally.total });
  const notable = tally.categories
    .filter(({ tone }) => toneRank[tone] >= toneRank.busy)
    .slice(0, 3)
    .map(({ category, count }) => `${count} ${category}`);
  return [String(tally.total), ...notable].join(' · ');
}

function fact(label: string, value: string | null): Fact {
  return { label, value: value === null ? commonMessages.notReported() : nameText(value) };
}

/** Returns the worst of several freshness states, or the oldest of those with the same tone. */
export function worstFreshness(states: readonly StateView[]): StateView {
  const [first, ...rest] = states;
  if (first === undefined)
    return stateView(
      stateMessages.notLoaded,
      'unknown',
      'circle-large-outline',
      stateMessages.notLoadedExplanation(),
    );
  return rest.reduce((worst, state) => {
    const byTone = toneRank[state.tone] - toneRank[worst.tone];
    if (byTone !== 0) return byTone > 0 ? state : worst;
    return (state.sinceMs ?? Number.POSITIVE_INFINITY) < (worst.sinceMs ?? Number.POSITIVE_INFINITY)
      ? state
      : worst;
  }, first);
}
