import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { parseGuestHardware } from '../../../pve/guestHardware.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { GuestConfigView } from '../guestConfigs/guestConfigView.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';
import type { TaskHistory } from '../tasks/taskHistory.ts';
import {
  hasTaskFailed,
  isDeliberateStop,
  isMigrationCleanup,
  isMigrationTask,
  isStartTask,
  stopsGuestAsStep,
} from '../tasks/taskTypes.ts';

/** Detects guests that did not start at boot although `onboot` is set. */

/** How long a node may take to start its guests after booting, unless its `startall` task shows that it needs longer. */
const bootGraceMs = 10 * 60_000;

/** Proxmox lists the uptime and the guests from before an outage until the returning node has reported again. */
const staleUptimeMs = 60_000;

/**
 * How often a guest is rechecked, depending on whether it missed its start. One that did is rechecked often, because
 * its `onboot` setting may have been changed. Any other guest can miss a start only after it runs or its node
 * reboots, which triggers a recheck. The longer interval covers changes that happened while polling was off.
 */
const refreshAfterMs = { missed: 30 * 60_000, waiting: 60_000, started: 6 * 60 * 60_000 };

/** The status of a guest lags behind its lock, as after a backup in `stop` mode. */
const statusLagMs = 60_000;

/** A stop task precedes the status that it causes by about this long, so an older task list may lack it. */
const maxTaskListAgeMs = 2_000;

type Verdict = keyof typeof refreshAfterMs;

/**
 * Detects guests that should start with their node (`onboot`) but are stopped, although no task has stopped them since the node
 * booted. Only stopped guests that HA does not manage are checked.
 */
export class MissedStartDetector {
  readonly #cache: GuestConfigCache;
  readonly #view: GuestConfigView<Verdict>;
  /** The boot time of each online node, in epoch milliseconds. */
  #bootTimes: ReadonlyMap<string, number> = new Map();
  /** Guests that had missed their start before a restart or before they were hidden, and have not been checked again. */
  #restored: readonly number[] = [];
  /** When each stopped guest last had a lock that explains why it is stopped, on the monotonic clock. */
  readonly #lockedAtMs = new Map<number, number>();
  readonly #history: TaskHistory;
  readonly #isWaiting: (guest: GuestLocation) => boolean;

  /** @param isWaiting whether a guest is not to be reported yet, as while it is waiting for its turn to start. */
  constructor(cache: GuestConfigCache, history: TaskHistory, isWaiting: (guest: GuestLocation) => boolean) {
    this.#history = history;
    this.#isWaiting = isWaiting;
    this.#cache = cache;
    this.#view = cache.backgroundView<Verdict>({
      refreshAfterMs: (verdict) => refreshAfterMs[verdict],
      derive: (config, guest) => this.#evaluate(config, guest),
    });
  }

  /** The VMIDs of the guests that missed their start, in ascending order. */
  get list(): readonly number[] {
    const { entries } = this.#view;
    const missed = [...entries].flatMap(([vmid, { value }]) => (value === 'missed' ? [vmid] : []));
    return [...missed, ...this.#restored.filter((vmid) => !entries.has(vmid))].sort((a, b) => a - b);
  }

  /** Restores an earlier {@link list}. Each guest stays listed until it is checked again or has started. */
  restore(vmids: readonly number[]): void {
    this.#restored = vmids;
  }

  /** Checks the guests that have not been checked yet, without the usual throttling. */
  ensure(guests: readonly Guest[], timeoutMs: number): Promise<void> {
    const candidates = guests.filter((guest) => this.#isCandidate(guest));
    return this.#view.ensure(
      candidates.map(({ vmid }) => vmid),
      timeoutMs,
    );
  }

  /** Selects the guests to check from the cluster's latest records. */
  update({ clusters, nodes, guests }: FleetRecords): void {
    const nowMs = this.#cache.clock.now();
    const before = this.#bootTimes;
    this.#bootTimes = new Map(nodes.flatMap((node) => toBootTimeEntry(node, nowMs)));
    this.#recordLocks(guests, clusters[0]?.checks?.staleLocks ?? []);
    // Without this privilege, nodes list only the token's own tasks, so deliberate stops cannot be seen.
    const canSeeTasks = clusters[0]?.missingReadPrivileges?.some(({ part }) => part === 'load') !== true;
    const stopped = guests.filter(
      (guest): guest is Guest & GuestLocation => canSeeTasks && this.#isCandidate(guest),
    );
    const unlisted = unlistedVmids(clusters[0]);
    if (guests.length + unlisted.size > 0)
      this.#restored = this.list.filter(
        (vmid) =>
          unlisted.has(vmid) ||
          (this.#restored.includes(vmid) && stopped.some((guest) => guest.vmid === vmid)),
      );
    this.#view.setGuests(stopped, {
      onlineNodes: new Set(this.#bootTimes.keys()),
      isReadable: clusters[0]?.freshness.error === null,
    });
    const toRecheck = stopped.filter(
      ({ node }) => before.has(node) && before.get(node) !== this.#bootTimes.get(node),
    );
    if (toRecheck.length > 0) this.#view.invalidate(toRecheck.map(({ vmid }) => vmid));
  }

  /** A stale lock explains nothing, and neither does a backup of a guest that had already missed its start. */
  #recordLocks(guests: readonly Guest[], staleLocks: readonly number[]): void {
    const nowMs = this.#cache.clock.monotonicMs();
    for (const [vmid, atMs] of this.#lockedAtMs)
      if (nowMs - atMs >= statusLagMs) this.#lockedAtMs.delete(vmid);
    for (const { vmid, lock, status } of guests)
      if (lock !== null && status === 'stopped') this.#lockedAtMs.set(vmid, nowMs);
    for (const vmid of [...staleLocks, ...this.list]) this.#lockedAtMs.delete(vmid);
  }

  #isCandidate({ vmid, status, template, lock, haManaged, kind, node }: Guest): boolean {
    return (
      status === 'stopped' &&
      !template &&
      lock !== 'suspended' &&
      !this.#lockedAtMs.has(vmid) &&
      haManaged === 'notManaged' &&
      kind !== 'unknown' &&
      node !== null &&
      this.#bootTimes.has(node)
    );
  }

  async #evaluate(config: unknown, guest: GuestLocation): Promise<Verdict | null> {
    const hardware = parseGuestHardware(guest.kind, config);
    if (hardware === null) return null;
    if (!hardware.startsOnBoot) return 'started';
    const isWaiting = (): boolean => this.#isWaiting(guest) && !this.list.includes(guest.vmid);
    if (isWaiting()) return 'waiting';
    // Tasks stay on the node that ran them, and a stopped guest may have been migrated.
    for (const node of new Set([guest.node, ...this.#bootTimes.keys()])) {
      if (this.#wasLeftStopped(guest)) return 'started';
      await this.#history.readDue([node], maxTaskListAgeMs);
      if (this.#history.resultOf(node)?.error !== null)
        throw new Error(`could not read the tasks of ${node}`);
    }
    // Without any start or stop task, the history is too short to show whether the guest was stopped on purpose.
    if (this.#lastRequest(guest) === undefined || this.#wasLeftStopped(guest)) return 'started';
    return isWaiting() || this.#isStarting(guest) ? 'waiting' : 'missed';
  }

  /** The status of a guest also lags behind its start. */
  #isStarting(guest: GuestLocation): boolean {
    const last = this.#lastRequest(guest);
    if (last === undefined || hasTaskFailed(last) || this.list.includes(guest.vmid)) return false;
    return (
      isStartTask(last) && Math.abs(this.#cache.clock.now() - (last.endMs ?? last.startMs)) < statusLagMs
    );
  }

  #wasLeftStopped(guest: GuestLocation): boolean {
    const last = this.#lastRequest(guest);
    return last !== undefined && leavesStopped(last) && last.startMs > (this.#bootTimes.get(guest.node) ?? 0);
  }

  #lastRequest({ vmid, node }: GuestLocation): ClusterTask | undefined {
    const tasks = this.#history.index.of(vmid);
    return tasks
      .filter((task) => !isMigrationCleanup(task, tasks, node))
      .find((task) => isStartTask(task) || task.type.endsWith('resume') || leavesStopped(task));
  }
}

/** The migration of a running guest is followed by a start on the target. A failed one can crash a VM. */
function leavesStopped(task: ClusterTask): boolean {
  return isMigrationTask(task) || stopsGuestAsStep(task) ? !hasTaskFailed(task) : isDeliberateStop(task);
}

function toBootTimeEntry(
  { name, online, bootedAtMs, returnedAtMs }: ClusterNode,
  nowMs: number,
): [string, number][] {
  if (online !== true || bootedAtMs == null || nowMs - (returnedAtMs ?? 0) < staleUptimeMs) return [];
  return nowMs - bootedAtMs >= bootGraceMs ? [[name, bootedAtMs]] : [];
}
