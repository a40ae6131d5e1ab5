import type { ClusterNode } from '../../contract/model/node.ts';
import { isRecoverable, shouldBeRunning } from '../states/haResourceStates.ts';
import { isNodeOffline, type ShutdownMode } from '../states/nodeStates.ts';
import type { JoinedRecords } from './joinedRecords.ts';

/** The state of a node at the time it went offline. Proxmox stops reporting this later. */
export interface NodeOutage {
  /** When the node was first seen offline. */
  readonly seenMs: number;
  /** Whether it was the HA master. */
  readonly wasMaster: boolean;
  /** Whether no HA resource that should be running was left on it. */
  readonly wasDrained: boolean;
  /** The fleet ids of the guests that were running on it. Proxmox reports them as unknown after a few minutes. */
  readonly runningGuests: ReadonlySet<string>;
  /** The fleet ids of the guests that were stopped, and are therefore unaffected. */
  readonly stoppedGuests: ReadonlySet<string>;
}

interface TrackedOutage extends NodeOutage {
  readonly runningGuests: Set<string>;
}

/** A node that stays offline for longer than this after a clean shutdown counts as failed. */
const plannedOutageMs = 5 * 60_000;

/** Tracks the offline nodes, and the state of each at the time it was first seen offline. */
export class NodeOutageTracker {
  readonly #outages = new Map<string, TrackedOutage>();
  readonly #shutdowns = new Map<string, ShutdownMode>();

  get(id: string): NodeOutage | undefined {
    return this.#outages.get(id);
  }

  has(id: string): boolean {
    return this.#outages.has(id);
  }

  /** Returns the mode of a clean shutdown that is in progress or recent, else `null`. */
  shutdownOf(id: string): ShutdownMode | null {
    return this.#shutdowns.get(id) ?? null;
  }

  /** Records the current state of a node, and returns whether it has just gone offline or come back. */
  observe(
    id: string,
    node: ClusterNode,
    nowMs: number,
    capture: () => Omit<TrackedOutage, 'seenMs'>,
  ): boolean {
    const isOffline = isNodeOffline(node) === true;
    const isChanged = isOffline !== this.#outages.has(id);
    if (isChanged && isOffline) this.#outages.set(id, { ...capture(), seenMs: nowMs });
    else if (isChanged) this.delete(id);
    const mode = this.#nextShutdownMode(id, node, nowMs);
    if (mode === null) this.#shutdowns.delete(id);
    else this.#shutdowns.set(id, mode);
    return isChanged;
  }

  /**
   * Records a guest that is reported as running on an offline node, which means that it was running when the node
   * failed.
   */
  addRunningGuest(nodeId: string, guestId: string): void {
    this.#outages.get(nodeId)?.runningGuests.add(guestId);
  }

  delete(id: string): void {
    this.#outages.delete(id);
    this.#shutdowns.delete(id);
  }

  /** Proxmox reports the LRM's mode for only 30s after its last update, so the mode is kept while the node is offline. */
  #nextShutdownMode(id: string, { lrm, haState }: ClusterNode, nowMs: number): ShutdownMode | null {
    const offlineMs = nowMs - (this.#outages.get(id)?.seenMs ?? nowMs);
    // A node stays in `fence` only if it did not release its lock. A negative age means that the clock was set back.
    if (haState === 'fence' || offlineMs < 0 || offlineMs >= plannedOutageMs) return null;
    if (lrm?.state === 'shuttingDown') return 'failover';
    if (lrm?.state === 'restarting') return 'freeze';
    const previous = this.shutdownOf(id);
    // A slow shutdown outlasts the LRM's report. Mode `restart` is also used for package updates, so it is not kept then.
    return this.#outages.has(id) || (previous === 'failover' && lrm?.state === 'silent') ? previous : null;
  }
}

/** Captures the guests and HA resources of a node that has just gone offline, and whether it was the master. */
export function captureNodeState(
  model: JoinedRecords,
  clusterId: string,
  node: string,
): Pick<TrackedOutage, 'wasMaster' | 'wasDrained' | 'runningGuests' | 'stoppedGuests'> {
  const index = model.index(clusterId);
  const guestsWithStatus = (status: string): Set<string> =>
    new Set([...index.guestsOn(node)].filter((id) => model.guest(id)?.status === status));
  const resources = [...index.resourcesOn(node)].flatMap((id) => model.resource(id) ?? []);
  // A clean shutdown stops HA guests before the node goes offline, but they are still down because of it.
  const expectedRunning = resources
    .filter(shouldBeRunning)
    .flatMap(({ vmid }) => (vmid === null ? [] : model.guestId(clusterId, vmid)));
  const runningGuests = new Set([...guestsWithStatus('running'), ...expectedRunning]);
  return {
    wasMaster: model.cluster(clusterId)?.master.node === node,
    wasDrained: !resources.some(isRecoverable),
    runningGuests,
    stoppedGuests: new Set([...guestsWithStatus('stopped')].filter((id) => !runningGuests.has(id))),
  };
}
