import { formatBytes } from '../../base/format.ts';
import type { StorageForecasts } from '../../contract/alarms/attentionRoutes.ts';
import { freeBytesOf } from '../../contract/model/storage/storageRisk.ts';
import type { UsageLevels } from '../../contract/model/thresholds.ts';
import { levelsOf } from '../../contract/model/usageLevel.ts';
import type { Cell, TableModel, TableRow } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import {
  clusterCapacity,
  cpuText,
  freeCapacityText,
  freeOf,
  ratioOf,
  type Usage,
} from '../../domain/fleet/clusterCapacity.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { storageStateMessages } from '../../domain/states/storageStateMessages.ts';
import { formatFreeSpace } from '../../domain/states/storageStates.ts';
import { singleNodeOf } from '../../domain/summary/fleetShape.ts';
import { nameText } from '../../domain/text/labels.ts';
import {
  describeMissingPrivilege,
  explainHiddenData,
  missingPrivilegeFor,
} from '../../ha/checks/missingPrivileges.ts';
import { tableNotice } from '../pages/dataNotices.ts';
import { memoryTone } from '../pages/usageSpans.ts';
import { healthCell, linkCell, ratioCell, unknownCell, withTone } from '../table/tableCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { AllocationCache } from './allocationCache.ts';
import { capacityMessages } from './capacityMessages.ts';
import { forecastCell } from './forecastText.ts';
import { allocationCell, headroomCell } from './memoryCells.ts';

/** Builds the cluster and storage tables of the Capacity page. */

/** Builds the table of cluster capacity, sorted so that the cluster with the least free memory comes first. */
export function clusterTable(
  model: FleetModel,
  entries: readonly ClusterEntry[],
  allocations: AllocationCache,
  nowMs: number,
): TableModel {
  const isNode = singleNodeOf(model) !== undefined;
  return {
    id: 'clusters',
    title: isNode ? commonMessages.node() : capacityMessages.clusters(),
    columns: [
      { id: 'cluster', title: isNode ? commonMessages.node() : commonMessages.cluster(), priority: 1 },
      { id: 'memory', title: capacityMessages.freeMemory(), priority: 1, align: 'end' },
      { id: 'memoryUse', title: commonMessages.memory(), priority: 1, align: 'end' },
      { id: 'allocated', title: capacityMessages.allocated(), priority: 2, align: 'end' },
      ...(isNode
        ? []
        : [{ id: 'headroom', title: capacityMessages.headroom(), priority: 2, align: 'end' } as const]),
      { id: 'cpu', title: commonMessages.cpu(), priority: 1, align: 'end' },
      { id: 'storage', title: capacityMessages.freeStorage(), priority: 4, align: 'end' },
      { id: 'storageUse', title: commonMessages.storage(), priority: 2, align: 'end' },
    ],
    rows: entries.flatMap((entry) => clusterRow(model, entry, allocations.get(entry.id), nowMs) ?? []),
    emptyText: capacityMessages.noClusters(),
    notice: null,
    sortedBy: 'memory',
    isAscending: true,
    groupings: [],
  };
}

function clusterRow(
  model: FleetModel,
  entry: ClusterEntry,
  allocation: Usage | null,
  nowMs: number,
): TableRow | undefined {
  const context = model.context(entry.id, nowMs);
  if (context === undefined) return undefined;
  const { cpu, memory, storage } = clusterCapacity(model, entry.id);
  // The figures of an unreachable cluster are only the last known values.
  const isStale = context.staleReason === 'stale' || context.staleReason === 'neverLoaded';
  const cluster = clusterDisplayName(model, entry);
  const name = isStale ? capacityMessages.staleCluster({ cluster }) : cluster;
  const hiddenReason = explainHiddenData(entry.record, 'storages');
  const { thresholds } = entry.record;
  const cells = {
    cluster: { text: name, action: { kind: 'open', id: entry.id } },
    memory: freeCell(memory),
    memoryUse: withTone(usageCell(memory, null, freeCapacityText(memory)), memoryTone(model, entry)),
    allocated: allocationCell(allocation),
    headroom: headroomCell(model, entry),
    cpu: usageCell(cpu, thresholds.cpu, cpuText(cpu)),
    storage: hiddenReason === null ? freeCell(storage) : unknownCell(hiddenReason),
    storageUse:
      hiddenReason === null
        ? usageCell(storage, thresholds.storage, freeCapacityText(storage))
        : unknownCell(hiddenReason),
  } satisfies TableRow['cells'];
  // Only usage colors a row. The cluster's other problems are in the banner.
  const tones = [cells.memoryUse, cells.cpu, cells.storageUse].map((cell) => cell.tone);
  const tone =
    context.staleReason !== null
      ? 'unknown'
      : ((['fail', 'warn'] as const).find((level) => tones.includes(level)) ?? 'neutral');
  return {
    id: entry.id,
    tone,
    groups: {},
    cells,
    open: { kind: 'open', id: entry.id },
    hasProblem: tone === 'fail' || tone === 'warn',
    searchText: name.toLowerCase(),
  };
}

function freeCell(usage: Usage | null): Cell {
  const text = freeCapacityText(usage);
  return usage === null || text === null
    ? unknownCell(capacityMessages.valueNotReported())
    : { text: formatBytes(freeOf(usage)), hint: text, sort: freeOf(usage) };
}

function usageCell(usage: Usage | null, levels: UsageLevels | null, hint: string | null): Cell {
  return ratioCell(usage === null ? null : ratioOf(usage), levels, hint);
}

/** Builds the table of storages, fullest first. */
export function storageTable(
  model: FleetModel,
  entries: readonly ClusterEntry[],
  isAllClusters: boolean,
  forecastsOf: (entry: ClusterEntry) => StorageForecasts['storages'] = () => [],
): TableModel {
  const rows = entries.flatMap((entry) => {
    const forecasts = forecastsOf(entry);
    const cluster = clusterDisplayName(model, entry);
    return [...model.index(entry.id).ids.storage].flatMap(
      (id) =>
        storageRow(
          model,
          id,
          cluster,
          levelsOf(model.storage(id) ?? {}, 'storage', entry.record.thresholds),
          forecasts,
        ) ?? [],
    );
  });
  return {
    id: 'storages',
    title: commonMessages.storage(),
    columns: [
      { id: 'storage', title: commonMessages.storage(), priority: 1 },
      ...(isAllClusters ? [{ id: 'cluster', title: commonMessages.cluster(), priority: 1 } as const] : []),
      { id: 'node', title: commonMessages.node(), priority: 1 },
      { id: 'use', title: capacityMessages.usage(), priority: 1, align: 'end' },
      { id: 'free', title: capacityMessages.free(), priority: 2, align: 'end' },
      { id: 'fullIn', title: capacityMessages.fullIn(), priority: 1, align: 'end' },
      { id: 'state', title: commonMessages.state(), priority: 2 },
      { id: 'type', title: commonMessages.type(), priority: 3 },
      { id: 'content', title: commonMessages.content(), priority: 4 },
    ],
    rows,
    emptyText: entries.some(({ connection }) => connection.connection.capabilities?.fleet === false)
      ? capacityMessages.storagesNotProvided()
      : capacityMessages.noStorages(),
    notice: hiddenStoragesNotice(entries),
    sortedBy: 'use',
    groupings: [
      { key: 'node', label: commonMessages.node() },
      { key: 'type', label: commonMessages.type() },
      ...(isAllClusters ? [{ key: 'cluster', label: commonMessages.cluster() }] : []),
    ],
  };
}

/** Names the clusters with hidden storages and the privilege that each lacks. Returns `null` if there are none. */
function hiddenStoragesNotice(entries: readonly ClusterEntry[]): string | null {
  const sentences = entries.flatMap(({ record }) => {
    const privilege = missingPrivilegeFor(record, 'storages');
    return privilege === null ? [] : `${nameText(record.name)}: ${describeMissingPrivilege(privilege)}`;
  });
  return tableNotice(sentences);
}

/** Returns the state without the percentage, which has its own column. */
function storageStatusLabel({ tone, code, label }: StateView): string {
  if (code === storageStateMessages.full.code) return capacityMessages.lowSpace();
  return tone === 'neutral' ? capacityMessages.available() : label;
}

function storageRow(
  model: FleetModel,
  id: string,
  cluster: string,
  levels: UsageLevels,
  forecasts: StorageForecasts['storages'],
): TableRow | undefined {
  const storage = model.storage(id);
  const state = displayedState(model, id);
  const clusterId = model.clusterIdOf(id);
  if (storage === undefined || state === undefined || clusterId === undefined) return undefined;
  const name = nameText(storage.name);
  const node = storage.node === null ? capacityMessages.shared() : nameText(storage.node);
  const type = nameText(storage.type ?? commonMessages.unknown());
  const content = storage.content.map(nameText).join(', ');
  // Proxmox keeps listing the last usage of a storage for several minutes after its nodes have gone offline.
  const isReported =
    storage.nodes.length === 0 || storage.nodes.some((nodeName) => !model.isOffline(clusterId, nodeName));
  const free = isReported ? formatFreeSpace(storage) : null;
  const freeBytes = freeBytesOf(storage);
  const fullIn = forecastCell(
    forecasts.find((item) => item.name === storage.name && item.node === storage.node),
  );
  return {
    id,
    tone: state.tone,
    groups: { node, type, cluster },
    cells: {
      storage: { text: name, action: { kind: 'open', id } },
      cluster: linkCell(clusterId, cluster),
      node:
        storage.node === null
          ? { text: node, hint: storage.nodes.join(', ') }
          : linkCell(model.nodeId(clusterId, storage.node), node),
      use: ratioCell(isReported ? storage.usedRatio : null, levels, free),
      free:
        free === null || freeBytes === null
          ? unknownCell(stateMessages.notReportedExplanation())
          : { text: free, sort: freeBytes },
      fullIn,
      state: { ...healthCell(state), text: storageStatusLabel(state) },
      type: { text: type },
      content: { text: content },
    },
    open: { kind: 'open', id },
    hasProblem: state.tone === 'fail' || state.tone === 'warn' || fullIn.tone === 'warn',
    searchText: [name, node, type, content, cluster].join(' ').toLowerCase(),
  };
}
