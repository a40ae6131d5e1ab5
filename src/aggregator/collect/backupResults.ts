import type { FailedBackup } from '../../contract/model/failedBackup.ts';
import { type BackupLog, readBackupLog } from '../../pve/backupLog.ts';
import type { SeenTask } from '../history/historyStore.ts';
import { missedBackups, type PlacedGuest } from './missedBackups.ts';

export interface BackupResultsOptions {
  /** `data` of a GET; its failure says nothing about the endpoint. */
  readonly get: (path: string) => Promise<unknown>;
  /** Guests of the cluster; none while their list was not read. */
  readonly guests: () => readonly PlacedGuest[];
}

type EndedBackup = Pick<FailedBackup, 'upid' | 'node' | 'vmid' | 'endMs'> & { readonly status: string };

/** With how many lists of tasks the log of a job is asked for before it is given up. */
const logTries = 3;

/**
 * How backups ended that nobody has repeated with success since. Proxmox forgets tasks after a while; what failed is
 * remembered until it works. A node may have several jobs, so a good one makes up only for the guests that its log names.
 */
export class BackupResults {
  readonly #options: BackupResultsOptions;
  readonly #failures = new Map<string, FailedBackup>();
  /** When the last backup of each guest ended, and the last job of each node, however that was. */
  readonly #guestEndMs = new Map<number, number>();
  readonly #jobEndMs = new Map<string, number>();
  /** Jobs whose logs were not read yet, with the tries that are left. */
  readonly #unread = new Map<EndedBackup, number>();
  /** Jobs that failed otherwise than for some guests, until the guests that they missed are known; with their logs, by UPID. */
  readonly #brokenOff = new Map<string, BackupLog | null>();
  /** UPIDs of the last list; `null` before the first. */
  #listed: ReadonlySet<string> | null = null;
  #reading: Promise<void> = Promise.resolve();

  constructor(options: BackupResultsOptions) {
    this.#options = options;
  }

  /** `null` before any list of tasks was read. */
  get failed(): readonly FailedBackup[] | null {
    if (this.#listed === null) return null;
    return [...this.#failures.values()].flatMap((failure) => this.#restOf(failure) ?? []);
  }

  /** Takes a list of tasks at once; resolves when the logs that it calls for were asked for. Never rejects. */
  take(tasks: readonly SeenTask[]): Promise<void> {
    const ended = tasks.flatMap(({ type, upid, node, vmid, endMs, status }): EndedBackup[] =>
      type === 'vzdump' && endMs !== null && node !== null
        ? [{ upid, node, vmid, endMs, status: status ?? '' }]
        : [],
    );
    for (const backup of ended.sort((a, b) => a.endMs - b.endMs))
      if (this.#listed?.has(backup.upid) !== true) this.#note(backup);
    this.#listed = new Set(ended.map(({ upid }) => upid));
    this.#reading = this.#reading.then(() => this.#readLogs());
    return this.#reading;
  }

  #note(backup: EndedBackup): void {
    const { upid, node, vmid, endMs, status } = backup;
    if (status !== 'OK' && !this.#failures.has(upid))
      this.#failures.set(upid, {
        ...backup,
        hasFailed: !status.startsWith('WARNINGS'),
        guests: null,
        mayBeFewer: false,
      });
    if (vmid !== null) noteLatest(this.#guestEndMs, vmid, endMs);
    else {
      noteLatest(this.#jobEndMs, node, endMs);
      // A job with warnings names no guest that a log could make up for.
      if ([...this.#failures.values()].some((failure) => failure.hasFailed || failure.vmid !== null))
        this.#unread.set(backup, logTries);
    }
  }

  async #readLogs(): Promise<void> {
    const logs = new Map<EndedBackup, BackupLog | null>();
    for (const [job, tries] of this.#unread) {
      const log = await readBackupLog(this.#options.get, job).catch(() => null);
      if (log === null && tries > 1) this.#unread.set(job, tries - 1);
      else {
        logs.set(job, log);
        this.#unread.delete(job);
      }
    }
    // All at once: one log alone would bring back a failure that the next one makes up for.
    for (const [job, log] of logs) this.#takeLog(job, log);
    await this.#nameMissed();
    if (this.#unread.size + this.#brokenOff.size > 0) return;
    for (const [upid, failure] of this.#failures)
      if (this.#restOf(failure) === null) this.#failures.delete(upid);
  }

  #takeLog({ upid, endMs, status }: EndedBackup, log: BackupLog | null): void {
    const reached = [...(log?.guests ?? [])];
    for (const [vmid] of reached) noteLatest(this.#guestEndMs, vmid, endMs);
    const failure = this.#failures.get(upid);
    if (failure?.hasFailed !== true) return;
    const guests = reached.flatMap(([vmid, reason]) => (reason === null ? [] : [{ vmid, reason }]));
    // A job that ended otherwise was cut short, and its log does not name the guests that were still to come.
    if (status === 'job errors' && guests.length > 0) this.#failures.set(upid, { ...failure, guests });
    else this.#brokenOff.set(upid, log);
  }

  async #nameMissed(): Promise<void> {
    const guests = this.#options.guests();
    if (guests.length === 0) return;
    for (const [upid, log] of this.#brokenOff) {
      this.#brokenOff.delete(upid);
      const failure = this.#failures.get(upid);
      if (failure === undefined) continue;
      const missed = await missedBackups(failure, log, guests, this.#options.get);
      // Older failures of the same guests give way to this one.
      for (const { vmid } of missed?.guests ?? []) noteLatest(this.#guestEndMs, vmid, failure.endMs);
      this.#failures.set(upid, { ...failure, ...missed });
    }
  }

  /** Without their list none counts as gone. */
  #isGone(vmid: number): boolean {
    const guests = this.#options.guests();
    return guests.length > 0 && !guests.some((guest) => guest.vmid === vmid);
  }

  /** What is left of a failure after the backups that followed it; `null` when nothing is. */
  #restOf(failure: FailedBackup): FailedBackup | null {
    const isLastJob = (this.#jobEndMs.get(failure.node) ?? 0) <= failure.endMs;
    const isOpen = (vmid: number): boolean =>
      (this.#guestEndMs.get(vmid) ?? 0) <= failure.endMs && (isLastJob || !this.#isGone(vmid));
    if (failure.vmid !== null) return isOpen(failure.vmid) ? failure : null;
    if (failure.guests === null) return isLastJob ? failure : null;
    const guests = failure.guests.filter(({ vmid }) => isOpen(vmid));
    return guests.length === 0 ? null : { ...failure, guests };
  }
}

function noteLatest<Key>(times: Map<Key, number>, key: Key, atMs: number): void {
  times.set(key, Math.max(times.get(key) ?? 0, atMs));
}
