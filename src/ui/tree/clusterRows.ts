import { formatCoarseDuration } from '../../base/format.ts';
import { formatTime } from '../../base/formatTime.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import { formatTimedText } from '../../contract/timedText.ts';
import type { Alarm } from '../../domain/alarms/alarm.ts';
import { severityOf } from '../../domain/alarms/alarm.ts';
import { alarmKind } from '../../domain/alarms/alarmKinds.ts';
import { canBeHeadline, countedAlarms, isPresentProblem } from '../../domain/alarms/alarmProminence.ts';
import { acknowledgedCountText } from '../../domain/alarms/alarmStatus.ts';
import { mergeLeadingAlarms, rowHeadline, staticHeadline } from '../../domain/alarms/alarmText.ts';
import type { ClusterEntry, FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import type { FailureTolerance } from '../../domain/states/failureTolerance.ts';
import { clusterRejection, connectionStateView } from '../../domain/states/freshnessStates.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { timedLabelOf } from '../../domain/states/states.ts';
import { clusterHealth, isPartlyChecked } from '../../domain/summary/clusterHealth.ts';
import { clusterState, healthTone } from '../../domain/summary/clusterState.ts';
import { nameText } from '../../domain/text/labels.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { disabledTags } from '../operations/disabledOperations.ts';
import { hiddenClusterOperations, hiddenTreeTags, standaloneTags } from '../operations/hiddenOperations.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withNamesFirst } from '../text/namesFirst.ts';
import { rollingProgressText } from '../text/rollingProgress.ts';
import { accessibleText } from '../text/rowFormatting.ts';
import type { RowFact } from './rowDescription.ts';
import { briefAlarmTexts, stateFact } from './shortLabels.ts';
import { treeMessages } from './treeMessages.ts';
import type { TreeRow } from './treeRow.ts';
import { type RenderedRow, toRow } from './treeRowParts.ts';

/** Renders the cluster and connection rows of the Clusters tree. */

/**
 * Renders a cluster with its alarms, or its quorum if it has none. Elapsed times are shown in minutes to keep redraws
 * rare. While VS Code redraws a row, it briefly discards the descendants, and a context menu command invoked on one of
 * them gets no argument.
 */
export function clusterRow(
  model: FleetModel,
  entry: ClusterEntry,
  label: string,
  collapsible: TreeRow['collapsible'],
  nowMs: number,
): RenderedRow | undefined {
  const context = model.context(entry.id, nowMs);
  if (context === undefined) return undefined;
  const state = clusterState(model, context, entry.id);
  const isStale = context.staleReason === 'stale';
  const hasNoLiveData = isStale || context.staleReason === 'neverLoaded';
  const health = clusterHealth(model, entry.id, context, state);
  // The icon of a problem says more than that of its severity.
  const { icon, tone } = healthTone({ state, context }) === 'ok' ? health : state;
  const { kind } = entry.connection;
  // Tokens and certificates of clusters behind an aggregator are configured on the server.
  const remedies = kind === 'aggregator' ? '' : remedyTags(clusterRejection(entry.record));
  return {
    isTimeDependent: true,
    row: toRow({
      id: entry.id,
      label,
      facts: [
        ...clusterFacts(model, context, entry.id, nowMs),
        screenReaderFact(health.health === 'needsAttention' || isPartlyChecked(health) ? health.label : null),
      ],
      alarmCount: countedAlarms(model.alarms.forCluster(entry.id)).length,
      accessibleFact: accessibleFailureTolerance(model.failureTolerance(entry.id)),
      icon,
      tone,
      isStale,
      contextValue: `cluster${hasNoLiveData ? '+stale' : ''}${context.staleReason === 'noQuorum' ? '+noQuorum' : ''}${remedies}${kind === 'demo' ? '+demo' : ''}${hiddenTreeTags([...(context.staleReason === null ? hiddenClusterOperations(entry.record) : []), ...standaloneTags(entry), ...disabledTags(model, entry.id)])}`,
      collapsible,
      kindLabel: commonMessages.cluster(),
      clusterName: null,
      open: { kind: 'command', command: 'proxbox.cluster.open', argument: entry.id },
    }),
  };
}

function isStandalone({ cluster }: ClusterContext): boolean {
  return cluster.quorum.state === 'standalone';
}

/** Names the node that reports the loss of quorum. */
function reportedByText({ quorum }: ClusterContext['cluster']): string | null {
  return quorum.respondingNode === null
    ? null
    : treeMessages.reportedBy({ node: nameText(quorum.respondingNode) });
}

/** Returns a fact for screen readers only, because it does not fit in the description. */
function screenReaderFact(text: string | null): RowFact {
  return text === null ? null : { text: '', accessibleText: text };
}

/**
 * Returns an alarm's headline. If space allows, it includes the guests on an offline
 * node, and the age of stale data.
 *
 * @param mergedCount the number of alarms that were merged into `alarm`, out of the cluster's `total`.
 * @param nowMs the time for the alarm's age; `null` to omit the age.
 */
function alarmFact(alarm: Alarm, mergedCount: number, total: number, nowMs: number | null): RowFact {
  const otherAlarms = { count: total - (severityOf(alarm) === 'info' ? 0 : mergedCount) };
  const condition = { ...alarm, impact: null };
  const displayedAlarm = alarm.kind === 'nodeLost' ? alarm : condition;
  return withNamesFirst({
    text: nowMs === null ? staticHeadline(displayedAlarm) : rowHeadline(displayedAlarm, nowMs),
    shorterTexts: [
      staticHeadline(condition),
      // Without its record, a guest is written by its name alone.
      staticHeadline({ ...condition, guests: [] }),
      ...briefAlarmTexts(alarm, mergedCount),
    ],
    accessibleText: accessibleText([
      staticHeadline(alarm),
      otherAlarms.count > 0 ? treeMessages.moreAlarms(otherAlarms) : null,
    ]),
  });
}

/** Returns what was last known about a cluster whose aggregator cannot be reached. */
function lastProblemFact({ lastProblem }: Alarm): RowFact {
  if (lastProblem === undefined) return clusterLabelMessages.notMonitored();
  return {
    text: stateMessages.lastKnown({ state: staticHeadline(lastProblem) }),
    shorterTexts: [clusterLabelMessages.lastProblem({ problem: alarmKind(lastProblem.kind).name })],
  };
}

/** Counts the nodes that are online, and those in maintenance. */
function nodeFacts(model: FleetModel, clusterId: string): RowFact[] {
  const nodes = [...model.index(clusterId).ids.node].flatMap((id) => model.node(id) ?? []);
  const online = nodes.filter((node) => isNodeOffline(node) === false).length;
  const count = nodes.filter((node) => isInMaintenance(node) === true).length;
  return [
    nodes.length === 0
      ? null
      : { text: treeMessages.nodesOnline({ online, total: nodes.length }), isOptional: true },
    count === 0
      ? null
      : {
          text: treeMessages.nodesInMaintenance({ count }),
          shorterTexts: [treeMessages.inMaintenance({ count })],
        },
  ];
}

/** Returns the most severe alarm. A healthy cluster shows its quorum and its nodes. */
function clusterFacts(
  model: FleetModel,
  context: ClusterContext,
  clusterId: string,
  nowMs: number,
): RowFact[] {
  const { freshness, quorum, cluster, staleReason, readAtMs } = context;
  const alarms = model.alarms.forCluster(clusterId);
  const { alarm, count = 1 } = mergeLeadingAlarms(alarms.filter(canBeHeadline)) ?? {};
  const { label, sinceMs } = freshness;
  const freshnessFact =
    sinceMs === null
      ? label
      : formatTimedText(timedLabelOf(freshness), formatCoarseDuration(nowMs - sinceMs));
  if (alarm?.isPlaceholder) return [lastProblemFact(alarm)];
  const rolling = rollingProgressText(cluster);
  if (rolling !== null && staleReason === null && (alarm === undefined || severityOf(alarm) === 'info'))
    return [rolling];
  if (alarm !== undefined)
    return [
      alarmFact(alarm, count, countedAlarms(alarms).length, staleReason === 'stale' ? nowMs : null),
      rolling === null ? null : { text: rolling, isOptional: true },
      screenReaderFact(alarm.kind === 'quorumLost' ? reportedByText(cluster) : quorum.label),
      acknowledgedCountText(alarms),
    ];
  if (staleReason === 'neverLoaded')
    return [freshness.code === quorum.code ? null : stateFact(freshness, freshnessFact)];
  if (staleReason === 'stale') return [stateFact(freshness, freshnessFact), quorum.label];
  const lastUpdate =
    freshness.icon === 'clock' && readAtMs !== null
      ? treeMessages.lastUpdated({ time: formatTime(readAtMs) })
      : null;
  const duplicate =
    cluster.duplicateOf === null
      ? null
      : {
          text: treeMessages.possibleDuplicate({ cluster: nameText(cluster.duplicateOf) }),
          shorterTexts: [treeMessages.possibleDuplicateShort()],
        };
  const persistentAlarm = alarms.find(isPresentProblem);
  return [
    {
      text: staleReason === null ? quorum.shortLabel : quorum.label,
      accessibleText: quorum.label,
      shorterTexts: [quorum.shortLabel],
      isOptional: staleReason === null && quorum.tone === 'ok',
    },
    duplicate,
    lastUpdate,
    ...(persistentAlarm !== undefined
      ? [alarmFact(persistentAlarm, 1, countedAlarms(alarms).length, null), acknowledgedCountText(alarms)]
      : staleReason === null &&
          cluster.sections.status.state === 'read' &&
          !isStandalone(context) &&
          !cluster.onlyMyGuests
        ? nodeFacts(model, clusterId)
        : []),
  ];
}

/** Returns the failure tolerance for screen readers. */
function accessibleFailureTolerance(tolerance: FailureTolerance | undefined): string | null {
  if (tolerance === undefined) return null;
  return treeMessages.accessibleTolerance({
    tolerance: tolerance.tone === 'unknown' ? commonMessages.unknown() : tolerance.label,
  });
}

/** Returns the context tags that add the remedy for an error to a row's menu. */
function remedyTags(error: FleetError | null): string {
  switch (error?.code) {
    case 'unauthorized':
    case 'signedOut':
    case 'secretUnavailable':
      return '+key';
    case 'secretWithheld':
      return '+withheld';
    case 'tlsUntrusted':
    case 'tlsFingerprintMismatch':
      return '+certificate';
    default:
      return '';
  }
}

/** Renders a connection that is failing or has no clusters. */
export function connectionRow(connection: ModelConnection, nowMs: number): RenderedRow {
  const { state } = connection.connection;
  const view =
    state.kind === 'live'
      ? {
          label: treeMessages.noClusters(),
          shortLabel: treeMessages.noClusters(),
          tone: 'off' as const,
          icon: 'circle-large-outline',
        }
      : connectionStateView(state, nowMs);
  const error = state.kind === 'waiting' || state.kind === 'halted' ? state.error : null;
  const tags = [
    error === null ? '' : '+failed',
    remedyTags(error),
    state.kind === 'waiting' ? '+retry' : '',
    connection.kind === 'demo' ? '+demo' : '',
  ].join('');
  const since = error?.sinceMs ?? null;
  return {
    isTimeDependent: true,
    row: toRow({
      id: `connection:${connection.id}`,
      label: nameText(connection.name),
      facts: [
        { text: view.label, accessibleText: view.shortLabel, shorterTexts: [view.shortLabel] },
        since === null || view.tone !== 'unknown' ? null : commonMessages.since({ time: formatTime(since) }),
        screenReaderFact(treeMessages.connection()),
      ],
      icon: view.icon,
      tone: view.tone,
      isStale: false,
      contextValue: `connection${tags}`,
      collapsible: 'none',
      kindLabel: '',
      clusterName: null,
      open: { kind: 'command', command: 'proxbox.connection.test', argument: connection.id },
    }),
  };
}
