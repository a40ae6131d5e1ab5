import { deepEqual } from '../../../base/deepEqual.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { BackupAvailability } from '../../../contract/model/storage/backupAvailability.ts';
import type { BackupStatus } from '../../../contract/model/storage/backupStatus.ts';
import type { FailedBackup } from '../../../contract/model/storage/failedBackup.ts';
import { withFailedThaws } from '../../../contract/model/storage/failedThaw.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import { type Measure, unmeasured } from '../polling/cpuMeter.ts';
import { unresolvedFailures, unresolvedThaws } from './backupFailures.ts';
import type { BackupListing } from './backupListing.ts';
import { BackupReader, type BackupReaderOptions } from './backupReader.ts';
import { BackupRecords, type ClusterBackups } from './backupRecords.ts';
import type { GuestProfiles } from './guestProfiles.ts';
import { type JobMembership, observeMembership } from './jobMembership.ts';
import type { JudgedBackup } from './judgeBackups.ts';
import { judgeBackups } from './judgeBackups.ts';
import {
  awaitsFirstReads,
  findReadFailure,
  jobMembers,
  storagesToList,
  summarizeCluster,
} from './summarizeCluster.ts';

/** How long the first result waits for the content of the storages. A backup server can take minutes. */
const firstContentTimeoutMs = 2_000;

/** In a larger cluster, results that change no verdict are published in batches, because each summary visits all guests. */
const maxUnbatchedGuests = 500;
const batchIntervalMs = 30_000;

export interface BackupTrackerOptions extends BackupReaderOptions {
  readonly changed: () => void;
  /** Counts the evaluation of the guests. */
  readonly measure?: Measure;
}

/** Finds the owners of the backups that their VMIDs do not explain, and gives the result to the reader. */
export interface OwnerSurveyor {
  /** Does what is due. @param isAwaited whether a user is waiting. */
  update(backups: ClusterBackups, isAwaited: boolean): Promise<void>;
  invalidate(): void;
}

/** The part of the cluster record that describes backups. Both fields are `null` until they have been read. */
export interface BackupSummary {
  readonly failed: readonly FailedBackup[] | null;
  readonly status: BackupStatus | null;
}

/** Lets the reader read what is due, updates the guests' backup records, and publishes their results. */
export class BackupTracker implements Disposable {
  readonly reader: BackupReader;
  readonly records: BackupRecords;
  /** The guests that are or were in a job. It is saved across restarts. */
  membership: JobMembership = { covered: [], lost: [] };
  surveyor: OwnerSurveyor | null = null;
  readonly #options: BackupTrackerOptions;
  #summary: BackupSummary = { failed: null, status: null };
  #storagesToList: ReadonlyMap<string, boolean> = new Map();
  #availability: ReadonlyMap<number, BackupAvailability> = new Map();
  /** The versions behind the summary. While only tasks are tracked, both are the reader's revision. */
  #published: { readonly results: unknown; readonly verdicts: unknown; readonly atMs: number } | null = null;
  #publishedTasksVersion: number | null = null;
  /** Whether the jobs and the nodes' histories are being read. */
  #isReadingAll = false;
  #inFlight: Promise<void> | null = null;
  #isDisposed = false;

  constructor(options: BackupTrackerOptions) {
    this.#options = options;
    this.reader = new BackupReader(options);
    this.records = new BackupRecords(this.reader, options.measure);
  }

  get summary(): BackupSummary {
    return this.#summary;
  }

  get profiles(): GuestProfiles {
    return this.reader.profiles;
  }

  /** Whether each guest has a usable backup, by VMID. The same map is returned until a result changes. */
  get availability(): ReadonlyMap<number, BackupAvailability> {
    return this.#availability;
  }

  /** Judges backups that were just listed, with the same evidence as the cached ones. */
  async judge(guest: Guest, listings: readonly BackupListing[]): Promise<JudgedBackup[]> {
    const { inspector, content } = this.reader;
    await waitWithTimeout(inspector.inspect(guest, listings), this.#options.clock, firstContentTimeoutMs);
    const { inputs } = await this.records.update();
    return listings.flatMap((listing) =>
      judgeBackups(content.servers?.correct(listing, guest.vmid) ?? listing, {
        ...inspector.evidenceOf(guest),
        isPresumedOwn: inputs.isPresumedOwn(guest, listing.storage),
      }),
    );
  }

  /** Processes `/cluster/tasks`, and resolves when the logs that it requires have been requested. Never rejects. */
  recordTasks(tasks: readonly ClusterTask[]): Promise<void> {
    this.reader.recordTasks(tasks);
    return this.#update();
  }

  /** Enables polling of the backup jobs and the nodes' task histories, and runs an update. Never rejects. */
  async readAll(): Promise<void> {
    if (!this.#isReadingAll) {
      this.#isReadingAll = true;
      await this.#inFlight;
    }
    return this.#update();
  }

  /** Brings the owners of the listed backups up to date while a user is waiting. Never rejects. */
  async surveyOwners(): Promise<void> {
    await this.surveyor?.update(await this.records.update(), true).catch(this.#options.internalError);
  }

  /** Resolves when the summary reflects all recorded tasks. Never rejects. */
  async whenEvaluated(): Promise<void> {
    await this.#inFlight;
    if (this.#publishedTasksVersion !== this.reader.tasksVersion) await this.#update();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.reader.dispose();
  }

  #update(): Promise<void> {
    this.#inFlight ??= this.#readAndPublish()
      .catch(this.#options.internalError)
      .finally(() => {
        this.#inFlight = null;
      });
    return this.#inFlight;
  }

  /** Publishes only after all logs are read, so that a failure that a newer log resolves never appears. */
  async #readAndPublish(): Promise<void> {
    const { reader } = this;
    if (this.#isDisposed || reader.records.clusters[0]?.sections.resources.readAtMs == null) return;
    const isReadingAll = this.#isReadingAll;
    await (isReadingAll ? reader.readDue() : reader.readForTasks());
    reader.pollContent(this.#storagesToList);
    if (isReadingAll !== this.#isReadingAll) return;
    await reader.readLogs();
    if (isReadingAll && this.#summary.status === null && !this.#isDisposed) {
      const listing = reader.content.poll(storagesToList(await this.records.update()));
      await waitWithTimeout(listing, this.#options.clock, firstContentTimeoutMs);
      await reader.readLogs();
    }
    const { tasksVersion } = reader;
    const backups = isReadingAll ? await this.records.update() : null;
    // A task that arrived meanwhile has no log yet. The next update reads it.
    if (this.#isDisposed || tasksVersion !== reader.tasksVersion) return;
    if (backups !== null) this.surveyor?.update(backups, false).catch(this.#options.internalError);
    const { measure = unmeasured, clock } = this.#options;
    const results = backups?.results ?? reader.revision;
    const verdicts = backups?.verdicts ?? results;
    const last = this.#published;
    const canWait =
      last?.verdicts === verdicts &&
      reader.records.guests.length > maxUnbatchedGuests &&
      clock.monotonicMs() - last.atMs < batchIntervalMs;
    // A read that fails changes no record.
    const { isPending = false, readFailure = null } = this.#summary.status ?? {};
    const haveReadsChanged =
      backups !== null &&
      ((isPending && !awaitsFirstReads(backups)) || readFailure !== findReadFailure(backups));
    if ((results !== last?.results && !canWait) || haveReadsChanged) {
      measure(() => this.#publish(backups));
      this.#published = { results, verdicts, atMs: clock.monotonicMs() };
    }
    this.#publishedTasksVersion = tasksVersion;
  }

  #publish(backups: ClusterBackups | null): void {
    const { reader } = this;
    const index = backups?.inputs.index ?? reader.index();
    const failed = withFailedThaws(
      backups?.inputs.failures ?? unresolvedFailures(index),
      unresolvedThaws(index, reader.thaws),
    );
    if (backups !== null) {
      const members = jobMembers(backups, unlistedVmids(reader.records.clusters[0]));
      this.membership = observeMembership(this.membership, members, this.#options.clock.now());
      this.#storagesToList = storagesToList(backups);
    }
    const summary = {
      failed: reader.hasTasks ? failed : null,
      status: backups && summarizeCluster(backups, this.membership),
    };
    const guests = backups?.guests ?? [];
    const isSame =
      guests.length === this.#availability.size &&
      guests.every(({ guest, record }) => deepEqual(record.backup, this.#availability.get(guest.vmid)));
    if (isSame && deepEqual(summary, this.#summary)) return;
    if (!isSame) this.#availability = new Map(guests.map(({ guest, record }) => [guest.vmid, record.backup]));
    this.#summary = summary;
    this.#options.changed();
  }
}
