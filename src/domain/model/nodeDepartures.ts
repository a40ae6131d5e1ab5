import type { Cluster } from '../../contract/model/cluster.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { isNodeOffline } from '../states/nodeStates.ts';

/** Detects flapping nodes by counting how often each one leaves its cluster unexpectedly. */

/** The unplanned departures of a node from its cluster. Times are epoch milliseconds on the local clock. */
export interface NodeDepartures {
  readonly count: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

/** A node counts as flapping once it has left its cluster this many times. */
export const flappingThreshold = 3;
/** The count is reset once a node has stayed in its cluster for this long. */
export const stableAfterMs = 30 * 60_000;

/** The departures of a node, and when it last rejoined. */
export interface TrackedDepartures extends NodeDepartures {
  /** When the node last rejoined; `null` while it is offline. */
  readonly returnedMs: number | null;
}

/** Counts how often each node has left its cluster without a clean shutdown. */
export class NodeDepartureTracker {
  readonly #departures = new Map<string, TrackedDepartures>();

  /** Returns `undefined` for a node that is stable. */
  get(id: string, nowMs: number): TrackedDepartures | undefined {
    const existing = this.#departures.get(id);
    return nowMs - (existing?.returnedMs ?? nowMs) < stableAfterMs ? existing : undefined;
  }

  /** @param hasLeft whether the node has left without a clean shutdown; `null` if that is unknown. */
  observe(id: string, hasLeft: boolean | null, nowMs: number): void {
    const existing = this.#departures.get(id);
    if (hasLeft === null || hasLeft === (existing?.returnedMs === null)) return;
    if (hasLeft) {
      const { count = 0, firstMs = nowMs } = this.get(id, nowMs) ?? {};
      this.#departures.set(id, { count: count + 1, firstMs, lastMs: nowMs, returnedMs: null });
    } else if (existing !== undefined) this.#departures.set(id, { ...existing, returnedMs: nowMs });
  }

  /** Restores an earlier result of {@link get}. */
  restore(id: string, departures: TrackedDepartures): void {
    this.#departures.set(id, departures);
  }

  delete(id: string): void {
    this.#departures.delete(id);
  }
}

/**
 * Whether a node has left its cluster; `null` if unknown. An isolated node reports all others as offline. If the data
 * shows only one node online and no quorum, that node is therefore the one that has left.
 */
export function hasLeftCluster(
  node: ClusterNode,
  { quorum }: Cluster,
  members: () => readonly ClusterNode[],
): boolean | null {
  if (quorum.state === 'notQuorate') {
    const all = members();
    if (all.length > 2 && all.filter(({ online }) => online === true).length === 1)
      return node.online === true ? true : null;
  }
  return node.online === null ? isNodeOffline(node) : !node.online;
}
