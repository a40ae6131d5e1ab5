import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { levelsOf } from '../../contract/model/usageLevel.ts';
import type { Tone } from '../../contract/stateView.ts';
import { effectiveState } from '../../domain/effective/effectiveState.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isNodeOffline } from '../../domain/states/nodeStates.ts';
import { guestLabel, nameText } from '../../domain/text/labels.ts';
import { nodeMemoryTone } from '../pages/usageSpans.ts';

/** Finds the guests and nodes with the highest usage. */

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

/** Returns a cluster's candidates for a ranking. Records on offline nodes are omitted. */
type Ranker = (model: FleetModel, entry: ClusterEntry) => RankedRecord[];

/** Returns the records with the highest usage, highest first. */
export function topByUsage(records: readonly RankedRecord[]): RankedRecord[] {
  return records.toSorted((a, b) => b.ratio - a.ratio).slice(0, rankingLength);
}

function memoryRatio(used: number | null, max: number | null): number | null {
  return used === null || !max ? null : used / max;
}

/** Reads the store directly and rejects most guests with one comparison, so that 100,000 guests stay cheap. */
function rankGuests(ratioOf: (guest: Guest) => number | null): Ranker {
  return (model, entry) => {
    let top: RankedRecord[] = [];
    const store = model.connection(entry.connection.id)?.connection.store;
    for (const guest of store?.recordsOf(entry.record.key, 'guests') ?? []) {
      const ratio = ratioOf(guest);
      if (ratio === null || ratio <= (top[rankingLength - 1]?.ratio ?? -1)) continue;
      const id = model.guestId(entry.id, guest.vmid);
      if (effectiveState(model, id) !== 'running') continue;
      top = topByUsage([
        ...top,
        { id, entry, label: () => guestLabel(guest), node: guest.node, ratio, tone: null },
      ]);
    }
    return top;
  };
}

function rankNodes(
  usageOf: (node: ClusterNode, entry: ClusterEntry) => Pick<RankedRecord, 'ratio' | 'tone'> | null,
): Ranker {
  return (model, entry) =>
    [...model.index(entry.id).ids.node].flatMap((id) => {
      const node = model.node(id);
      if (node === undefined || isNodeOffline(node) === true) return [];
      const usage = usageOf(node, entry);
      return usage === null ? [] : { id, entry, label: () => nameText(node.name), node: null, ...usage };
    });
}

/** The ranking functions, by the message key of their title. */
export const rankers = {
  guestCpu: rankGuests(({ cpuRatio }) => cpuRatio),
  guestMemory: rankGuests(({ memoryBytes, maxMemoryBytes }) => memoryRatio(memoryBytes, maxMemoryBytes)),
  nodeMemory: rankNodes((node, { record }) => {
    const ratio = memoryRatio(node.memoryBytes, node.maxMemoryBytes);
    return ratio === null
      ? null
      : { ratio, tone: nodeMemoryTone([node], levelsOf(node, 'memory', record.thresholds)) };
  }),
} satisfies Record<string, Ranker>;

export type RankingName = keyof typeof rankers;
