import type { FailedBackup } from '../../contract/model/failedBackup.ts';
import { type BackupLog, readBackupLog } from '../../pve/backupLog.ts';
import type { ClusterTask } from '../history/historyStore.ts';
import { type BackupCandidate, findMissedBackups } from './missedBackups.ts';

export interface BackupFailureTrackerOptions {
  /** Sends a GET request and returns `data`. A failure does not trigger endpoint failover. */
  readonly get: (path: string) => Promise<unknown>;
  /** Returns the cluster's guests. Empty until they have been read. */
  readonly guests: () => readonly BackupCandidate[];
}

type FinishedBackup = Pick<FailedBackup, 'upid' | 'node' | 'vmid' | 'endMs'> & { readonly status: string };

/** How often a job's log is requested, once per task list. */
const maxLogAttempts = 3;

/**
 * Tracks failed backups that have not been followed by a successful one. A failure is kept even after Proxmox drops
 * the task from its list. A node can have several jobs, so a successful job clears only the guests in its log.
 */
export class BackupFailureTracker {
  readonly #options: BackupFailureTrackerOptions;
  readonly #failures = new Map<string, FailedBackup>();
  /** When the last backup of each guest and the last job of each node ended, regardless of the result. */
  readonly #guestEndMs = new Map<number, number>();
  readonly #jobEndMs = new Map<string, number>();
  /** Jobs whose logs have not been read yet, with the remaining attempts. */
  readonly #unreadLogs = new Map<FinishedBackup, number>();
  /** The logs of aborted jobs by UPID, kept until the guests that they missed are known. */
  readonly #abortedJobs = new Map<string, BackupLog | null>();
  /** The UPIDs in the last task list. `null` before the first list. */
  #listedUpids: ReadonlySet<string> | null = null;
  #logReads: Promise<void> = Promise.resolve();

  constructor(options: BackupFailureTrackerOptions) {
    this.#options = options;
  }

  /** The unresolved failures. `null` until a task list has been read. */
  get failed(): readonly FailedBackup[] | null {
    if (this.#listedUpids === null) return null;
    return [...this.#failures.values()].flatMap((failure) => this.#unresolvedPart(failure) ?? []);
  }

  /** Processes a task list synchronously, and resolves when the required logs have been requested. Never rejects. */
  update(tasks: readonly ClusterTask[]): Promise<void> {
    const ended = tasks.flatMap(({ type, upid, node, vmid, endMs, status }): FinishedBackup[] =>
      type === 'vzdump' && endMs !== null && node !== null
        ? [{ upid, node, vmid, endMs, status: status ?? '' }]
        : [],
    );
    for (const backup of ended.sort((a, b) => a.endMs - b.endMs))
      if (this.#listedUpids?.has(backup.upid) !== true) this.#recordBackup(backup);
    this.#listedUpids = new Set(ended.map(({ upid }) => upid));
    this.#logReads = this.#logReads.then(() => this.#readLogs());
    return this.#logReads;
  }

  #recordBackup(backup: FinishedBackup): void {
    const { upid, node, vmid, endMs, status } = backup;
    if (status !== 'OK' && !this.#failures.has(upid))
      this.#failures.set(upid, {
        ...backup,
        hasFailed: !status.startsWith('WARNINGS'),
        guests: null,
        mayBeFewer: false,
      });
    if (vmid !== null) recordLatest(this.#guestEndMs, vmid, endMs);
    else {
      recordLatest(this.#jobEndMs, node, endMs);
      // A job that only had warnings names no guest, so it does not require reading later logs.
      if ([...this.#failures.values()].some((failure) => failure.hasFailed || failure.vmid !== null))
        this.#unreadLogs.set(backup, maxLogAttempts);
    }
  }

  async #readLogs(): Promise<void> {
    const logs = new Map<FinishedBackup, BackupLog | null>();
    for (const [job, attemptsLeft] of this.#unreadLogs) {
      const log = await readBackupLog(this.#options.get, job).catch(() => null);
      if (log === null && attemptsLeft > 1) this.#unreadLogs.set(job, attemptsLeft - 1);
      else {
        logs.set(job, log);
        this.#unreadLogs.delete(job);
      }
    }
    // Apply the logs together. One log alone could briefly restore a failure that the next one clears.
    for (const [job, log] of logs) this.#applyLog(job, log);
    await this.#resolveMissedGuests();
    if (this.#unreadLogs.size + this.#abortedJobs.size > 0) return;
    for (const [upid, failure] of this.#failures)
      if (this.#unresolvedPart(failure) === null) this.#failures.delete(upid);
  }

  #applyLog({ upid, endMs, status }: FinishedBackup, log: BackupLog | null): void {
    const loggedGuests = [...(log?.guests ?? [])];
    for (const [vmid] of loggedGuests) recordLatest(this.#guestEndMs, vmid, endMs);
    const failure = this.#failures.get(upid);
    if (failure?.hasFailed !== true) return;
    const guests = loggedGuests.flatMap(([vmid, reason]) => (reason === null ? [] : [{ vmid, reason }]));
    // Any other status means that the job was aborted, so its log lacks the remaining guests.
    if (status === 'job errors' && guests.length > 0) this.#failures.set(upid, { ...failure, guests });
    else this.#abortedJobs.set(upid, log);
  }

  async #resolveMissedGuests(): Promise<void> {
    const guests = this.#options.guests();
    if (guests.length === 0) return;
    for (const [upid, log] of this.#abortedJobs) {
      this.#abortedJobs.delete(upid);
      const failure = this.#failures.get(upid);
      if (failure === undefined) continue;
      const missed = await findMissedBackups(failure, log, guests, this.#options.get);
      // This failure replaces older failures of the same guests.
      for (const { vmid } of missed?.guests ?? []) recordLatest(this.#guestEndMs, vmid, failure.endMs);
      this.#failures.set(upid, { ...failure, ...missed });
    }
  }

  /** No guest counts as deleted until the guest list has been read. */
  #isDeleted(vmid: number): boolean {
    const guests = this.#options.guests();
    return guests.length > 0 && !guests.some((guest) => guest.vmid === vmid);
  }

  /** Returns the part of a failure that later backups have not resolved, or `null` if none is left. */
  #unresolvedPart(failure: FailedBackup): FailedBackup | null {
    const isLastJob = (this.#jobEndMs.get(failure.node) ?? 0) <= failure.endMs;
    const isUnresolved = (vmid: number): boolean =>
      (this.#guestEndMs.get(vmid) ?? 0) <= failure.endMs && (isLastJob || !this.#isDeleted(vmid));
    if (failure.vmid !== null) return isUnresolved(failure.vmid) ? failure : null;
    if (failure.guests === null) return isLastJob ? failure : null;
    const guests = failure.guests.filter(({ vmid }) => isUnresolved(vmid));
    return guests.length === 0 ? null : { ...failure, guests };
  }
}

function recordLatest<Key>(times: Map<Key, number>, key: Key, atMs: number): void {
  times.set(key, Math.max(times.get(key) ?? 0, atMs));
}
