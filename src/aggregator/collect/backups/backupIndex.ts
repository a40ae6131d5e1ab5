import type { BackupProblemTarget } from '../../../domain/alarms/rules/backupAndCertificateAlarms.ts';
import { relateGuests } from '../vmids/relateGuests.ts';
import type { VmidTimeline } from '../vmids/vmidTimeline.ts';
import { type BackupHistory, type BackupRun, hasSucceeded } from './backupHistory.ts';
import type { DeletedGuests } from './deletedGuests.ts';
import {
  type BackupCandidate,
  findJobsForRun,
  mayBeSameStorage,
  type ScheduledJob,
  selectsGuest,
} from './scheduledJob.ts';

/** Indexes a cluster's backup tasks, jobs and guests for one evaluation of the backup rules. */

/** The data that the backup rules read. */
export interface BackupSources {
  readonly history: BackupHistory;
  /** `null` if the jobs have not been read. */
  readonly jobs: readonly ScheduledJob[] | null;
  readonly guests: readonly BackupCandidate[];
  /** Whether `guests` is complete. */
  readonly hasAllGuests: boolean;
  readonly deletedGuests: Pick<DeletedGuests, 'includes'>;
  /** Returns when a guest was created according to the guest itself, or 0 if that is not known. */
  readonly createdAtMs: (vmid: number) => number;
  readonly timelineOf: (vmid: number) => VmidTimeline;
  readonly timeZoneOf: (node: string) => string | null;
  readonly nowMs: number;
}

/** A successful backup of one guest. */
export interface SuccessfulBackup {
  readonly run: BackupRun;
  /** `null` if the log does not name it or has not been read. */
  readonly storage: string | null;
}

/** Joins tasks, jobs and guests for one evaluation. Lookups are computed on first use. */
export class BackupIndex {
  readonly sources: BackupSources;
  readonly enabledJobs: readonly ScheduledJob[];
  readonly #guests: ReadonlyMap<number, BackupCandidate>;
  readonly #backupsByVmid = new Map<number, readonly SuccessfulBackup[]>();
  readonly #jobsOfRun = new Map<BackupRun, readonly ScheduledJob[]>();

  constructor(sources: BackupSources) {
    this.sources = sources;
    this.enabledJobs = (sources.jobs ?? []).filter(({ isEnabled }) => isEnabled);
    this.#guests = new Map(sources.guests.map((guest) => [guest.vmid, guest]));
    const add = (vmid: number, backups: readonly SuccessfulBackup[]): void => {
      this.#backupsByVmid.set(vmid, this.#backupsByVmid.get(vmid)?.concat(backups) ?? backups);
    };
    for (const { command, succeeded } of sources.history.series) {
      // The guests of one task share its entry.
      const byRun = new Map<BackupRun, readonly SuccessfulBackup[]>();
      for (const [vmid, run] of succeeded) {
        const backups = byRun.get(run) ?? [{ run, storage: command.storage }];
        byRun.set(run, backups);
        add(vmid, backups);
      }
    }
    // A single-guest task includes the VMID, so its log is not needed.
    for (const run of this.runs)
      if (run.vmid !== null && run.log === null && hasSucceeded(run)) add(run.vmid, [{ run, storage: null }]);
  }

  /** The tasks of all nodes. Those of one node are ordered newest first. */
  get runs(): BackupRun[] {
    const { history } = this.sources;
    return history.nodes.flatMap((node) => history.runsOn(node));
  }

  guest(vmid: number): BackupCandidate | undefined {
    return this.#guests.get(vmid);
  }

  /** Returns the latest successful backups of a guest, one for each command. */
  successfulBackups(vmid: number): readonly SuccessfulBackup[] {
    return this.#backupsByVmid.get(vmid) ?? [];
  }

  /** Like {@link successfulBackups}, without those of an earlier guest with the same VMID. */
  ownBackups(vmid: number): ReturnType<BackupIndex['successfulBackups']> {
    return this.successfulBackups(vmid).filter(({ run }) => !this.isNewerThan(vmid, run));
  }

  /** Whether a task started before the guest that has a VMID got it, and is not known to be of that guest. */
  isNewerThan(vmid: number, { startMs }: Pick<BackupRun, 'startMs'>): boolean {
    const { createdAtMs, timelineOf } = this.sources;
    if (createdAtMs(vmid) > startMs) return true;
    const timeline = timelineOf(vmid);
    if (timeline.periods.length === 1) return false;
    // A job can start in the second in which one of its guests is created.
    const past = { timeline, atSeconds: startMs / 1000 + 0.5, identity: null, origin: 'own' } as const;
    return relateGuests(past, { timeline, identity: null }) !== 'same';
  }

  /** Returns when the last successful backup of a guest to a storage started. With `null`, any storage counts. */
  lastBackupMs(vmid: number, storage: string | null): number | null {
    return latest(
      this.ownBackups(vmid).map((backup) =>
        mayBeSameStorage(backup.storage, storage) ? backup.run.startMs : null,
      ),
    );
  }

  jobsOf(run: BackupRun): readonly ScheduledJob[] {
    const { jobs, timeZoneOf } = this.sources;
    const found = this.#jobsOfRun.get(run) ?? findJobsForRun(run, jobs ?? [], timeZoneOf(run.node));
    this.#jobsOfRun.set(run, found);
    return found;
  }

  /** Whether a guest is no longer backed up to the storage of a problem, or by its job, without a success there since. */
  hasLeftTarget(vmid: number, { jobId, storage, sinceMs }: BackupProblemTarget): boolean {
    const job = this.sources.jobs?.find(({ id }) => id === jobId);
    if (this.guest(vmid) === undefined || this.sources.jobs === null) return false;
    if (jobId !== null && job === undefined) return true;
    const target = job?.storage ?? storage;
    // The alarm starts a little after its task, and so possibly after the start of a successful retry.
    const hasSucceededSince = this.ownBackups(vmid).some(
      (backup) => mayBeSameStorage(backup.storage, target) && (backup.run.endMs ?? sinceMs) >= sinceMs,
    );
    return !hasSucceededSince && !this.isScheduled(vmid, target);
  }

  /** Returns whether an enabled job writes this guest to this storage. That is assumed while the jobs are unknown. */
  isScheduled(vmid: number, storage: string | null): boolean {
    const guest = this.guest(vmid);
    return (
      this.sources.jobs === null ||
      this.enabledJobs.some(
        (job) =>
          mayBeSameStorage(job.storage, storage) &&
          (guest === undefined ? job.selection.vmids.includes(vmid) : selectsGuest(job, guest)),
      )
    );
  }
}

/** Returns the latest of these times, or `null` if there is none. */
export function latest(times: readonly (number | null | undefined)[]): number | null {
  return times.reduce<number | null>(
    (max, time) => (time == null || (max !== null && max >= time) ? max : time),
    null,
  );
}
