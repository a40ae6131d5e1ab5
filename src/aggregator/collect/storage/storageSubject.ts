import * as z from 'zod';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { HealthChecks } from '../../../contract/model/healthChecks.ts';
import { flaggedDiskSchema } from '../../../contract/model/storage/diskHealth.ts';
import type { BackgroundCheck } from '../checks/check.ts';
import { nodeThresholds } from '../fleetThresholds.ts';
import type { ClusterParts } from '../model/clusterParts.ts';
import type { Subject, SubjectContext, SubjectInputs } from '../subject.ts';
import { DisabledStorageCheck } from './disabledStorageCheck.ts';
import { diskGaps } from './diskGaps.ts';
import { DiskHealthTracker } from './diskHealthTracker.ts';
import { inactiveStorageSchema, StorageStatusCheck } from './storageStatusCheck.ts';
import { savedPoolsSchema } from './zfsPoolReader.ts';

export const savedStorageSchema = z.object({
  flaggedDisks: z.record(z.string(), z.array(flaggedDiskSchema)).catch({}),
  zfsPools: savedPoolsSchema.catch({}),
  inactiveStorages: z.array(inactiveStorageSchema).catch([]),
});
type SavedStorage = z.infer<typeof savedStorageSchema>;

/** Tracks the disks, pools and storages of a cluster's nodes. */
export class StorageSubject implements Subject<SavedStorage> {
  readonly checks: readonly BackgroundCheck[];
  readonly disks: DiskHealthTracker;
  readonly #disabled: DisabledStorageCheck;
  readonly #statuses: StorageStatusCheck;

  constructor(context: SubjectContext) {
    this.disks = new DiskHealthTracker({
      ...context,
      smartIntervalHours: (node) => nodeThresholds(context.thresholds(), node).smartIntervalHours,
    });
    this.#disabled = new DisabledStorageCheck(context);
    this.#statuses = new StorageStatusCheck(context);
    this.checks = context.reader.onlyMyGuests
      ? []
      : [{ gaps: ({ records }) => diskGaps(records) }, this.#disabled, this.#statuses];
  }

  readInBackground(records: FleetRecords): void {
    void this.disks.readDue(records);
  }

  invalidate(): void {
    this.disks.invalidate();
  }

  applyToLists(lists: ClusterParts): ClusterParts {
    return this.#statuses.apply(lists);
  }

  inputs(): SubjectInputs {
    return { disks: this.disks.disksByNode };
  }

  evaluate(): Partial<HealthChecks> {
    return { disabledStorages: this.#disabled.disabled };
  }

  save(): SavedStorage {
    return {
      flaggedDisks: Object.fromEntries(this.disks.flaggedDisks),
      zfsPools: this.disks.pools.saved,
      inactiveStorages: this.#statuses.inactive,
    };
  }

  restore({ flaggedDisks, zfsPools, inactiveStorages }: SavedStorage): void {
    this.disks.flaggedDisks = new Map(Object.entries(flaggedDisks));
    this.disks.pools.saved = { ...zfsPools };
    this.#statuses.inactive = inactiveStorages;
  }
}
