import * as z from 'zod';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { HealthChecks } from '../../../contract/model/healthChecks.ts';
import { servedStorageSchema } from '../../../contract/model/storage/storageNeedSchemas.ts';
import type { AccessSubject } from '../access/accessSubject.ts';
import type { BackgroundCheck } from '../checks/check.ts';
import type { GuestReadThrottle } from '../guestConfigs/guestReadThrottle.ts';
import type { Subject, SubjectContext, SubjectInputs } from '../subject.ts';
import type { TaskHistory } from '../tasks/taskHistory.ts';
import { CopyUsePoller } from '../testCopies/copyUsePoller.ts';
import { backupGaps } from './backupGaps.ts';
import { BackupTracker } from './backupTracker.ts';
import { savedFindingsSchema } from './earlierFindings.ts';
import { findIntendedAdvisories } from './intendedAdvisories.ts';
import { jobMembershipSchema } from './jobMembership.ts';

export const savedBackupsSchema = z.object({
  /** `null` if the backup jobs have never been read. */
  backupJobs: z
    .array(z.object({ id: z.string(), settings: z.string(), sinceMs: z.number(), isChange: z.boolean() }))
    .readonly()
    .nullable()
    .catch(null),
  jobMembership: jobMembershipSchema.optional().catch(undefined),
  backupFindings: savedFindingsSchema.optional().catch(undefined),
  failedThawTasks: z.array(z.string()).readonly().catch([]),
  servedStorages: z.array(servedStorageSchema).optional().catch(undefined),
});
type SavedBackups = z.infer<typeof savedBackupsSchema>;

/** Tracks a cluster's backups, and the copies that test restores have left. */
export class BackupSubject implements Subject<SavedBackups> {
  readonly checks: readonly BackgroundCheck[] = [{ gaps: ({ records }) => backupGaps(records) }];
  readonly tracker: BackupTracker;
  readonly testCopies: CopyUsePoller;
  readonly #context: SubjectContext;
  #intended: ReadonlyMap<number, string[]> = new Map();

  constructor(
    context: SubjectContext,
    tasks: TaskHistory,
    access: AccessSubject,
    throttle: GuestReadThrottle,
  ) {
    this.#context = context;
    this.tracker = new BackupTracker({ ...context, tasks, throttle, permissions: () => access.permissions });
    this.testCopies = new CopyUsePoller(context);
    tasks.onDidPoll((list) => void this.tracker.recordTasks(list));
  }

  readInBackground(): void {
    if (!this.#context.reader.onlyMyGuests) void this.tracker.readAll();
  }

  afterRound({ clusters: [cluster] }: FleetRecords): void {
    if (cluster?.freshness.error !== null) this.tracker.reader.vmids.interrupt();
  }

  invalidate(): void {
    this.tracker.reader.invalidate();
    this.tracker.surveyor?.invalidate();
  }

  inputs(): SubjectInputs {
    const { availability, summary, reader } = this.tracker;
    const marks = this.#context.records().clusters[0]?.intentionallyOff ?? [];
    const intended = findIntendedAdvisories(marks, (vmid) => reader.vmids.timelineOf(vmid));
    if (!deepEqual([...intended], [...this.#intended])) this.#intended = intended;
    return {
      intendedAdvisories: this.#intended,
      guestBackups: availability,
      copiesInUse: this.testCopies.inUse,
      metadata: { failedBackups: summary.failed, backups: summary.status },
    };
  }

  evaluate(): Partial<HealthChecks> {
    const { servedStorages } = this.tracker.reader;
    return servedStorages.length === 0 ? {} : { servedStorages };
  }

  save(): SavedBackups {
    const { tracker } = this;
    return {
      backupJobs: tracker.reader.observations,
      jobMembership: tracker.membership,
      backupFindings: tracker.reader.earlierFindings.save(
        tracker.availability,
        tracker.reader.inspector.vmidsWithFinding,
      ),
      failedThawTasks: tracker.reader.thaws.upids,
      ...this.evaluate(),
    };
  }

  restore({
    backupJobs,
    jobMembership,
    backupFindings,
    failedThawTasks,
    servedStorages = [],
  }: SavedBackups): void {
    if (backupJobs !== null) this.tracker.reader.restore(backupJobs);
    if (jobMembership !== undefined) this.tracker.membership = jobMembership;
    if (backupFindings !== undefined) this.tracker.reader.restoreFindings(backupFindings);
    this.tracker.reader.thaws.upids = failedThawTasks;
    this.tracker.reader.servedStorages = servedStorages;
  }

  dispose(): void {
    this.tracker.dispose();
  }
}
