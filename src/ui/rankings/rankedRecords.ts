import type { Guest } from '../../contract/model/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { Tone } from '../../contract/stateView.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { guestLabel, nameText, storageLabel } from '../../domain/text/labels.ts';
import { nodeMemoryTone, usageTone } from '../pages/usageSpans.ts';

/** Finds the guests, nodes and storages with the highest usage. */

const rankingLength = 5;

export interface RankedRecord {
  readonly id: string;
  readonly entry: ClusterEntry;
  /** Formatted only for the records that are shown. */
  readonly label: () => string;
  /** The node of a guest. */
  readonly node: string | null;
  readonly ratio: number;
  readonly tone: Tone | null;
}

/** Returns the records with the highest usage, highest first. Records on offline nodes are omitted. */
type Ranker = (model: FleetModel, entries: readonly ClusterEntry[]) => RankedRecord[];

function topByUsage(records: readonly RankedRecord[]): RankedRecord[] {
  return records.toSorted((a, b) => b.ratio - a.ratio).slice(0, rankingLength);
}

function memoryRatio(used: number | null, max: number | null): number | null {
  return used === null || !max ? null : used / max;
}

/** Reads the stores directly and rejects most guests with one comparison, so that 100,000 guests stay cheap. */
function rankGuests(ratioOf: (guest: Guest) => number | null): Ranker {
  return (model, entries) => {
    let top: RankedRecord[] = [];
    for (const { id: connectionId, connection } of model.connections) {
      const connectionEntries = entries.filter((entry) => entry.connection.id === connectionId);
      const byKey = new Map(connectionEntries.map((entry) => [entry.record.key, entry]));
      if (byKey.size === 0) continue;
      for (const guest of connection.store.list('guests').values()) {
        const ratio = ratioOf(guest);
        if (ratio === null || ratio <= (top[rankingLength - 1]?.ratio ?? -1)) continue;
        const entry = byKey.get(guest.cluster);
        if (entry === undefined || guest.status !== 'running' || model.isOffline(entry.id, guest.node))
          continue;
        const id = model.guestId(entry.id, guest.vmid);
        top = topByUsage([
          ...top,
          { id, entry, label: () => guestLabel(guest), node: guest.node, ratio, tone: null },
        ]);
      }
    }
    return top;
  };
}

function rankNodes(
  usageOf: (node: ClusterNode, entry: ClusterEntry) => Pick<RankedRecord, 'ratio' | 'tone'> | null,
): Ranker {
  return (model, entries) =>
    topByUsage(
      entries.flatMap((entry) =>
        [...model.index(entry.id).ids.node].flatMap((id) => {
          const node = model.node(id);
          if (node === undefined || isNodeOffline(node) === true) return [];
          const usage = usageOf(node, entry);
          return usage === null ? [] : { id, entry, label: () => nameText(node.name), node: null, ...usage };
        }),
      ),
    );
}

const rankStorages: Ranker = (model, entries) =>
  topByUsage(
    entries.flatMap((entry) =>
      [...model.index(entry.id).ids.storage].flatMap((id) => {
        const storage = model.storage(id);
        if (storage?.usedRatio == null || model.isOffline(entry.id, storage.node)) return [];
        const ratio = storage.usedRatio;
        const tone = usageTone(ratio, entry.record.thresholds.storage);
        return { id, entry, label: () => storageLabel(storage), node: null, ratio, tone };
      }),
    ),
  );

/** The ranking functions, by the message key of their title. */
export const rankers = {
  guestCpu: rankGuests(({ cpuRatio }) => cpuRatio),
  guestMemory: rankGuests(({ memoryBytes, maxMemoryBytes }) => memoryRatio(memoryBytes, maxMemoryBytes)),
  nodeCpu: rankNodes(({ cpuRatio: ratio }, { record }) =>
    ratio === null ? null : { ratio, tone: usageTone(ratio, record.thresholds.cpu) },
  ),
  nodeMemory: rankNodes((node, { record }) => {
    const ratio = memoryRatio(node.memoryBytes, node.maxMemoryBytes);
    return ratio === null ? null : { ratio, tone: nodeMemoryTone([node], record.thresholds.memory) };
  }),
  storage: rankStorages,
} satisfies Record<string, Ranker>;

export type RankingName = keyof typeof rankers;
