import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { minuteMs } from '../../../base/units.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { ServedStorage } from '../../../contract/model/storage/storageNeeds.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { defaultThresholds } from '../../../contract/model/usageLevel.ts';
import { SharedHardware } from '../../../domain/backups/sharedHardware.ts';
import { findServedStorages } from '../../../domain/hardware/servedStorages.ts';
import type { StorageMap } from '../../../domain/hardware/storageMap.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { isTimeZone } from '../../../pve/calendarEvent.ts';
import type { PvePermissions } from '../../../pve/permissions.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { ClusterThresholds } from '../fleetThresholds.ts';
import type { GuestReadThrottle } from '../guestConfigs/guestReadThrottle.ts';
import type { KeyReadResult } from '../polling/keyedPoller.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import { FailedThaws } from '../tasks/failedThaws.ts';
import type { TaskHistory } from '../tasks/taskHistory.ts';
import { VmidRecorder } from '../vmids/vmidRecorder.ts';
import { mayBeDeletedSince, periodAt } from '../vmids/vmidTimeline.ts';
import { BackupContent } from './backupContent.ts';
import { BackupHistory } from './backupHistory.ts';
import { BackupIndex } from './backupIndex.ts';
import { BackupInspector } from './backupInspector.ts';
import { lastIdentityOf } from './backupInventory.ts';
import type { BackupListing } from './backupListing.ts';
import { BackupLogReader } from './backupLogReader.ts';
import { ClusterSettings } from './clusterSettings.ts';
import { DeletedGuests } from './deletedGuests.ts';
import { EarlierFindings, type SavedFindings } from './earlierFindings.ts';
import { FailedRestores } from './failedRestores.ts';
import { GuestProfiles } from './guestProfiles.ts';
import { haveSameInputs } from './haveSameInputs.ts';
import { type JobObservation, observeJobs } from './jobChanges.ts';
import { type ScheduledJob, toScheduledJob } from './scheduledJob.ts';
import type { ServerBackups } from './serverBackups.ts';
import { StoredEvidenceCache } from './storedEvidenceCache.ts';

/**
 * Reads everything that the records of a cluster's backups rest on, and tracks what has changed.
 *
 * A new input must raise the reader's `revision` or name its guest; a seeded test compares the records with a fresh
 * evaluation.
 */

/** The key of the job list, which is the same on every node. */
const clusterKey = 'cluster';

/** How often to check whether a failed log request is due for a retry. */
const logRetryCheckMs = 30_000;

/** Old failures and lost jobs expire after days, so this is precise enough for them. */
const maxRevisionAgeMs = 10 * minuteMs;

export interface BackupReaderOptions {
  /** Sends a GET request and returns `data`. A failure does not trigger endpoint failover. */
  readonly get: (path: string, timeoutMs?: number) => Promise<unknown>;
  readonly clock: Clock;
  /** Limits the background reads of individual guests across all clusters. */
  readonly throttle?: GuestReadThrottle;
  readonly tasks: TaskHistory;
  /** Returns the cluster's latest records. */
  readonly records: () => FleetRecords;
  /** Returns the credential's privileges, or `null` if they are not known. */
  readonly permissions: () => PvePermissions | null;
  /** Returns the thresholds with their overrides. Default: those in the cluster's record. */
  readonly thresholds?: () => ClusterThresholds;
  /** Publishes the records at once. */
  readonly publishNow?: () => void;
  readonly internalError: (error: unknown) => void;
}

interface NodeClock {
  readonly timeZone: string;
  readonly clockOffsetMs: number;
}

/** Holds a cluster's backup jobs, tasks, lists and inspections. */
export class BackupReader implements Disposable {
  /** The backups on each storage. The storages that jobs write to are listed in the background. */
  readonly content: BackupContent;
  readonly inspector: BackupInspector;
  readonly profiles: GuestProfiles;
  readonly stored: StoredEvidenceCache;
  readonly tasks: TaskHistory;
  readonly vmids: VmidRecorder;
  readonly settings: ClusterSettings;
  readonly thaws: FailedThaws;
  readonly earlierFindings = new EarlierFindings();
  /** The storages that guests serve, according to the last storage map. */
  servedStorages: ServedStorage[] = [];
  readonly #options: BackupReaderOptions;
  readonly #deletedGuests = new DeletedGuests();
  readonly #history = new BackupHistory();
  readonly #restores: FailedRestores;
  readonly logs: BackupLogReader;
  readonly #jobs: KeyedPoller<readonly ScheduledJob[]>;
  readonly #nodeClocks: KeyedPoller<NodeClock>;
  #observations: readonly JobObservation[] | null = null;
  #sharedHardware: SharedHardware | null = null;
  #changedVmids = new Set<number>();
  #revision = 0;
  /** The inputs that report no changes, as of the current revision. */
  #compared: {
    records: FleetRecords;
    readonly permissions: PvePermissions | null;
    readonly values: unknown;
    readonly atMs: number;
  } | null = null;
  #logsRead = { revision: 0, atMs: 0 };
  #jobsJson = '';
  #hasClusterTasks = false;
  #isDisposed = false;

  constructor(options: BackupReaderOptions) {
    this.#options = options;
    const { get, clock } = options;
    this.tasks = options.tasks;
    const changed = (): void => {
      this.#revision += 1;
    };
    const guestChanged = (vmid: number): void => void this.#changedVmids.add(vmid);
    const evidenceChanged = (): void => {
      changed();
      this.inspector.wake();
    };
    const listingsOf = (vmid: number): BackupListing[] => this.content.listingsOf(vmid);
    this.content = new BackupContent(get, clock, evidenceChanged);
    this.stored = new StoredEvidenceCache({ clock, listingsOf, changed: evidenceChanged });
    this.content.formerSeriesOf = (vmid) => this.stored.series.formerOf(vmid);
    this.profiles = new GuestProfiles(clock, guestChanged);
    this.vmids = new VmidRecorder({
      get,
      clock,
      tasks: options.tasks,
      records: options.records,
      changed: () => {
        // A VMID can change hands between two polls.
        this.profiles.retain((vmid, readAtMs) => !mayBeDeletedSince(this.vmids.timelineOf(vmid), readAtMs));
        evidenceChanged();
      },
      store: () => this.stored.source?.ledger,
      backupTasks: () => this.#history.nodes.flatMap((node) => this.#history.runsOn(node)),
      identityOf: (guest) => {
        const profile = this.profiles.currentOf(guest);
        return profile === undefined ? null : lastIdentityOf({ vmid: guest.vmid, name: guest.name, profile });
      },
      identityReadAtMs: (guest) => this.profiles.readAtMs(guest),
      readClockOffsetMs: async (node) => {
        await this.#nodeClocks.readDue([node]);
        return this.#nodeClocks.value(node)?.clockOffsetMs;
      },
    });
    this.inspector = new BackupInspector({
      clock,
      throttle: options.throttle,
      changed: guestChanged,
      internalError: options.internalError,
      profiles: this.profiles,
      copiedVolumesOf: (vmid) =>
        (this.content.copiesOf(vmid) ?? []).flatMap(
          ({ listing }) =>
            listing.volumes.toSorted((a, b) => (a.ctime ?? 0) - (b.ctime ?? 0)).at(-1)?.volid ?? [],
        ),
      stored: this.stored,
      get,
      records: options.records,
      listingsOf,
      timelineOf: (vmid) => this.vmids.timelineOf(vmid),
      hasUnreadTasks: (node) => this.tasks.canSee(node) && this.tasks.resultOf(node)?.value === null,
    });
    this.#restores = new FailedRestores({ get, clock, records: options.records, stored: this.stored });
    this.settings = new ClusterSettings(get, clock);
    this.thaws = new FailedThaws(options.tasks);
    this.logs = new BackupLogReader(get, clock, this.thaws);
    this.#jobs = new KeyedPoller({
      clock,
      read: () => this.#readJobs(),
      // An edit of a job leaves no task, and its next run could prune the backups of a lost guest.
      intervalMs: () => (this.#hasReusedLostVmid() ? 15_000 : 2 * minuteMs),
      changed: () => {
        const json = JSON.stringify(this.#jobs.resultOf(clusterKey), (key, value) =>
          key === 'event' ? null : value,
        );
        if (json !== this.#jobsJson) changed();
        this.#jobsJson = json;
      },
    });
    options.tasks.onDidRead((tasks) => this.vmids.addTasks(tasks));
    options.tasks.onDidReadNode((event) => {
      this.#restores.recordTasks(event.tasks);
      this.#history.addNodeTasks(event);
      this.vmids.addTasks(event.tasks);
    });
    this.#nodeClocks = new KeyedPoller({
      clock,
      changed,
      read: async (node) => {
        const time = await pveApi.nodeTime.read(get, { node });
        if (time.timezone === null || !isTimeZone(time.timezone)) return null;
        return {
          timeZone: time.timezone,
          clockOffsetMs: time.time === null ? 0 : time.time * 1000 - clock.now(),
        };
      },
      intervalMs: () => 60 * minuteMs,
    });
  }

  /** Increases when an input that several guests share may have changed, also through the passing of time. */
  get revision(): number {
    const { records, permissions, content } = this;
    const nowMs = this.#options.clock.now();
    const values = [
      this.tasksVersion,
      this.tasks.nodeReadCount,
      this.thresholds,
      content.expiredKeys,
      content.servers?.currentState(records.guests),
    ];
    const last = this.#compared;
    const isSame =
      last?.permissions === permissions &&
      Math.abs(nowMs - last.atMs) < maxRevisionAgeMs &&
      deepEqual(last.values, values) &&
      haveSameInputs(last.records, records);
    if (isSame) last.records = records;
    else {
      this.#compared = { records, permissions, values, atMs: nowMs };
      this.#revision += 1;
    }
    return this.#revision;
  }

  /** Increases with every task and log that concerns backups. */
  get tasksVersion(): number {
    return this.#history.version + this.thaws.version;
  }

  /** Whether any task list has been read. */
  get hasTasks(): boolean {
    return this.#hasClusterTasks || this.onlineNodes.some((node) => this.tasks.resultOf(node)?.value != null);
  }

  get records(): FleetRecords {
    return this.#options.records();
  }

  get onlineNodes(): string[] {
    return this.records.nodes.flatMap(({ name, online }) => (online === true ? [name] : [])).sort();
  }

  get jobs(): KeyReadResult<readonly ScheduledJob[]> | undefined {
    return this.#jobs.resultOf(clusterKey);
  }

  /** `null` until the hardware has been read. */
  get sharedHardware(): SharedHardware | null {
    return this.#sharedHardware;
  }

  /** The credential's privileges, or `null` if they are not known. */
  get permissions(): PvePermissions | null {
    return this.#options.permissions();
  }

  get thresholds(): ClusterThresholds {
    return this.#options.thresholds?.() ?? this.records.clusters[0]?.thresholds ?? defaultThresholds;
  }

  /** When each job's current settings were first seen. `null` until the jobs have been read. */
  get observations(): readonly JobObservation[] | null {
    return this.#observations;
  }

  /** Continues with the observations from before a restart. */
  restore(observations: readonly JobObservation[]): void {
    const jobs = this.#jobs.value(clusterKey);
    this.#observations =
      jobs === null ? observations : observeJobs(observations, jobs, this.#options.clock.now());
    this.#revision += 1;
  }

  /** Continues with the findings from before a restart. */
  restoreFindings(findings: SavedFindings): void {
    this.earlierFindings.restore(findings);
    this.#revision += 1;
  }

  /** Sets what the backup servers know about this cluster. The next round evaluates it. */
  useServers(servers: ServerBackups | null): void {
    if (servers === this.content.servers) return;
    this.content.servers = servers;
    this.#revision += 1;
    this.inspector.wake();
  }

  /** Sets what is stored on what. The next round evaluates it. */
  useStorageMap(map: StorageMap): void {
    const served = findServedStorages(map);
    if (!deepEqual(served, this.servedStorages)) {
      this.servedStorages = served;
      this.#options.publishNow?.();
    }
    if (deepEqual([...map.storedOn], [...(this.#sharedHardware?.map.storedOn ?? [])])) return;
    this.#sharedHardware = new SharedHardware(map);
    this.#revision += 1;
  }

  clockOf(node: string): KeyReadResult<NodeClock> | undefined {
    return this.#nodeClocks.resultOf(node);
  }

  /** Returns the guests whose own profile or inspection has changed since the last call. */
  takeChangedVmids(): ReadonlySet<number> {
    const vmids = this.#changedVmids;
    this.#changedVmids = new Set();
    return vmids;
  }

  /** Forgets what is known about deleted guests, and the earlier findings that current evidence replaces. */
  prune(index: BackupIndex): void {
    const [cluster] = this.records.clusters;
    if (cluster?.sections.resources.readAtMs == null) return;
    const unlisted = unlistedVmids(cluster);
    const isDeleted = (vmid: number): boolean => index.guest(vmid) === undefined && !unlisted.has(vmid);
    this.profiles.retain((vmid) => index.guest(vmid) !== undefined);
    this.earlierFindings.update(
      (vmid) => isDeleted(vmid) || this.inspector.hasReadContent(vmid),
      (vmid) => isDeleted(vmid) || (this.#sharedHardware !== null && this.profiles.get(vmid) !== undefined),
    );
  }

  #hasReusedLostVmid(): boolean {
    const { clusters, guests } = this.records;
    const lost = new Set(clusters[0]?.checks?.lostGuests?.map(({ vmid }) => vmid));
    return lost.size > 0 && guests.some(({ vmid }) => lost.has(vmid));
  }

  /** Processes `/cluster/tasks`. */
  recordTasks(tasks: readonly ClusterTask[]): void {
    if (!this.#hasClusterTasks) this.#revision += 1;
    this.#hasClusterTasks = true;
    this.#restores.recordTasks(tasks);
    this.#history.add(tasks);
  }

  /** Reads the jobs, the nodes' tasks and the stored evidence if they are due. */
  async readDue(): Promise<void> {
    const { tasks, onlineNodes: nodes } = this;
    await Promise.all([
      this.stored.poll(),
      tasks.readDue(nodes).then(() => this.#restores.poll(nodes.filter((node) => tasks.canSee(node)))),
      this.#readSchedules(nodes),
    ]);
    await this.vmids.update();
    // Both need the same privilege. No verdict waits for the settings.
    const jobs = this.#jobs.value(clusterKey);
    if (jobs !== null) void this.settings.readDue(jobs, nodes);
  }

  /** Reads only what is needed to explain the backups in `/cluster/tasks`. */
  async readForTasks(): Promise<void> {
    await this.vmids.updateFromTasks();
    if (this.#history.nodes.length > 0) await this.#readSchedules(this.onlineNodes);
  }

  /** Starts to list the storages and to inspect the backups that are due. See {@link BackupContent.poll}. */
  pollContent(storages: ReadonlyMap<string, boolean>): void {
    if (this.#isDisposed) return;
    this.content
      .poll(storages)
      .then(() => this.inspector.poll())
      .catch(this.#options.internalError);
  }

  /** Reads the task logs that are needed. Never rejects. */
  async readLogs(): Promise<void> {
    const { revision } = this;
    const nowMs = this.#options.clock.monotonicMs();
    const isRetryDue = this.logs.isRetrying && nowMs - this.#logsRead.atMs >= logRetryCheckMs;
    if (revision === this.#logsRead.revision && !isRetryDue && !this.logs.isRunningLogDue) return;
    this.#logsRead = { revision, atMs: nowMs };
    await this.logs.readNeeded(() => (this.#isDisposed ? null : this.index()), this.onlineNodes);
  }

  /** Joins the current tasks, jobs and guests. */
  index(): BackupIndex {
    const records = this.#options.records();
    const { guests, clusters } = records;
    const hasAllGuests = clusters[0]?.missingReadPrivileges?.some(({ part }) => part === 'guests') !== true;
    this.#deletedGuests.observe(records, hasAllGuests, this.#options.clock.now());
    return new BackupIndex({
      history: this.#history,
      jobs: this.#jobs.value(clusterKey),
      guests,
      hasAllGuests,
      createdAtMs: (vmid) => {
        const { start, sinceSeconds } = periodAt(this.vmids.timelineOf(vmid)).line;
        const byTaskMs = start === 'created' || start === 'cloned' ? sinceSeconds * 1000 : 0;
        return Math.max(this.profiles.get(vmid)?.createdAtMs ?? 0, byTaskMs);
      },
      timelineOf: (vmid) => this.vmids.timelineOf(vmid),
      deletedGuests: this.#deletedGuests,
      timeZoneOf: (node) => this.#nodeClocks.value(node)?.timeZone ?? null,
      nowMs: this.#options.clock.now(),
    });
  }

  /** Marks the jobs for reloading. */
  invalidateJobs(): void {
    this.#jobs.invalidate();
  }

  /** Marks the jobs, the nodes' task histories and the storage content for reloading. */
  invalidate(): void {
    this.#jobs.invalidate();
    this.tasks.invalidate();
    this.content.invalidate();
    this.vmids.invalidate();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.inspector.dispose();
  }

  async #readSchedules(nodes: readonly string[]): Promise<void> {
    await this.#jobs.readDue([clusterKey]);
    const hasJob = this.#jobs.value(clusterKey)?.some(({ isEnabled }) => isEnabled) === true;
    // Both schedules and the times in a log are local.
    if (hasJob || this.thaws.upids.length > 0) await this.#nodeClocks.readDue(nodes);
  }

  async #readJobs(): Promise<readonly ScheduledJob[] | null> {
    const records = await pveApi.backupJobs.readAll(this.#options.get);
    const nowMs = this.#options.clock.now();
    const jobs = records.map((record) => toScheduledJob(record, nowMs));
    this.#observations = observeJobs(this.#observations, jobs, nowMs);
    this.tasks.hasSchedules = jobs.length > 0;
    return jobs;
  }
}
