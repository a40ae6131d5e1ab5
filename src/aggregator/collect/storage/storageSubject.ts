import * as z from 'zod';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { HealthChecks } from '../../../contract/model/healthChecks.ts';
import { flaggedDiskSchema } from '../../../contract/model/storage/diskHealth.ts';
import { lostMountSchema } from '../../../contract/model/storage/storageNeedSchemas.ts';
import type { BackgroundCheck } from '../checks/check.ts';
import { nodeThresholds } from '../fleetThresholds.ts';
import type { ClusterParts } from '../model/clusterParts.ts';
import type { Subject, SubjectContext, SubjectInputs } from '../subject.ts';
import { DisabledStorageCheck } from './disabledStorageCheck.ts';
import { diskGaps } from './diskGaps.ts';
import { DiskHealthTracker } from './diskHealthTracker.ts';
import { LostMountCheck } from './lostMountCheck.ts';
import { inactiveStorageSchema, StorageStatusCheck } from './storageStatusCheck.ts';
import { savedPoolsSchema } from './zfsPoolReader.ts';

export const savedStorageSchema = z.object({
  flaggedDisks: z.record(z.string(), z.array(flaggedDiskSchema)).catch({}),
  zfsPools: savedPoolsSchema.catch({}),
  inactiveStorages: z.array(inactiveStorageSchema).catch([]),
  lostMounts: z.array(lostMountSchema).optional().catch(undefined),
});
type SavedStorage = z.infer<typeof savedStorageSchema>;

/** Tracks the disks, pools and storages of a cluster's nodes. */
export class StorageSubject implements Subject<SavedStorage> {
  readonly checks: readonly BackgroundCheck[];
  readonly disks: DiskHealthTracker;
  readonly #disabled: DisabledStorageCheck;
  readonly #statuses: StorageStatusCheck;
  readonly #mounts: LostMountCheck;

  constructor(context: SubjectContext) {
    this.disks = new DiskHealthTracker({
      ...context,
      smartIntervalHours: (node) => nodeThresholds(context.thresholds(), node).smartIntervalHours,
    });
    this.#disabled = new DisabledStorageCheck(context);
    this.#statuses = new StorageStatusCheck(context);
    this.#mounts = new LostMountCheck(context);
    this.checks = context.reader.onlyMyGuests
      ? []
      : [{ gaps: ({ records }) => diskGaps(records) }, this.#disabled, this.#statuses, this.#mounts];
  }

  readInBackground(records: FleetRecords): void {
    void this.disks.readDue(records);
  }

  invalidate(): void {
    this.disks.invalidate();
  }

  applyToLists(lists: ClusterParts): ClusterParts {
    const corrected = this.#statuses.apply(lists);
    this.#mounts.rows = corrected.storages ?? this.#mounts.rows;
    return corrected;
  }

  inputs(): SubjectInputs {
    return { disks: this.disks.disksByNode };
  }

  evaluate(): Partial<HealthChecks> {
    return { disabledStorages: this.#disabled.disabled, ...this.#lostMounts };
  }

  save(): SavedStorage {
    return {
      flaggedDisks: Object.fromEntries(this.disks.flaggedDisks),
      zfsPools: this.disks.pools.saved,
      inactiveStorages: this.#statuses.inactive,
      ...this.#lostMounts,
    };
  }

  restore({ flaggedDisks, zfsPools, inactiveStorages, lostMounts = [] }: SavedStorage): void {
    this.disks.flaggedDisks = new Map(Object.entries(flaggedDisks));
    this.disks.pools.saved = { ...zfsPools };
    this.#statuses.inactive = inactiveStorages;
    this.#mounts.lost = lostMounts;
  }

  get #lostMounts(): Pick<SavedStorage, 'lostMounts'> {
    const { lost } = this.#mounts;
    return lost.length === 0 ? {} : { lostMounts: lost };
  }
}
