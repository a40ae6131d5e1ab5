import * as z from 'zod';
import type { HealthChecks } from '../../contract/model/healthChecks.ts';
import {
  fullFilesystemSchema,
  guestCrashSchema,
  uncleanRestartSchema,
} from '../../contract/model/healthChecks.ts';
import { CredentialCheck } from './access/credentialCheck.ts';
import type { BackgroundCheck, CheckInput, CheckOptions } from './checks/check.ts';
import { groupGaps } from './checks/check.ts';
import { CrashCheck } from './guests/crashCheck.ts';
import { DuplicateGuestCheck, duplicateGuestSchema } from './guests/duplicateGuestCheck.ts';
import { FilesystemCheck } from './guests/filesystemCheck.ts';
import type { FleetIdentities } from './guests/fleetIdentities.ts';
import { HangCheck } from './guests/hangCheck.ts';
import { LockCheck } from './guests/lockCheck.ts';
import { ClockCheck } from './nodes/clockCheck.ts';
import { nodeBootSchema, RestartCheck } from './nodes/restartCheck.ts';
import { ServiceCheck } from './nodes/serviceCheck.ts';
import { DisabledStorageCheck } from './storage/disabledStorageCheck.ts';
import { backupGaps, diskGaps } from './storage/storageGaps.ts';
import { inactiveStorageSchema, StorageStatusCheck } from './storage/storageStatusCheck.ts';

/** The observations of the checks that cannot be read from Proxmox again after a restart of the aggregator. */
export const savedChecksSchema = z.object({
  fullFilesystems: z.array(fullFilesystemSchema),
  restarts: z.array(uncleanRestartSchema),
  crashes: z.array(guestCrashSchema).catch([]),
  hungVms: z.array(z.number()).catch([]),
  duplicateGuests: z.array(duplicateGuestSchema).catch([]),
  inactiveStorages: z.array(inactiveStorageSchema).catch([]),
  boots: z.record(z.string(), nodeBootSchema),
  idleHost: z.string().nullable(),
});
export type SavedChecks = z.infer<typeof savedChecksSchema>;

/** Boot times change with every round, and every change of the saved state is a write. */
const bootSaveIntervalMs = 4 * 60_000;

/** Runs the background checks of one cluster, and combines their results for its record. */
export class ClusterChecks {
  readonly locks: LockCheck;
  readonly crashes: CrashCheck;
  readonly #filesystems: FilesystemCheck;
  readonly #clocks: ClockCheck;
  readonly #services: ServiceCheck;
  readonly restarts: RestartCheck;
  readonly #credentials: CredentialCheck;
  readonly #storages: DisabledStorageCheck;
  readonly storageStatuses: StorageStatusCheck;
  readonly #hangs: HangCheck;
  readonly #duplicates: DuplicateGuestCheck;
  readonly #all: readonly BackgroundCheck[];
  #idleHost: string | null = null;
  #savedBoots: SavedChecks['boots'] = {};

  /**
   * @param users the user names and token IDs of the cluster's endpoints.
   * @param readOffset returns how many seconds a node's clock is ahead.
   */
  constructor(
    options: CheckOptions,
    users: readonly string[],
    readOffset: (node: string) => Promise<number>,
    identities: FleetIdentities,
  ) {
    this.locks = new LockCheck(options.clock);
    this.crashes = new CrashCheck(options.clock);
    this.#filesystems = new FilesystemCheck(options);
    this.#clocks = new ClockCheck(options, readOffset);
    this.#services = new ServiceCheck(options);
    this.restarts = new RestartCheck(options, readOffset);
    this.#credentials = new CredentialCheck(options, users);
    this.#storages = new DisabledStorageCheck(options);
    this.storageStatuses = new StorageStatusCheck(options);
    this.#hangs = new HangCheck(options);
    this.#duplicates = new DuplicateGuestCheck(options, identities);
    this.#all = [
      this.locks,
      this.crashes,
      this.#filesystems,
      this.#clocks,
      this.#services,
      this.restarts,
      this.#credentials,
      this.#storages,
      this.storageStatuses,
      this.#hangs,
      this.#duplicates,
    ];
  }

  /** Processes a round's data, and reads what is due. Rejects only on an internal error. */
  async update(input: CheckInput): Promise<void> {
    const { clusters, nodes, guests } = input.records;
    if (clusters[0]?.sections.resources.state !== 'read') return;
    if (nodes.length === 0 && !clusters[0].onlyMyGuests) return;
    const host = nodes.length === 1 ? nodes[0] : undefined;
    // Guests that the shutdown itself stops count as running.
    if (host?.shutdownSinceMs == null)
      this.#idleHost = guests.every(({ status }) => status === 'stopped') ? (host?.name ?? null) : null;
    await Promise.all(this.#checksFor(input).map((check) => check.update(input)));
  }

  /** Returns the current results, without any I/O. */
  results(input: CheckInput): HealthChecks {
    return {
      notChecked: [
        backupGaps(input.records),
        diskGaps(input.records),
        ...this.#checksFor(input).map((check) => check.gaps(input)),
      ].flatMap(groupGaps),
      fullFilesystems: this.#filesystems.full.list,
      staleLocks: this.locks.stale,
      stalledSnapshots: this.locks.stalled,
      clockOffsets: this.#clocks.offsets,
      stoppedServices: this.#services.stopped(input),
      restarts: this.restarts.restarts,
      crashes: this.crashes.crashes,
      hungVms: [...this.#hangs.hung],
      // A key that is limited to this cluster must not learn the name of the other one.
      duplicateGuests: this.#duplicates.duplicates.map(({ vmid, mac }) => ({ vmid, mac })),
      disabledStorages: this.#storages.disabled,
      credentials: this.#credentials.credentials,
      idleHost: this.#idleHost,
    };
  }

  /** The usage of each guest's fullest file system, by VMID. */
  get diskRatios(): ReadonlyMap<number, number> {
    return this.#filesystems.full.usedRatios;
  }

  /** Returns the state for saving. */
  save(): SavedChecks {
    const { boots, restarts } = this.restarts;
    const isCurrent =
      boots.size === Object.keys(this.#savedBoots).length &&
      [...boots].every(([node, { seenMs, bootMs }]) => {
        const savedMs = this.#savedBoots[node]?.seenMs ?? 0;
        return bootMs < savedMs && seenMs - savedMs < bootSaveIntervalMs;
      });
    if (!isCurrent) this.#savedBoots = Object.fromEntries(boots);
    return {
      fullFilesystems: this.#filesystems.full.list,
      restarts,
      crashes: this.crashes.crashes,
      hungVms: [...this.#hangs.hung],
      duplicateGuests: this.#duplicates.duplicates,
      inactiveStorages: this.storageStatuses.inactive,
      boots: this.#savedBoots,
      idleHost: this.#idleHost,
    };
  }

  /** Restores a saved state. Call it before the first round. */
  restore({
    fullFilesystems,
    restarts,
    crashes,
    boots,
    idleHost,
    hungVms,
    duplicateGuests,
    inactiveStorages,
  }: SavedChecks): void {
    this.#hangs.hung = new Set(hungVms);
    this.#duplicates.duplicates = duplicateGuests;
    this.storageStatuses.inactive = inactiveStorages;
    this.#filesystems.full.restore(fullFilesystems);
    this.restarts.restarts = restarts;
    this.restarts.boots = new Map(Object.entries(boots));
    this.crashes.crashes = crashes;
    this.#idleHost = idleHost;
  }

  /** A token for some guests sees no nodes or storages, and not the start tasks that reveal a crash. */
  #checksFor({ records }: CheckInput): readonly BackgroundCheck[] {
    return records.clusters[0]?.onlyMyGuests
      ? [this.locks, this.#filesystems, this.#credentials, this.#hangs, this.#duplicates]
      : this.#all;
  }
}
