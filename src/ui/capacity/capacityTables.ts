import type { Cell, TableModel, TableRow } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import {
  clusterCapacity,
  cpuText,
  ratioOf,
  roomText,
  type Share,
} from '../../domain/fleet/clusterCapacity.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { freeText } from '../../domain/states/storageStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { missingRightFor, missingRightWords, whyHidden } from '../../ha/checks/hiddenParts.ts';
import { clusterState } from '../quorum/clusterState.ts';
import { ratioCell, stateCell, unknownCell } from '../table/tableCells.ts';

/** What clusters have left, the one with the least memory first. */
export function clusterTable(model: FleetModel, entries: readonly ClusterEntry[], nowMs: number): TableModel {
  return {
    id: 'clusters',
    title: 'Clusters',
    columns: [
      { id: 'cluster', title: 'Cluster', priority: 1 },
      { id: 'memory', title: 'Memory free', priority: 1, align: 'end' },
      { id: 'memoryUse', title: 'Memory', priority: 1, align: 'end' },
      { id: 'cpu', title: 'CPU', priority: 1, align: 'end' },
      { id: 'storage', title: 'Storage free', priority: 2, align: 'end' },
      { id: 'storageUse', title: 'Storage', priority: 2, align: 'end' },
    ],
    rows: entries.flatMap((entry) => clusterRow(model, entry, nowMs) ?? []),
    empty: 'No cluster is known yet.',
    notice: null,
    sortedBy: 'memory',
    groupings: [],
  };
}

function clusterRow(model: FleetModel, entry: ClusterEntry, nowMs: number): TableRow | undefined {
  const context = model.context(entry.id, nowMs);
  if (context === undefined) return undefined;
  const { cpu, memory, storage } = clusterCapacity(model, entry.id);
  // Figures of a cluster that cannot be read are memories.
  const isOld = context.lastKnown === 'stale' || context.lastKnown === 'neverRead';
  const name = `${clusterDisplayName(model, entry)}${isOld ? ' · last known' : ''}`;
  const { tone } = clusterState(model, context, entry.id);
  const hidden = whyHidden(entry.record, 'storages');
  return {
    id: entry.id,
    tone,
    groups: {},
    cells: {
      cluster: { text: name, action: { kind: 'open', id: entry.id } },
      memory: freeCell(memory),
      memoryUse: useCell(memory, roomText(memory)),
      cpu: useCell(cpu, cpuText(cpu)),
      storage: hidden === null ? freeCell(storage) : unknownCell(hidden),
      storageUse: hidden === null ? useCell(storage, roomText(storage)) : unknownCell(hidden),
    },
    open: { kind: 'open', id: entry.id },
    problem: tone === 'fail' || tone === 'warn',
    haystack: name.toLowerCase(),
  };
}

/** The least first: a table opens with its greatest figure on top. */
function freeCell(share: Share | null): Cell {
  const text = roomText(share);
  return share === null || text === null
    ? unknownCell('A node or storage did not report it.')
    : { text: text.replace(/ free of .*/, ''), hint: text, sort: share.used - share.max };
}

function useCell(share: Share | null, hint: string | null): Cell {
  return ratioCell(share === null ? null : ratioOf(share), hint);
}

/** Storages, the fullest first. */
export function storageTable(
  model: FleetModel,
  entries: readonly ClusterEntry[],
  isEvery: boolean,
): TableModel {
  const rows = entries.flatMap((entry) => {
    const cluster = clusterDisplayName(model, entry);
    return [...model.index(entry.id).ids.storage].flatMap((id) => storageRow(model, id, cluster) ?? []);
  });
  return {
    id: 'storages',
    title: 'Storage',
    columns: [
      { id: 'storage', title: 'Storage', priority: 1 },
      ...(isEvery ? [{ id: 'cluster', title: 'Cluster', priority: 1 } as const] : []),
      { id: 'node', title: 'Node', priority: 1 },
      { id: 'use', title: 'Use', priority: 1, align: 'end' },
      { id: 'free', title: 'Free', priority: 1, align: 'end' },
      { id: 'state', title: 'State', priority: 2 },
      { id: 'type', title: 'Type', priority: 3 },
      { id: 'content', title: 'Content', priority: 3 },
    ],
    rows,
    empty: 'No storage is reported. The token needs Datastore.Audit on /storage.',
    notice: hiddenStorages(entries),
    sortedBy: 'use',
    groupings: [
      { key: 'node', label: 'node' },
      { key: 'type', label: 'type' },
      ...(isEvery ? [{ key: 'cluster', label: 'cluster' }] : []),
    ],
  };
}

/** Clusters whose storages are not all listed, with what would show them; `null` where every one is. */
function hiddenStorages(entries: readonly ClusterEntry[]): string | null {
  const sentences = entries.flatMap(({ record }) => {
    const right = missingRightFor(record, 'storages');
    return right === null ? [] : `${nameText(record.name)}: ${missingRightWords(right)}.`;
  });
  return sentences.length === 0 ? null : sentences.join(' ');
}

/** How full it is stands beside it. */
function usabilityText({ tone, label }: StateView): string {
  if (/ full$/.test(label)) return 'running full';
  return tone === 'calm' ? 'usable' : label;
}

function storageRow(model: FleetModel, id: string, cluster: string): TableRow | undefined {
  const storage = model.storage(id);
  const state = model.state(id);
  if (storage === undefined || state === undefined) return undefined;
  const name = nameText(storage.name);
  const node = storage.node === null ? 'shared' : nameText(storage.node);
  const type = nameText(storage.type ?? 'not reported');
  const content = storage.content.map(nameText).join(', ');
  const free = freeText(storage);
  const freeBytes =
    storage.maxBytes === null || storage.usedRatio === null
      ? null
      : storage.maxBytes * (1 - storage.usedRatio);
  return {
    id,
    tone: state.tone,
    groups: { node, type, cluster },
    cells: {
      storage: { text: name, action: { kind: 'open', id } },
      cluster: { text: cluster },
      node: { text: node, ...(storage.node === null ? { hint: storage.nodes.join(', ') } : {}) },
      use: ratioCell(storage.usedRatio, free),
      free:
        free === null || freeBytes === null ? unknownCell('Not reported.') : { text: free, sort: freeBytes },
      state: { ...stateCell(state), text: usabilityText(state) },
      type: { text: type },
      content: { text: content },
    },
    open: { kind: 'open', id },
    problem: state.tone === 'fail' || state.tone === 'warn',
    haystack: [name, node, type, content, cluster].join(' ').toLowerCase(),
  };
}
