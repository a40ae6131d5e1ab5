import { deepEqual } from '../../../base/deepEqual.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { parseRemovalDate } from '../../../domain/snapshots/removalDate.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { isJsonObject } from '../../../pve/values.ts';
import { collectMessages } from '../collectMessages.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { GuestConfigView } from '../guestConfigs/guestConfigView.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';
import type { GuestReadThrottle } from '../guestConfigs/guestReadThrottle.ts';
import { onlineNodesOf } from '../model/onlineNodes.ts';
import type { TaskIndex } from '../tasks/taskIndex.ts';
import { toFleetError } from '../toFleetError.ts';

/** Reads the snapshots of a cluster's guests. Reading their configurations also refreshes their profiles. */

/** How long reading continues after a request. */
const maxReadDurationMs = 20 * 60_000;

/** A guest is read again after this long, or after `perGuestMs` for each guest of its cluster if that is longer. */
const minRefreshMs = 15_000;
const perGuestMs = 1_000;

/** For requests that accept known details: when a guest is read again, and when its details no longer count. */
const knownAgesMs = { failed: 60_000, due: 3_600_000, expired: 24 * 3_600_000 };

const snapshotTask = /^(?:qm|vz)(?:snapshot|delsnapshot|rollback|create|restore)$/;

/** A guest whose details should be read. The lowest rank is the most urgent. */
export interface DueGuest {
  readonly vmid: number;
  readonly rank: number;
}

/** When a guest was last requested, and its last task that changed snapshots by then. */
interface Attempt {
  readonly atMs: number;
  readonly upid: string | undefined;
  readonly refreshCount: number;
}

export interface BackupDetails {
  /** The snapshots, oldest first, or why they could not be read. */
  readonly snapshots:
    | readonly {
        readonly name: string;
        readonly takenAtMs: number | null;
        readonly removeAfter: string | undefined;
      }[]
    | string;
}

/** Reads the configurations and the snapshots of a cluster's guests. This takes two requests per guest, so it is on demand. */
export class GuestBackupDetails implements Disposable {
  readonly #view: GuestConfigView<BackupDetails>;
  readonly #cache: GuestConfigCache;
  readonly #tasks: TaskIndex;
  readonly #attempts = new Map<number, Attempt>();
  #guestCount = 0;

  constructor(cache: GuestConfigCache, tasks: TaskIndex, throttle: GuestReadThrottle) {
    this.#tasks = tasks;
    this.#cache = cache;
    this.#view = cache.onDemandView<BackupDetails>(
      {
        currentOnly: true,
        refreshAfterMs: () => Math.max(minRefreshMs, this.#guestCount * perGuestMs),
        derive: async (config, guest) => {
          if (!isJsonObject(config) || !('digest' in config)) return null;
          this.#recordAttempt(guest.vmid);
          const details = { snapshots: await readSnapshots(cache, guest) };
          const known = this.get(guest.vmid);
          return known !== undefined && deepEqual(details, known) ? known : details;
        },
      },
      throttle,
    );
  }

  /** Returns the same object until a guest's details change. */
  get(vmid: number): BackupDetails | undefined {
    const entry = this.#view.entries.get(vmid);
    return entry && this.#cache.clock.now() - entry.readAtMs < knownAgesMs.expired ? entry.value : undefined;
  }

  /** Reads one guest now, or all guests that are due. Reading continues in the background after the timeout. */
  async read(records: FleetRecords, vmid: number | undefined, timeoutMs: number): Promise<void> {
    this.#setGuests(records);
    this.#view.invalidate([...this.#attempts.keys()].filter((known) => this.#hasNewTask(known)));
    this.#view.invalidate(this.#cache.takeChangedGuests());
    if (vmid !== undefined) {
      this.#view.invalidate([vmid]);
      return this.#view.ensure([vmid], timeoutMs);
    }
    this.#view.setEnabled(true);
    void this.#view.waitUntilIdle(maxReadDurationMs).then(() => this.#view.setEnabled(false));
    await this.#view.waitUntilIdle(timeoutMs);
  }

  /** Returns the readable guests whose details were changed by a task, are missing, are old, or predate a refresh. */
  findDue(records: FleetRecords): DueGuest[] {
    this.#setGuests(records);
    const online = onlineNodesOf(records);
    const nowMs = this.#cache.clock.now();
    return records.guests.flatMap(({ vmid, node }) => {
      if (!online.has(node ?? '')) return [];
      if (this.#hasNewTask(vmid)) return { vmid, rank: -1 };
      const { atMs: attemptedAtMs = 0, refreshCount } = this.#attempts.get(vmid) ?? {};
      const entry = this.#view.entries.get(vmid);
      const wasRead = typeof entry?.value.snapshots === 'object' && entry.readAtMs >= attemptedAtMs;
      const isDue = Math.abs(nowMs - attemptedAtMs) >= knownAgesMs[wasRead ? 'due' : 'failed'];
      return isDue || refreshCount !== this.#cache.refreshCount ? { vmid, rank: attemptedAtMs } : [];
    });
  }

  /** Reads only these guests, and those that this process has just changed. Resolves when their reads have ended. */
  async readSome(vmids: readonly number[]): Promise<void> {
    const all = [...this.#cache.takeChangedGuests(), ...vmids];
    for (const vmid of all) this.#recordAttempt(vmid);
    this.#view.invalidate(all);
    await this.#view.ensure(all, maxReadDurationMs);
  }

  dispose(): void {
    this.#view.dispose();
  }

  #setGuests(records: FleetRecords): void {
    const { clusters, guests } = records;
    this.#guestCount = guests.length;
    this.#view.setGuests(
      guests.filter(
        (guest): guest is Guest & GuestLocation => guest.kind !== 'unknown' && guest.node !== null,
      ),
      {
        onlineNodes: onlineNodesOf(records),
        isReadable: clusters[0]?.freshness.error === null,
      },
    );
    const vmids = new Set(guests.map(({ vmid }) => vmid));
    for (const vmid of this.#attempts.keys()) if (!vmids.has(vmid)) this.#attempts.delete(vmid);
  }

  #recordAttempt(vmid: number): void {
    const { clock, refreshCount } = this.#cache;
    this.#attempts.set(vmid, { atMs: clock.now(), upid: this.#lastTaskOf(vmid), refreshCount });
  }

  #hasNewTask(vmid: number): boolean {
    return this.#attempts.get(vmid)?.upid !== this.#lastTaskOf(vmid);
  }

  #lastTaskOf(vmid: number): string | undefined {
    return this.#tasks.of(vmid).find(({ type, endMs }) => endMs !== null && snapshotTask.test(type))?.upid;
  }
}

async function readSnapshots(
  { get, clock }: GuestConfigCache,
  guest: GuestLocation,
): Promise<BackupDetails['snapshots']> {
  try {
    const { rows, dropped } = await pveApi.snapshots.read(get, guest);
    if (dropped > 0) return collectMessages.unexpectedFormat();
    return rows
      .map(({ name, snaptime, description }) => ({
        name,
        takenAtMs: snaptime === null ? null : snaptime * 1000,
        removeAfter: parseRemovalDate(description) ?? undefined,
      }))
      .sort((a, b) => (a.takenAtMs ?? 0) - (b.takenAtMs ?? 0));
  } catch (error) {
    return toFleetError(error, clock.now(), null).message;
  }
}
