import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { BackupAvailability } from '../../../contract/model/storage/backupAvailability.ts';
import type { BackupStatus } from '../../../contract/model/storage/backupStatus.ts';
import type { FailedBackup } from '../../../contract/model/storage/failedBackup.ts';
import { withFailedThaws } from '../../../contract/model/storage/failedThaw.ts';
import type { RestoreTest } from '../../../contract/model/storage/restoreTest.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { defaultThresholds } from '../../../contract/model/usageLevel.ts';
import { SharedHardware } from '../../../domain/backups/sharedHardware.ts';
import type { StorageMap } from '../../../domain/hardware/storageMap.ts';
import { explainHiddenData } from '../../../ha/checks/missingPrivileges.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { isTimeZone } from '../../../pve/calendarEvent.ts';
import { canSeeBackups, hasPrivilege, type PvePermissions } from '../../../pve/permissions.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import type { ClusterThresholds } from '../fleetThresholds.ts';
import { guestThresholds } from '../fleetThresholds.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import { FailedThaws } from '../tasks/failedThaws.ts';
import type { TaskHistory } from '../tasks/taskHistory.ts';
import { BackupContent, type BackupPresence } from './backupContent.ts';
import { BackupCoverage } from './backupCoverage.ts';
import { unresolvedFailures, unresolvedThaws } from './backupFailures.ts';
import { BackupHistory, type BackupRun } from './backupHistory.ts';
import { BackupIndex } from './backupIndex.ts';
import { BackupInspector } from './backupInspector.ts';
import type { BackupListing } from './backupListing.ts';
import { BackupLogReader } from './backupLogReader.ts';
import { backupMessages } from './backupMessages.ts';
import { judgePlace, judgeSyncedPlace } from './backupPlaces.ts';
import { DeletedGuests } from './deletedGuests.ts';
import { EarlierFindings } from './earlierFindings.ts';
import { FailedRestores } from './failedRestores.ts';
import type { NodeTaskState } from './guestJobState.ts';
import { GuestProfiles } from './guestProfiles.ts';
import { haveSameInputs } from './haveSameInputs.ts';
import { type JobObservation, observeJobs } from './jobChanges.ts';
import { type JobMembership, observeMembership } from './jobMembership.ts';
import type { BackupEvidence, JudgedBackup } from './judgeBackups.ts';
import { judgeBackups } from './judgeBackups.ts';
import { mayBeSameStorage, type ScheduledJob, toScheduledJob } from './scheduledJob.ts';
import type { ServerBackups } from './serverBackups.ts';
import { StoredEvidenceCache } from './storedEvidenceCache.ts';

/** Polls a cluster's backup jobs and tasks, and publishes their state. */

const minuteMs = 60_000;

/** The key of the job list, which is the same on every node. */
const clusterKey = 'cluster';

/** How often to check whether a failed log request is due for a retry. */
const logRetryCheckMs = 30_000;

/** How long the first result waits for the content of the storages. A backup server can take minutes. */
const firstContentTimeoutMs = 2_000;

/** The times of tasks and of a node's clock are in whole seconds. */
const clockMarginMs = 2_000;

export interface BackupTrackerOptions {
  /** Sends a GET request and returns `data`. A failure does not trigger endpoint failover. */
  readonly get: (path: string, timeoutMs?: number) => Promise<unknown>;
  readonly clock: Clock;
  readonly tasks: TaskHistory;
  /** Returns the cluster's latest records. */
  readonly records: () => FleetRecords;
  /** Returns the credential's privileges, or `null` if they are not known. */
  readonly permissions: () => PvePermissions | null;
  /** Returns the thresholds with their overrides. Default: those in the cluster's record. */
  readonly thresholds?: () => ClusterThresholds;
  readonly changed: () => void;
  readonly internalError: (error: unknown) => void;
}

/** The part of the cluster record that describes backups. Both fields are `null` until they have been read. */
export interface BackupSummary {
  readonly failed: readonly FailedBackup[] | null;
  readonly status: BackupStatus | null;
}

/** Tracks a cluster's backup jobs, and their results in the task history. */
export class BackupTracker implements Disposable {
  /** The backups on each storage. The storages that jobs write to are listed in the background. */
  readonly content: BackupContent;
  readonly inspector: BackupInspector;
  readonly profiles: GuestProfiles;
  readonly stored: StoredEvidenceCache;
  /** The guests that are or were in a job. It is saved across restarts. */
  membership: JobMembership = { covered: [], lost: [] };
  readonly thaws: FailedThaws;
  readonly earlierFindings = new EarlierFindings();
  readonly #options: BackupTrackerOptions;
  readonly #deletedGuests = new DeletedGuests();
  readonly #history = new BackupHistory();
  readonly #restores: FailedRestores;
  readonly #logs: BackupLogReader;
  readonly #jobs: KeyedPoller<readonly ScheduledJob[]>;
  readonly #nodeClocks: KeyedPoller<{ readonly timeZone: string; readonly clockOffsetMs: number }>;
  #observations: readonly JobObservation[] | null = null;
  #summary: BackupSummary = { failed: null, status: null };
  #storagesToList: ReadonlyMap<string, boolean> = new Map();
  #availability: ReadonlyMap<number, BackupAvailability> = new Map();
  #sharedHardware: SharedHardware | null = null;
  #mappedProfilesVersion = 0;
  #jobsJson = '';
  #hasClusterTasks = false;
  /** Whether the jobs and the nodes' histories are being read. */
  #isReadingAll = false;
  #isOutdated = true;
  #readCount = 0;
  #evaluatedNodeReads = 0;
  #lastEvaluation: {
    readonly records: FleetRecords;
    readonly version: number;
    readonly atMs: number;
  } | null = null;
  #inFlight: Promise<void> | null = null;
  #isDisposed = false;

  constructor(options: BackupTrackerOptions) {
    this.#options = options;
    const { get, clock } = options;
    const common = {
      clock,
      changed: (): void => {
        this.#isOutdated = true;
        this.#readCount += 1;
      },
    };
    const evidenceChanged = (): void => {
      common.changed();
      this.inspector.wake();
    };
    const listingsOf = (vmid: number): BackupListing[] => this.content.listingsOf(vmid);
    this.content = new BackupContent(get, clock, evidenceChanged);
    this.stored = new StoredEvidenceCache({ clock, listingsOf, changed: evidenceChanged });
    this.profiles = new GuestProfiles((vmid) => {
      // An evaluation visits every guest, so with hidden backups it waits for the next storage map.
      if (this.#availability.get(vmid)?.state !== 'notVisible') common.changed();
    });
    this.inspector = new BackupInspector({
      ...common,
      internalError: options.internalError,
      profiles: this.profiles,
      copiedVolumesOf: (vmid) =>
        (this.content.servers?.copiesOf(vmid) ?? []).flatMap(
          ({ listing }) =>
            listing.volumes
              .map(({ volid }) => volid)
              .sort()
              .at(-1) ?? [],
        ),
      stored: this.stored,
      get,
      records: options.records,
      listingsOf,
      replacedAtMs: (vmid) => this.#history.replacedAtMs(vmid),
      restoredAtMs: (vmid) => this.#history.restoredAtMs(vmid),
    });
    this.#restores = new FailedRestores({ get, clock, records: options.records, stored: this.stored });
    this.thaws = new FailedThaws(options.tasks);
    this.#logs = new BackupLogReader(get, clock, this.thaws);
    this.#jobs = new KeyedPoller({
      clock,
      read: () => this.#readJobs(),
      intervalMs: () => 2 * minuteMs,
      // Evaluate only if the jobs have changed, because an evaluation visits every guest.
      changed: () => {
        const json = JSON.stringify(this.#jobs.resultOf(clusterKey), (key, value) =>
          key === 'event' ? null : value,
        );
        if (json !== this.#jobsJson) common.changed();
        this.#jobsJson = json;
      },
    });
    options.tasks.onDidReadNode((event) => {
      this.#restores.recordTasks(event.tasks);
      this.#history.addNodeTasks(event);
    });
    this.#nodeClocks = new KeyedPoller({
      ...common,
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

  get summary(): BackupSummary {
    return this.#summary;
  }

  /** Increases whenever anything that the tracker reads from Proxmox or the store may have changed. */
  get version(): number {
    return (
      this.#readCount + this.#options.tasks.nodeReadCount + this.#history.version + this.profiles.version
    );
  }

  /** Whether each guest has a usable backup, by VMID. The same map is returned until a result changes. */
  get availability(): ReadonlyMap<number, BackupAvailability> {
    return this.#availability;
  }

  /** The credential's privileges, or `null` if they are not known. */
  get permissions(): PvePermissions | null {
    return this.#options.permissions();
  }

  get thresholds(): ClusterThresholds {
    return (
      this.#options.thresholds?.() ?? this.#options.records().clusters[0]?.thresholds ?? defaultThresholds
    );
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
    this.#isOutdated = true;
  }

  /** Sets what the backup servers know about this cluster. The next round evaluates it. */
  useServers(servers: ServerBackups | null): void {
    if (servers === this.content.servers) return;
    this.content.servers = servers;
    this.#isOutdated = true;
    this.inspector.wake();
  }

  /** Sets what is stored on what. The next round evaluates it. */
  useStorageMap(map: StorageMap): void {
    this.#isOutdated ||= this.#mappedProfilesVersion !== this.profiles.version;
    this.#mappedProfilesVersion = this.profiles.version;
    if (deepEqual([...map.storedOn], [...(this.#sharedHardware?.map.storedOn ?? [])])) return;
    this.#sharedHardware = new SharedHardware(map);
    this.#isOutdated = true;
  }

  /** Returns the coverage of the current guests, without any I/O. */
  coverage(): BackupCoverage {
    const index = this.#index();
    return this.#coverage(index, unresolvedFailures(index));
  }

  /** Returns a guest's last test restore, without any I/O. */
  lastTestOf(guest: Pick<Guest, 'vmid' | 'kind' | 'name'>): RestoreTest | undefined {
    return this.stored.lastTestOf(guest, this.inspector.evidenceOf(guest));
  }

  /** Judges backups that were just listed, with the same evidence as the cached ones. */
  async judge(guest: Guest, listings: readonly BackupListing[]): Promise<JudgedBackup[]> {
    await waitWithTimeout(
      this.inspector.inspect(guest, [...listings]),
      this.#options.clock,
      firstContentTimeoutMs,
    );
    const index = this.#index();
    return listings.flatMap((listing) =>
      judgeBackups(
        this.content.servers?.correct(listing, guest.vmid) ?? listing,
        this.#evidence(index, listing.storage, guest.vmid),
      ),
    );
  }

  /** Processes `/cluster/tasks`, and resolves when the logs that it requires have been requested. Never rejects. */
  recordTasks(tasks: readonly ClusterTask[]): Promise<void> {
    this.#isOutdated ||= !this.#hasClusterTasks;
    this.#hasClusterTasks = true;
    this.#restores.recordTasks(tasks);
    this.#history.add(tasks);
    return this.#update();
  }

  /** Enables polling of the backup jobs and the nodes' task histories, and runs an update. Never rejects. */
  async readAll(): Promise<void> {
    if (!this.#isReadingAll) {
      this.#isReadingAll = true;
      this.#isOutdated = true;
      await this.#inFlight;
    }
    return this.#update();
  }

  /** Resolves when the summary reflects all recorded tasks. Never rejects. */
  async whenEvaluated(): Promise<void> {
    await this.#inFlight;
    if (this.#lastEvaluation?.version !== this.#tasksVersion) await this.#update();
  }

  /** Marks the jobs, the nodes' task histories and the storage content for reloading. */
  invalidate(): void {
    this.#jobs.invalidate();
    this.#options.tasks.invalidate();
    this.content.invalidate();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.inspector.dispose();
  }

  get #tasksVersion(): number {
    return this.#history.version + this.thaws.version;
  }

  get #onlineNodes(): string[] {
    return this.#options.records().nodes.flatMap(({ name, online }) => (online === true ? [name] : []));
  }

  #update(): Promise<void> {
    this.#inFlight ??= this.#readAndEvaluate()
      .catch(this.#options.internalError)
      .finally(() => {
        this.#inFlight = null;
      });
    return this.#inFlight;
  }

  /** Publishes only after all logs are read, so that a failure that a newer log resolves never appears. */
  async #readAndEvaluate(): Promise<void> {
    const { records, clock, changed, tasks } = this.#options;
    if (this.#isDisposed || records().clusters[0]?.sections.resources.readAtMs == null) return;
    const isReadingAll = this.#isReadingAll;
    const nodes = this.#onlineNodes;
    await Promise.all([
      isReadingAll ? this.stored.poll() : null,
      isReadingAll
        ? tasks.readDue(nodes).then(() => this.#restores.poll(nodes.filter((node) => tasks.canSee(node))))
        : null,
      isReadingAll || this.#history.version > 0 ? this.#readSchedules(nodes) : null,
    ]);
    if (!this.#isDisposed)
      void this.content
        .poll(this.#storagesToList)
        .then(() => this.inspector.poll())
        .catch(this.#options.internalError);
    if (isReadingAll !== this.#isReadingAll || !this.#needsEvaluation()) return;
    this.#isOutdated = false;
    this.#evaluatedNodeReads = tasks.nodeReadCount;
    await this.#logs.readNeeded(() => (this.#isDisposed ? null : this.#index()), nodes);
    if (isReadingAll && this.#summary.status === null && !this.#isDisposed)
      await waitWithTimeout(
        this.content.poll((await this.coverage().evaluateAll()).storagesToList()),
        clock,
        firstContentTimeoutMs,
      );
    if (this.#isDisposed) return;
    this.#lastEvaluation = { records: records(), version: this.#tasksVersion, atMs: clock.monotonicMs() };
    const index = this.#index();
    this.profiles.retain((vmid) => index.guest(vmid) !== undefined);
    const failures = unresolvedFailures(index);
    const failed = withFailedThaws(failures, unresolvedThaws(index, this.thaws));
    const hasTasks = this.#hasClusterTasks || nodes.some((node) => tasks.resultOf(node)?.value != null);
    const coverage = isReadingAll ? await this.#coverage(index, failures).evaluateAll() : null;
    // A task that arrived meanwhile has no log yet. The next update evaluates it.
    if (this.#isDisposed || this.#lastEvaluation.version !== this.#tasksVersion) return;
    this.#storagesToList = coverage?.storagesToList() ?? new Map();
    if (coverage !== null)
      this.membership = observeMembership(
        this.membership,
        coverage.membership(unlistedVmids(records().clusters[0])),
        clock.now(),
      );
    const summary = { failed: hasTasks ? failed : null, status: coverage?.status(this.membership) ?? null };
    const availability = coverage?.availability() ?? this.#availability;
    const isSame =
      availability.size === this.#availability.size &&
      [...availability].every(([vmid, backup]) => deepEqual(backup, this.#availability.get(vmid)));
    if (isSame && deepEqual(summary, this.#summary)) return;
    if (!isSame) this.#availability = availability;
    this.#summary = summary;
    changed();
  }

  async #readSchedules(nodes: readonly string[]): Promise<void> {
    await this.#jobs.readDue([clusterKey]);
    const hasJob = this.#jobs.value(clusterKey)?.some(({ isEnabled }) => isEnabled) === true;
    // Both schedules and the times in a log are local.
    if (hasJob || this.thaws.upids.length > 0) await this.#nodeClocks.readDue(nodes);
  }

  #needsEvaluation(): boolean {
    const last = this.#lastEvaluation;
    if (last === null || this.#isOutdated || last.version !== this.#tasksVersion) return true;
    if (this.#logs.isRunningLogDue || this.#evaluatedNodeReads !== this.#options.tasks.nodeReadCount)
      return true;
    if (this.#logs.isRetrying && this.#options.clock.monotonicMs() - last.atMs >= logRetryCheckMs)
      return true;
    const records = this.#options.records();
    this.#lastEvaluation = { ...last, records };
    return !haveSameInputs(last.records, records);
  }

  async #readJobs(): Promise<readonly ScheduledJob[] | null> {
    const records = await pveApi.backupJobs.readAll(this.#options.get);
    const nowMs = this.#options.clock.now();
    const jobs = records.map((record) => toScheduledJob(record, nowMs));
    this.#observations = observeJobs(this.#observations, jobs, nowMs);
    this.#options.tasks.hasSchedules = jobs.length > 0;
    return jobs;
  }

  /** Returns `false` only if the credential is known to lack a privilege. */
  #mayHavePrivilege(path: string, privilege: string): boolean {
    const { permissions } = this;
    return permissions === null || hasPrivilege(permissions, path, privilege);
  }

  #index(): BackupIndex {
    const records = this.#options.records();
    const { guests, clusters } = records;
    const hasAllGuests = clusters[0]?.missingReadPrivileges?.some(({ part }) => part === 'guests') !== true;
    this.#deletedGuests.observe(records, hasAllGuests, this.#options.clock.now());
    return new BackupIndex({
      history: this.#history,
      jobs: this.#jobs.value(clusterKey),
      guests,
      hasAllGuests,
      createdAtMs: (vmid) =>
        Math.max(this.profiles.get(vmid)?.createdAtMs ?? 0, this.inspector.createdAtMs(vmid)),
      deletedGuests: this.#deletedGuests,
      timeZoneOf: (node) => this.#nodeClocks.value(node)?.timeZone ?? null,
      nowMs: this.#options.clock.now(),
    });
  }

  #coverage(index: BackupIndex, failures: readonly FailedBackup[]): BackupCoverage {
    const nodes = this.#onlineNodes;
    const jobs = this.#jobs.resultOf(clusterKey);
    const states = new Map<string, NodeTaskState>();
    this.content.selectNodes(this.#options.records());
    const [cluster] = this.#options.records().clusters;
    const { servers } = this.content;
    const localStorages = new Set(
      this.#options.records().storages.flatMap(({ name, node }) => (node === null ? [] : name)),
    );
    const isDeleted = (vmid: number): boolean =>
      cluster?.sections.resources.readAtMs != null &&
      index.guest(vmid) === undefined &&
      !unlistedVmids(cluster).has(vmid);
    this.earlierFindings.update(
      (vmid) => isDeleted(vmid) || this.inspector.hasReadContent(vmid),
      (vmid) => isDeleted(vmid) || (this.#sharedHardware !== null && this.profiles.get(vmid) !== undefined),
    );
    return new BackupCoverage({
      servers: servers?.servers ?? [],
      syncedPlacesOf: (vmid) =>
        servers
          ?.copiesOf(vmid)
          .map((synced) => judgeSyncedPlace(synced, this.#evidence(index, synced.listing.storage, vmid))) ??
        [],
      storagePlacesOf: (storage, vmid) =>
        this.content.lastKnownLists(storage, vmid).map(({ listing, staleReason }) =>
          judgePlace(
            {
              storage,
              staleReason,
              node: localStorages.has(storage) || this.content.isListedPerNode(storage) ? listing.node : null,
              ...servers?.placeOf(storage),
            },
            listing,
            this.#evidence(index, storage, vmid),
          ),
        ),
      index,
      failures,
      nodes,
      backupStorages: this.content.storages,
      listStateOf: (storage, vmid) => this.content.listState(storage, vmid, this.permissions),
      disksOf: (vmid) => this.profiles.get(vmid)?.disks ?? [],
      sharedHardware: this.#sharedHardware,
      hasEarlierFinding: (vmid) => this.earlierFindings.has(vmid),
      hiddenStoragesReason: cluster === undefined ? null : explainHiddenData(cluster, 'storages'),
      disabledStorages: cluster?.checks?.disabledStorages ?? [],
      observations: this.#observations ?? [],
      maxAgeHoursOf: (guest) => guestThresholds(this.thresholds, guest).backupAgeHours,
      jobsFailure: jobs?.isFailing ? jobs.error : null,
      listFailure: this.content.failure,
      jobsProblem:
        jobs === undefined
          ? backupMessages.jobsNotLoaded()
          : jobs.error && backupMessages.jobsUnreadable({ reason: jobs.error }),
      isPoolVisible: (pool) => this.#mayHavePrivilege(`/pool/${pool}`, 'Pool.Audit'),
      presenceOf: (storage, vmid, runs) => this.#presence(storage, vmid, runs),
      nodeState: (node) => {
        const state = states.get(node) ?? this.#nodeState(node, nodes.includes(node));
        states.set(node, state);
        return state;
      },
    });
  }

  #evidence(index: BackupIndex, storage: string, vmid: number): BackupEvidence {
    const { kind = 'unknown', name = null } = index.guest(vmid) ?? {};
    return {
      ...this.inspector.evidenceOf({ vmid, kind }),
      isPresumedOwn:
        !this.earlierFindings.concernsContent(vmid) &&
        !this.inspector.awaitsRecheck({ vmid, kind, name }) &&
        this.content.servers?.isContested(storage, vmid) !== true &&
        index.ownBackups(vmid).some((backup) => mayBeSameStorage(backup.storage, storage)),
    };
  }

  #presence(storage: string, vmid: number, runs: readonly BackupRun[]): BackupPresence {
    const { permissions } = this;
    const isHidden = permissions !== null && !canSeeBackups(permissions, storage, vmid);
    if (isHidden && this.content.servers?.covers(storage, vmid) !== true) return 'hidden';
    const endsMs = runs.flatMap(({ node, endMs }) =>
      endMs === null ? [] : endMs - (this.#nodeClocks.value(node)?.clockOffsetMs ?? 0) + clockMarginMs,
    );
    return this.content.checkPresence(
      storage,
      vmid,
      endsMs.length === runs.length ? Math.max(...endsMs) : null,
    );
  }

  #nodeState(node: string, isOnline: boolean): NodeTaskState {
    const unknown = (problem: string): NodeTaskState => ({
      knownUntilMs: null,
      problem,
      timeZoneProblem: null,
    });
    if (!isOnline) return unknown(backupMessages.nodeOffline({ node }));
    if (!this.#options.tasks.canSee(node)) return unknown(backupMessages.tasksHidden({ node }));
    const tasks = this.#options.tasks.resultOf(node);
    if (tasks === undefined) return unknown(backupMessages.tasksNotLoaded({ node }));
    const clock = this.#nodeClocks.resultOf(node);
    return {
      knownUntilMs: tasks.value && tasks.value.readAtMs + (clock?.value?.clockOffsetMs ?? 0),
      problem: tasks.error && backupMessages.tasksUnreadable({ node, reason: tasks.error }),
      timeZoneProblem: clock?.error
        ? backupMessages.timeZoneUnknown({ node, reason: clock.error })
        : backupMessages.jobsNotLoaded(),
    };
  }
}
