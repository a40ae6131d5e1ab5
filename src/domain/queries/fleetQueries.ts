import { groupBy } from '../../base/groupBy.ts';
import { compareNatural } from '../../base/text.ts';
import type {
  ClusterSummary,
  DataStatus,
  NodeStates,
  StorageStates,
} from '../../contract/model/fleetQueries.ts';
import { type Tone, toneRank } from '../../contract/stateView.ts';
import { isPresentProblem } from '../alarms/alarmProminence.ts';
import { mergeLeadingAlarms, staticHeadline } from '../alarms/alarmText.ts';
import { unlistedCondition } from '../alarms/rules/missingDataAlarms.ts';
import { displayedState } from '../effective/displayedState.ts';
import { countGuestStates } from '../effective/effectiveState.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { describeMissingSections } from '../model/missingSections.ts';
import { isProblemTone, notReportedState } from '../states/states.ts';
import { clusterHealth } from '../summary/clusterHealth.ts';
import { countBackups } from '../summary/countBackups.ts';
import { describeFailedChecks } from '../summary/failedChecks.ts';

/** Answers queries about the fleet as plain data. Every result states the age of its data and what could not be read. */

/** Returns the nodes of some clusters, worst state first. */
export function queryNodes(model: FleetModel, entries: readonly ClusterEntry[], nowMs: number): NodeStates {
  const nodes = entries.flatMap(({ id: clusterId }) => {
    const { ids } = model.index(clusterId);
    const guests = groupBy(
      [...ids.guest].flatMap((id) => model.guest(id) ?? []).filter(({ template }) => !template),
      ({ node }) => node,
    );
    return [...ids.node]
      .flatMap((id) => {
        const node = model.node(id);
        if (node === undefined) return [];
        const { cluster, name, cpuRatio, maxCpu, memoryBytes, maxMemoryBytes, uptimeSeconds } = node;
        const usage = { cpuRatio, maxCpu, memoryBytes, maxMemoryBytes, uptimeSeconds };
        return {
          cluster,
          name,
          ...stateFields(model, id),
          ...usage,
          guestCount: guests.get(name)?.length ?? 0,
        };
      })
      .sort((a, b) => compareNatural(a.name, b.name));
  });
  return {
    nodes: nodes.sort(problemsFirst),
    clusters: entries.map((entry) => dataStatus(model, entry, nowMs)),
  };
}

/** Returns the storages of some clusters: problems first, and then the fullest. */
export function queryStorages(
  model: FleetModel,
  entries: readonly ClusterEntry[],
  nowMs: number,
): StorageStates {
  const storages = entries
    .flatMap((entry) => [...model.index(entry.id).ids.storage])
    .flatMap((id) => {
      const storage = model.storage(id);
      if (storage === undefined) return [];
      const { cluster, name, node, type, usedRatio, maxBytes } = storage;
      return { cluster, name, node, type, usedRatio, maxBytes, ...stateFields(model, id) };
    })
    .sort((a, b) => problemsFirst(a, b) || (b.usedRatio ?? 0) - (a.usedRatio ?? 0));
  return { storages, clusters: entries.map((entry) => dataStatus(model, entry, nowMs)) };
}

function stateFields(model: FleetModel, id: string) {
  const { tone, code, label, explanation, nextStep } = displayedState(model, id) ?? notReportedState();
  return { tone, code, label, explanation, nextStep };
}

function problemsFirst(a: { readonly tone: Tone }, b: { readonly tone: Tone }): number {
  const rank = (tone: Tone): number => toneRank[isProblemTone(tone) || tone === 'unknown' ? tone : 'ok'];
  return rank(b.tone) - rank(a.tone);
}

/** Returns the totals and the worst problem of a cluster. */
export function summarizeCluster(model: FleetModel, entry: ClusterEntry, nowMs: number): ClusterSummary {
  const { id } = entry;
  const worst = mergeLeadingAlarms(model.alarms.forCluster(id).filter(isPresentProblem));
  const tolerance = model.failureTolerance(id);
  const context = model.context(id, nowMs);
  const state = context && clusterHealth(model, id, context);
  const isResponding = (model.staleReason(id) ?? 'noQuorum') === 'noQuorum';
  const partlyChecked =
    state?.health === 'unknown' && isResponding ? describeFailedChecks(entry.record) : null;
  return {
    ...dataStatus(model, entry, nowMs),
    ...(partlyChecked !== null && { partlyChecked }),
    health: state?.health ?? 'unknown',
    ...(state?.health === 'needsAttention' && { attention: state.explanation }),
    guests: countGuestStates(model, id),
    backups: countBackups(model, entry),
    nodes:
      isResponding && !entry.record.onlyMyGuests
        ? { total: model.index(id).ids.node.size, offline: model.offlineNodes(id) }
        : null,
    nodeNames: [...model.index(id).ids.node].flatMap((nodeId) => model.node(nodeId)?.name ?? []),
    headline: worst && staticHeadline(worst.alarm),
    failureTolerance:
      tolerance === undefined
        ? null
        : { code: tolerance.code, label: tolerance.badge, explanation: tolerance.explanation },
  };
}

/** Returns the age of a cluster's data, and why it is old or incomplete. */
export function dataStatus(
  model: FleetModel,
  { id, record, connection }: ClusterEntry,
  nowMs: number,
): DataStatus {
  const { readAtMs } = record.sections.resources;
  const { staleReason = null, freshness, quorum } = model.context(id, nowMs) ?? {};
  const cause = staleReason === 'noQuorum' || staleReason === 'quorumUnknown' ? quorum : freshness;
  const unlisted = record.unlisted === undefined ? null : `${unlistedCondition(record.unlisted).text}.`;
  const [missing = unlisted] = describeMissingSections(record, ['status', 'haStatus', 'resources']);
  return {
    cluster: record.key,
    ...(record.onlyMyGuests && { onlyMyGuests: true }),
    ageMs: readAtMs === null ? null : Math.max(0, nowMs - model.toLocalTime(connection.id, readAtMs)),
    error: missing ?? (staleReason === null ? null : (cause?.explanation ?? null)),
  };
}
