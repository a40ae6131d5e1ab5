import { clockText } from '../../base/clockText.ts';
import { plural, roughDuration } from '../../base/format.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import { isStanding } from '../../domain/alarms/alarm.ts';
import { joinedNews, rowNews } from '../../domain/alarms/alarmText.ts';
import type { ClusterEntry, FleetModel, ModelConnection } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import { clusterRefusal, connectionStateView } from '../../domain/states/freshnessStates.ts';
import type { Survival } from '../../domain/states/survival.ts';
import { nameText } from '../../domain/text/labels.ts';
import { offTags } from '../operations/offWords.ts';
import { unfitForCluster, unfitTags } from '../operations/unfitVerbs.ts';
import { clusterState } from '../quorum/clusterState.ts';
import type { TreeRow } from './treeRow.ts';
import { type RenderedRow, toRow } from './treeRowParts.ts';

/**
 * A cluster: what is wrong, else its quorum. It counts minutes and never seconds: when a row is drawn anew, the editor forgets all
 * rows below it for a moment, and a menu entry that is clicked then comes without its row.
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
  const isMemory = context.lastKnown === 'stale';
  const isUnread = isMemory || context.lastKnown === 'neverRead';
  const { kind } = entry.connection;
  // Tokens and certificates of clusters behind a server are configured there.
  const remedies = kind === 'aggregator' ? '' : remedyTags(clusterRefusal(entry.record));
  return {
    ticks: true,
    row: toRow({
      id: entry.id,
      label,
      facts: clusterFacts(model, context, entry.id, nowMs),
      spokenFact: spokenSurvival(model.survival(entry.id)),
      icon: state.icon,
      tone: state.tone,
      isMemory,
      contextValue: `cluster${isUnread ? '+stale' : ''}${context.lastKnown === 'noQuorum' ? '+noQuorum' : ''}${remedies}${kind === 'demo' ? '+demo' : ''}${unfitTags([...(context.lastKnown === null ? unfitForCluster(entry.record) : []), ...offTags(model, entry.id)])}`,
      collapsible,
      kindWord: 'cluster',
      clusterName: null,
      open: { kind: 'haStatus', clusterId: entry.id },
    }),
  };
}

/** Whose word it is that quorum is lost. */
function seenBy({ quorum }: ClusterContext['cluster']): string | null {
  return quorum.answeringNode === null ? null : `seen by ${nameText(quorum.answeringNode)}`;
}

/** The loudest alarm, how many more there are, and quorum; of a cluster that is well, quorum first. */
function clusterFacts(
  model: FleetModel,
  context: ClusterContext,
  clusterId: string,
  nowMs: number,
): (string | null)[] {
  const { freshness, quorum, cluster, lastKnown, readAtMs } = context;
  const alarms = model.alarms.of(clusterId);
  const news = alarms.filter((one) => !isStanding(one));
  const { alarm, count } = joinedNews(news) ?? {};
  const { label, sinceMs } = freshness;
  const freshnessFact = sinceMs === null ? label : `${label} ${roughDuration(nowMs - sinceMs)}`;
  if (alarm !== undefined && alarm.acknowledged === null)
    return [
      rowNews(alarm, nowMs),
      news.length > (count ?? 0) ? plural(news.length - (count ?? 0), 'more alarm') : null,
      alarm.kind === 'quorumLost' ? seenBy(cluster) : quorum.label,
    ];
  if (lastKnown === 'neverRead') return [freshnessFact === quorum.label ? null : freshnessFact];
  if (lastKnown === 'stale') return [freshnessFact, quorum.label];
  const size =
    cluster.mode === 'standalone' ? plural(model.index(clusterId).tallies.node.total, 'node') : null;
  const late = freshness.icon === 'clock' && readAtMs !== null ? `last read ${clockText(readAtMs)}` : null;
  const duplicate = cluster.duplicateOf === null ? null : `looks like ${nameText(cluster.duplicateOf)}`;
  const survival = lastKnown === null ? (model.survival(clusterId)?.badge ?? null) : null;
  const [standing] = alarms;
  return [quorum.label, duplicate, size, late, standing === undefined ? survival : rowNews(standing, nowMs)];
}

/** "survives any one node: no, pve3: 2 guests stuck". */
function spokenSurvival(survival: Survival | undefined): string | null {
  if (survival === undefined) return null;
  const word = survival.tone === 'unknown' ? 'unknown' : survival.label.replace(/^no \((.*)\)$/, 'no, $1');
  return `survives any one node: ${word}`;
}

/** Tags by which a row's menu offers what helps against a failure. */
function remedyTags(error: FleetError | null): string {
  switch (error?.code) {
    case 'unauthorized':
    case 'secretUnavailable':
      return '+key';
    case 'tlsUntrusted':
    case 'tlsFingerprintMismatch':
      return '+certificate';
    default:
      return '';
  }
}

/** A connection that fails or has no clusters. */
export function connectionRow(connection: ModelConnection, nowMs: number): RenderedRow {
  const { state } = connection.connection;
  const view =
    state.kind === 'live'
      ? {
          label: 'no clusters',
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
    ticks: true,
    row: toRow({
      id: `connection:${connection.id}`,
      label: nameText(connection.name),
      facts: [
        view.label,
        since === null || view.tone !== 'unknown' ? null : `since ${clockText(since)}`,
        'connection',
      ],
      icon: view.icon,
      tone: view.tone,
      isMemory: false,
      contextValue: `connection${tags}`,
      collapsible: 'none',
      kindWord: '',
      clusterName: null,
      open: { kind: 'command', command: 'proxbox.connection.test', argument: connection.id },
    }),
  };
}
