import type { ClusterNode } from '../../contract/model/node.ts';
import { isRecoverable, shouldBeRunning } from '../states/haResourceStates.ts';
import {
  isMaintenanceRequested,
  isNodeOffline,
  isOutageStartKnown,
  type ShutdownMode,
} from '../states/nodeStates.ts';
import { isStarting, type NodeRejoin } from './nodeRejoin.ts';
import type { RelatedRecordLookup } from './relatedRecordLookup.ts';

/** Tracks the shutdown, outage and return of each node. */

/** The guests and HA resources of a node at the time it went offline. Proxmox stops reporting this later. */
export interface CapturedNodeState {
  /** Whether it was the HA master. */
  readonly wasMaster: boolean;
  /** Whether no HA resource that should be running was left on it. */
  readonly wasDrained: boolean;
  /** The fleet ids of the guests that were running on it, including those that its shutdown stopped. */
  readonly runningGuests: ReadonlySet<string>;
  /** The fleet ids of the guests that were stopped before, and are therefore unaffected. */
  readonly stoppedGuests: ReadonlySet<string>;
}

/** An offline node. Times are epoch milliseconds on the local clock. */
export interface NodeOutage extends CapturedNodeState {
  /** When the node was first seen offline. */
  readonly seenMs: number;
  /** Until when the outage counts as planned; `null` if the node failed. */
  readonly plannedUntilMs: number | null;
  /** Those of `runningGuests` that have since run on another node. A later stop is no part of the outage. */
  readonly resumedGuests: ReadonlySet<string>;
}

/** A clean shutdown or reboot. */
export interface NodeShutdown {
  readonly mode: ShutdownMode;
  readonly seenMs: number;
}

interface TrackedOutage extends NodeOutage {
  readonly runningGuests: Set<string>;
  readonly resumedGuests: Set<string>;
  plannedUntilMs: number | null;
}

/** Replaces the sets of ids in a type with arrays. */
type WithArrays<T> = {
  readonly [Key in keyof T]: T[Key] extends ReadonlySet<string> ? readonly string[] : T[Key];
};

/** The tracked state of a node, as plain data. */
export interface SavedOutageState {
  readonly outage: WithArrays<NodeOutage> | null;
  readonly shutdown: NodeShutdown | null;
  readonly returned: (WithArrays<NodeRejoin> & { readonly lrmReportSeconds: number | null }) | null;
}

/** One observation of a node. */
export interface NodeObservation {
  readonly node: ClusterNode;
  readonly nowMs: number;
  /** Add this to a server time to get the local time. */
  readonly clockOffsetMs: number;
  /** Captures the node's guests. Those that have stopped since `stoppedSinceMs` count as running. */
  readonly capture: (stoppedSinceMs: number) => CapturedNodeState;
}

/** How long a node may stay offline after a clean shutdown, or in maintenance mode with guests down. */
export const plannedOutageMs = 5 * 60_000;
/** How long a node in maintenance mode may stay offline if no guest is down. */
export const maintenanceOutageMs = 15 * 60_000;
/** How long a rejoin is tracked. A node may take this long to start its guests. */
const rejoinRetentionMs = 10 * 60_000;
/** A node stops its non-HA guests before its LRM announces the shutdown, and waits this long for each by default. */
const guestShutdownMs = 3 * 60_000;
/**
 * Guest and node states are polled separately, so a guest may be seen stopped this long before its node's shutdown is
 * seen.
 */
export const readToleranceMs = 15_000;
/** After its configuration was moved, a guest has its last status until its new node reports one. */
const staleStatusMs = 30_000;
/** The records of one polling round arrive within this time. */
const roundToleranceMs = 2_000;

/** Tracks the shutdown, outage and return of each node. */
export class NodeOutageTracker {
  readonly #outages = new Map<string, TrackedOutage>();
  readonly #shutdowns = new Map<string, NodeShutdown>();
  readonly #rejoins = new Map<string, NodeRejoin & { readonly lrmReportSeconds: number | null }>();
  /** The last reported boot of each online node, and the start of its shutdown at that time. */
  readonly #lastSeen = new Map<string, NodeAge & { readonly shutdownStartMs: number | null }>();

  /** When each guest of an outage was first seen running on another node. */
  readonly #runningSinceMs = new Map<string, number>();

  get(id: string): NodeOutage | undefined {
    return this.#outages.get(id);
  }

  has(id: string): boolean {
    return this.#outages.has(id);
  }

  /** Returns a clean shutdown that is in progress or recent. */
  shutdownOf(id: string): NodeShutdown | undefined {
    return this.#shutdowns.get(id);
  }

  /** Returns the node's last rejoin, unless it was more than ten minutes before `nowMs`. */
  recentRejoin(id: string, nowMs: number): NodeRejoin | undefined {
    const rejoin = this.#rejoins.get(id);
    return rejoin !== undefined && nowMs - rejoin.atMs < rejoinRetentionMs ? rejoin : undefined;
  }

  /** Records the current state of a node, and returns whether it has just gone offline or come back. */
  observe(id: string, observation: NodeObservation): boolean {
    const { node, nowMs } = observation;
    const isOffline = isNodeOffline(node) === true;
    const isChanged = isOffline !== this.#outages.has(id);
    if (!isOffline) this.#observeOnline(id, observation);
    else if (isChanged) this.#startOutage(id, observation);
    const outage = this.#outages.get(id);
    // A node stays in `fence` only if it did not release its lock.
    if (outage !== undefined && node.haState === 'fence') outage.plannedUntilMs = null;
    const mode = this.#nextShutdownMode(id, node, nowMs);
    if (mode === null) this.#shutdowns.delete(id);
    else this.#shutdowns.set(id, { mode, seenMs: this.#shutdowns.get(id)?.seenMs ?? nowMs });
    return isChanged;
  }

  /**
   * Records a guest that is reported as running on an offline node, which means that it was running when the node
   * failed.
   */
  addRunningGuest(nodeId: string, guestId: string): void {
    this.#outages.get(nodeId)?.runningGuests.add(guestId);
  }

  /** Records the status that a guest has on a node, which may have taken it over from an offline one. */
  observeGuest(nodeId: string, guestId: string, isRunning: boolean, nowMs: number): void {
    if (isRunning) this.addRunningGuest(nodeId, guestId);
    const sinceMs = this.#runningSinceMs.get(guestId) ?? nowMs;
    this.#runningSinceMs.delete(guestId);
    for (const [id, { runningGuests, resumedGuests }] of this.#outages) {
      if (id === nodeId || !runningGuests.has(guestId) || resumedGuests.has(guestId)) continue;
      if (nowMs - sinceMs >= staleStatusMs) resumedGuests.add(guestId);
      else if (isRunning) this.#runningSinceMs.set(guestId, sinceMs);
    }
  }

  /** Returns the state of a node for saving. */
  save(id: string, nowMs: number): SavedOutageState {
    const outage = this.#outages.get(id);
    const returned = this.recentRejoin(id, nowMs) && this.#rejoins.get(id);
    return {
      outage:
        outage === undefined
          ? null
          : {
              ...outage,
              runningGuests: [...outage.runningGuests],
              stoppedGuests: [...outage.stoppedGuests],
              resumedGuests: [...outage.resumedGuests],
            },
      shutdown: this.#shutdowns.get(id) ?? null,
      returned: returned === undefined ? null : { ...returned, affectedGuests: [...returned.affectedGuests] },
    };
  }

  /** Restores an earlier result of {@link save}. */
  restore(id: string, { outage, shutdown, returned }: SavedOutageState): void {
    if (outage !== null)
      this.#outages.set(id, {
        ...outage,
        runningGuests: new Set(outage.runningGuests),
        stoppedGuests: new Set(outage.stoppedGuests),
        resumedGuests: new Set(outage.resumedGuests),
      });
    if (shutdown !== null) this.#shutdowns.set(id, shutdown);
    if (returned !== null)
      this.#rejoins.set(id, { ...returned, affectedGuests: new Set(returned.affectedGuests) });
  }

  delete(id: string): void {
    for (const map of [this.#outages, this.#shutdowns, this.#rejoins, this.#lastSeen]) map.delete(id);
  }

  #observeOnline(id: string, observation: NodeObservation): void {
    const { node, nowMs, capture } = observation;
    const outage = this.#outages.get(id);
    // A reboot is not seen as an outage if the node is the only configured address, or was faster than a poll.
    const before = this.#lastSeen.get(id);
    const { uptimeSeconds, bootedAtMs } = node;
    const hasRebooted = before !== undefined && hasJustBooted(before, node);
    if (uptimeSeconds !== null)
      this.#lastSeen.set(id, {
        uptimeSeconds,
        bootedAtMs,
        shutdownStartMs: this.#shutdownStartMs(id, observation),
      });
    if (outage === undefined && (!hasRebooted || isStarting(this.recentRejoin(id, nowMs), nowMs))) return;
    const { runningGuests } = outage ?? capture(before?.shutdownStartMs ?? nowMs - roundToleranceMs);
    this.#rejoins.set(id, {
      atMs: nowMs,
      leftAtMs: before?.shutdownStartMs ?? outage?.seenMs,
      affectedGuests: runningGuests,
      lrmReportSeconds: node.lrm?.timestampSeconds ?? null,
    });
    this.#outages.delete(id);
    this.#shutdowns.delete(id);
  }

  #startOutage(id: string, observation: NodeObservation): void {
    const { node, nowMs, capture } = observation;
    const shutdownStartMs = this.#shutdownStartMs(id, observation);
    // After a gap in polling, no shutdown start is known. Guests that were first seen stopped in this poll then count
    // as running.
    const captured = capture(shutdownStartMs ?? nowMs - roundToleranceMs);
    // Guests that an earlier reboot stopped and that were about to start are down too.
    const runningGuests = new Set([
      ...captured.runningGuests,
      ...[...(this.recentRejoin(id, nowMs)?.affectedGuests ?? [])].filter((guest) =>
        captured.stoppedGuests.has(guest),
      ),
    ]);
    // HA fences a node that leaves with active resources, unless its LRM has announced the shutdown.
    const isAnnounced = this.#shutdowns.has(id) || announcedMode(node) !== null;
    const isClean =
      isAnnounced || node.isJoining === true || (shutdownStartMs !== null && captured.wasDrained);
    const isIdleInMaintenance = isMaintenanceRequested(node) && runningGuests.size === 0;
    const limitMs = isIdleInMaintenance ? maintenanceOutageMs : isClean ? plannedOutageMs : null;
    this.#outages.set(id, {
      ...captured,
      runningGuests,
      resumedGuests: new Set(),
      seenMs: nowMs,
      plannedUntilMs: limitMs === null ? null : offlineSinceMs(observation) + limitMs,
    });
    this.#rejoins.delete(id);
  }

  /** Returns the earliest time at which the node may have started to shut down; `null` if no shutdown was detected. */
  #shutdownStartMs(id: string, { node, nowMs, clockOffsetMs }: NodeObservation): number | null {
    const seenMs = this.#shutdowns.get(id)?.seenMs ?? (announcedMode(node) === null ? null : nowMs);
    if (node.shutdownSinceMs !== null)
      return Math.min(node.shutdownSinceMs + clockOffsetMs, seenMs ?? nowMs) - readToleranceMs;
    return seenMs === null ? null : seenMs - guestShutdownMs;
  }

  /**
   * Proxmox reports the LRM's mode for only 30s after its last update, so the mode is kept while the node is offline.
   */
  #nextShutdownMode(id: string, node: ClusterNode, nowMs: number): ShutdownMode | null {
    const announced = announcedMode(node);
    const previous = this.#shutdowns.get(id)?.mode ?? null;
    const outage = this.#outages.get(id);
    if (outage !== undefined)
      return isOutagePlanned(outage, nowMs) ? (announced ?? previous ?? 'freeze') : null;
    // After a fast reboot, Proxmox still shows the LRM's last report from before it.
    if (
      node.lrm?.timestampSeconds != null &&
      node.lrm.timestampSeconds === this.#rejoins.get(id)?.lrmReportSeconds
    )
      return null;
    // In a slow shutdown, the LRM's last report expires while the node is still online. The LRM also reports `restart`
    // during package updates, so that mode is kept only if a shutdown task was seen.
    const isSlow =
      node.lrm?.state === 'unresponsive' && (previous === 'failover' || node.shutdownSinceMs !== null);
    return announced ?? (isSlow ? previous : null);
  }
}

/** Whether an outage is planned and still within its time limit. */
export function isOutagePlanned({ plannedUntilMs, seenMs }: NodeOutage, nowMs: number): boolean {
  // If the clock was set back, the remaining time is unknown.
  return plannedUntilMs !== null && nowMs >= seenMs && nowMs < plannedUntilMs;
}

function announcedMode({ lrm }: ClusterNode): ShutdownMode | null {
  if (lrm?.state === 'shuttingDown') return 'failover';
  return lrm?.state === 'restarting' ? 'freeze' : null;
}

/**
 * Returns when a node went offline. If the server did not see that, the last report of its LRM is the best estimate.
 */
function offlineSinceMs({ node, nowMs, clockOffsetMs }: NodeObservation): number {
  if (node.offlineSinceMs === null) return nowMs;
  const reportSeconds = isOutageStartKnown(node) ? null : (node.lrm?.timestampSeconds ?? null);
  const sinceMs = Math.min(
    node.offlineSinceMs,
    reportSeconds === null ? node.offlineSinceMs : reportSeconds * 1000,
  );
  return Math.min(nowMs, sinceMs + clockOffsetMs);
}

/** Returns the fleet ids of the guests on a node that have stopped since a given time. */
export function guestsStoppedSince(
  model: RelatedRecordLookup,
  clusterId: string,
  node: string,
  stoppedSinceMs: number,
): string[] {
  return [...model.index(clusterId).guestsOn(node)].filter((id) => {
    const { status, sinceMs = null } = model.transitionOf(id) ?? {};
    return status === 'stopped' && sinceMs !== null && sinceMs >= stoppedSinceMs;
  });
}

/** Captures the guests and HA resources of a node that has just gone offline, and whether it was the master. */
export function captureNodeState(
  model: RelatedRecordLookup,
  clusterId: string,
  node: string,
  stoppedSinceMs: number,
): CapturedNodeState {
  const index = model.index(clusterId);
  // After a gap in polling, Proxmox may already report the guests as unknown.
  const guestsWithStatus = (status: string): string[] =>
    [...index.guestsOn(node)].filter((id) => (model.transitionOf(id)?.status ?? 'running') === status);
  const resources = [...index.resourcesOn(node)].flatMap((id) => model.resource(id) ?? []);
  // A clean shutdown stops guests before the node goes offline, but they are still down because of it.
  const managed = resources
    .filter(shouldBeRunning)
    .flatMap(({ vmid }) => (vmid === null ? [] : model.guestId(clusterId, vmid)));
  const { unexpectedStops = [], missedStarts = [], unexplainedStops = [] } = model.cluster(clusterId) ?? {};
  const alreadyDown = [...unexpectedStops.map(({ vmid }) => vmid), ...missedStarts, ...unexplainedStops]
    .map((vmid) => model.guestId(clusterId, vmid))
    .filter((id) => model.guest(id)?.node === node);
  const unmanaged = [...guestsStoppedSince(model, clusterId, node, stoppedSinceMs), ...alreadyDown];
  const runningGuests = new Set([
    ...guestsWithStatus('running'),
    ...managed,
    ...unmanaged.filter((id) => model.resourceIdOf(id) === undefined),
  ]);
  return {
    wasMaster: model.cluster(clusterId)?.master.node === node,
    wasDrained: !resources.some(isRecoverable),
    runningGuests,
    stoppedGuests: new Set(guestsWithStatus('stopped').filter((id) => !runningGuests.has(id))),
  };
}

type NodeAge = Pick<ClusterNode, 'uptimeSeconds' | 'bootedAtMs'>;

/** Compares two records of a node. Older servers report no boots, so their uptimes are compared. */
function hasJustBooted(before: NodeAge, { uptimeSeconds, bootedAtMs }: NodeAge): boolean {
  if (uptimeSeconds === null || uptimeSeconds * 1000 >= rejoinRetentionMs) return false;
  return bootedAtMs == null || before.bootedAtMs == null
    ? uptimeSeconds < (before.uptimeSeconds ?? 0)
    : bootedAtMs > before.bootedAtMs;
}
