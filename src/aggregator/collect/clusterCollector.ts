import type { Clock } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import type { Suppressions } from '../../contract/model/alarms/acknowledgement.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import { emptyRecords, type FleetRecords } from '../../contract/model/fleet.ts';
import { unlistedVmids } from '../../contract/model/unlistedObjects.ts';
import { defaultThresholds } from '../../contract/model/usageLevel.ts';
import { cephIoOf } from '../../ha/ceph/cephIo.ts';
import { hasPrivilege } from '../../pve/permissions.ts';
import { toClusterTasks } from '../store/records/taskEvents.ts';
import type { SavedFindings } from './backups/earlierFindings.ts';
import type { JobObservation } from './backups/jobChanges.ts';
import type { JobMembership } from './backups/jobMembership.ts';
import { CephPoller } from './ceph/cephPoller.ts';
import type { CheckInput } from './checks/check.ts';
import { ClusterChecks } from './clusterChecks.ts';
import { ClusterMetadata } from './clusterMetadata.ts';
import type { PveClusterReader } from './endpoints/clusterReader.ts';
import type { ClusterThresholds } from './fleetThresholds.ts';
import { hiddenRetentionMs, nodeThresholds } from './fleetThresholds.ts';
import { GuestConfigCache } from './guestConfigs/guestConfigCache.ts';
import { GuestReadThrottle } from './guestConfigs/guestReadThrottle.ts';
import { FleetIdentities } from './guests/fleetIdentities.ts';
import { MissedStartDetector } from './guests/missedStartDetector.ts';
import { StopCauses } from './guests/stopCauses.ts';
import type { UnexpectedStopDetector } from './guests/unexpectedStopDetector.ts';
import { Inventory, type SavedInventory } from './inventory/inventory.ts';
import { LevelTracker } from './levelTracker.ts';
import { BackupProcesses } from './model/backupProcesses.ts';
import { buildRecords } from './model/buildRecords.ts';
import { ConfirmedStatuses } from './model/confirmedStatuses.ts';
import { sharedStorages, withLocalResources } from './model/localResourceRecords.ts';
import { onlineNodesOf } from './model/onlineNodes.ts';
import { onlyGuests } from './model/ownGuestRecords.ts';
import { shiftBy, shiftRecords } from './model/shiftTimestamps.ts';
import { readClockOffset } from './nodes/clockCheck.ts';
import type { OutageLookup } from './nodes/restartCheck.ts';
import { LocalResourceTracker } from './placement/localResourceTracker.ts';
import type { LastSync } from './replication/replicationPoller.ts';
import type { RoundOutcome } from './rounds/clusterLoop.ts';
import { ClusterRounds, taskListTimeoutMs } from './rounds/clusterRounds.ts';
import type { FreshnessTracker } from './rounds/freshnessTracker.ts';
import type { SavedHealth } from './savedHealth.ts';
import { DiskHealthTracker } from './storage/diskHealthTracker.ts';
import { toFleetError } from './toFleetError.ts';

/** Maintains the fleet records of one cluster from its polling rounds and background reads. */

/** How long the results of background reads are collected before they are published together. */
const rebuildDelayMs = 250;

/** The call that reboots or shuts down a node. */
const nodePowerPath = /^\/nodes\/([^/]+)\/status$/;

export interface CollectorEvents {
  /** The records changed during a round, or afterward when a late list arrived. */
  readonly changed: () => void;
  /** A bug in the aggregator ended a round. The cluster is then reported as failing. */
  readonly internalError: (error: unknown) => void;
}

const noEvents: CollectorEvents = { changed: () => undefined, internalError: () => undefined };

/** Serializable guest state that the aggregator has observed and cannot fetch from Proxmox again. */
export interface SavedGuestState extends ReturnType<UnexpectedStopDetector['save']> {
  readonly missedStarts: readonly number[];
  /** Versions before 0.5.0 did not save it. */
  readonly inventory?: SavedInventory | undefined;
  readonly health?: SavedHealth | undefined;
  readonly lastSyncs: readonly LastSync[];
  /** `null` if the backup jobs have never been read. */
  readonly backupJobs: readonly JobObservation[] | null;
  /** Versions before 0.6.0 did not save it. */
  readonly jobMembership?: JobMembership | undefined;
  readonly backupFindings?: SavedFindings | undefined;
  readonly failedThawTasks?: readonly string[] | undefined;
}

export interface RoundResult {
  readonly outcome: RoundOutcome;
  readonly records: FleetRecords;
}

/** Maintains the records of one cluster from its polling rounds and its background reads. */
export class ClusterCollector {
  readonly reader: PveClusterReader;
  readonly guestConfigs: GuestConfigCache;
  readonly localResources: LocalResourceTracker;
  readonly metadata: ClusterMetadata;
  readonly disks: DiskHealthTracker;
  readonly ceph: CephPoller;
  readonly freshness: FreshnessTracker;
  readonly #missedStarts: MissedStartDetector;
  readonly #stopCauses: StopCauses;
  readonly #rounds: ClusterRounds;
  readonly #clock: Clock;
  readonly #intervalMs: () => number;
  readonly #events: CollectorEvents;
  readonly checks: ClusterChecks;
  readonly #inventory: Inventory;
  readonly #backupProcesses = new BackupProcesses();
  readonly #confirmedStatuses = new ConfirmedStatuses();
  readonly #levels = new LevelTracker();
  #thresholds: ClusterThresholds = defaultThresholds;
  #records: FleetRecords;
  #areBackgroundReadsEnabled = false;
  /** The pending rebuild after background reads. */
  #rebuildTimer: Disposable | null = null;
  /** The number of predictions in progress. While there are any, background reads bypass the queue. */
  #waitingPredictions = 0;
  #isDisposed = false;
  #duplicateOf: string | null = null;

  /**
   * @param throttle limits guest configuration reads across all clusters.
   * @param isLargeFleet whether background reads must share the connection of the rounds.
   */
  constructor(
    reader: PveClusterReader,
    clock: Clock,
    intervalMs: () => number,
    events: CollectorEvents = noEvents,
    random: () => number = Math.random,
    throttle = new GuestReadThrottle(),
    isLargeFleet: () => boolean = () => false,
    identities = new FleetIdentities(),
  ) {
    this.reader = reader;
    this.#clock = clock;
    this.#intervalMs = intervalMs;
    this.#events = events;
    this.#rounds = new ClusterRounds(reader, clock, intervalMs, {
      records: () => this.#records,
      readMetadata: () => this.metadata.readDue(),
      onClockSetBack: (jumpMs) => {
        this.#records = shiftRecords(this.#records, shiftBy(-jumpMs));
        this.metadata.stops.shift(-jumpMs);
      },
      listsChanged: () => this.#applyLists(),
      lateListApplied: () => {
        this.localResources.update(this.#records);
        void this.ceph.poll();
      },
      publish: () => events.changed(),
      internalError: (error) => this.#recordInternalError(error),
    });
    this.freshness = this.#rounds.freshness;
    const getImmediately = (path: string, timeoutMs?: number): Promise<unknown> =>
      reader.endpoints.getWithoutFailover(path, timeoutMs);
    const inBackground = <T>(read: () => Promise<T>): Promise<T> =>
      isLargeFleet() && this.#waitingPredictions === 0
        ? reader.endpoints.backgroundReads.track(reader.queue.runInBackground(read))
        : read();
    const get: typeof getImmediately = (path, timeoutMs) =>
      inBackground(() => getImmediately(path, timeoutMs));
    this.checks = new ClusterChecks(
      { get, clock, changed: () => this.#scheduleRebuild() },
      reader.users,
      (node) => inBackground(() => readClockOffset(getImmediately, clock, node)),
      identities,
    );
    this.#inventory = new Inventory({
      get,
      clock,
      changed: () => this.#scheduleRebuild(),
      accessChanged: () => void this.metadata.readPrivilegesNow().then(() => this.#scheduleRebuild()),
    });
    this.guestConfigs = new GuestConfigCache({
      get,
      getImmediately,
      clock,
      random,
      throttle,
      onDidRead: (guest, config) => {
        this.metadata.backups.profiles.record(guest, config);
        identities.record({ cluster: reader.key, vmid: guest.vmid }, config, clock.monotonicMs());
      },
    });
    this.localResources = new LocalResourceTracker(this.guestConfigs, {
      onGuestsChanged: () => {
        this.#applyLocalResources();
        events.changed();
      },
      onRecordsChanged: () => this.#scheduleRebuild(),
    });
    this.disks = new DiskHealthTracker({
      get,
      clock,
      smartIntervalHours: (node) => nodeThresholds(this.#thresholds, node).smartIntervalHours,
      changed: () => this.#scheduleRebuild(),
    });
    this.ceph = new CephPoller({
      get,
      clock,
      // A node's OSDs stop before it leaves the cluster, so only its `stopall` task shows that this is planned.
      willDegrade: async () => {
        await waitWithTimeout(reader.read('tasks'), clock, taskListTimeoutMs);
        if (!this.#isDisposed) this.#rebuildNow();
      },
      changed: () => {
        this.#updateCluster({ ceph: this.ceph.record });
        this.localResources.update(this.#records);
        events.changed();
      },
    });
    this.#missedStarts = new MissedStartDetector(this.guestConfigs);
    this.#stopCauses = new StopCauses(this.guestConfigs);
    reader.onDidRead(({ list, result }) => {
      if (list !== 'tasks') return;
      if (result.state === 'read') this.#stopCauses.recordTasks(toClusterTasks(result.rows));
      this.metadata.recordTaskListError(result.state === 'failed' ? result.error : null, clock.now());
      if (result.state === 'failed') this.checks.locks.recordTasks(result.error.message);
      if (result.state !== 'read') return;
      const tasks = toClusterTasks(result.rows);
      this.#rounds.shutdowns.recordTasks(tasks, clock.now());
      this.checks.locks.recordTasks(tasks);
      this.checks.crashes.recordTasks(tasks);
    });
    reader.endpoints.onDidConfirmStatus(({ vmid, status }) => {
      if (this.#confirmedStatuses.record(this.#rounds.parts, vmid, status, clock.now()))
        this.#scheduleRebuild();
    });
    reader.endpoints.onDidWrite((path) => {
      this.guestConfigs.recordWrite(path);
      const node = nodePowerPath.exec(path)?.[1];
      if (node === undefined) return;
      this.#rounds.shutdowns.recordRequest(decodeURIComponent(node), clock.now());
      // This node may be the only endpoint, and may go down before the next round.
      this.#records = this.#build();
      events.changed();
    });
    this.metadata = new ClusterMetadata({
      get,
      clock,
      thresholds: () => this.#thresholds,
      records: () => this.#records,
      changed: () => this.#scheduleRebuild(),
      internalError: (error) => events.internalError(error),
      localNode: () => this.#records.nodes.find(({ local }) => local === true)?.name ?? null,
    });
    this.#records = emptyRecords();
    this.#records = this.#build();
  }

  get records(): FleetRecords {
    return this.#records;
  }

  /** Marks this cluster as a duplicate of another configured cluster, or clears the mark with `null`. */
  setDuplicateOf(key: string | null): void {
    if (this.#duplicateOf === key) return;
    this.#duplicateOf = key;
    this.#updateCluster({ duplicateOf: key });
  }

  /** Sets the acknowledgements, the silences, and the nodes that are intentionally off. They persist across rounds. */
  setSuppressions(suppressions: Suppressions): void {
    const { acknowledgements, silences, intentionallyOff } = this.#records.clusters[0] ?? {};
    if (!deepEqual({ acknowledgements, silences, intentionallyOff }, suppressions))
      this.#updateCluster(suppressions);
  }

  /** Sets the storages that will be full soon. They persist across rounds. Returns whether they have changed. */
  setFillingStorages(fillingStorages: string[]): boolean {
    if (deepEqual(this.#records.clusters[0]?.fillingStorages, fillingStorages)) return false;
    this.#updateCluster({ fillingStorages, isForecastPending: false });
    return true;
  }

  /** Sets the state of the rolling update. It persists across rounds. Returns whether it has changed. */
  setRollingUpdate(run: Pick<Cluster, 'blockedRollingUpdate' | 'updatingNode' | 'rollingUpdate'>): boolean {
    const { blockedRollingUpdate, updatingNode, rollingUpdate } = this.#records.clusters[0] ?? {};
    if (deepEqual({ blockedRollingUpdate, updatingNode, rollingUpdate }, run)) return false;
    this.#updateCluster(run);
    return true;
  }

  /** Sets where to look up whether a restart was already reported as an outage. */
  setOutageLookup(lookup: OutageLookup): void {
    this.checks.restarts.wasOutageRecorded = lookup;
  }

  /** Sets the alarm thresholds. They persist across rounds. */
  setThresholds(next: ClusterThresholds): void {
    if (deepEqual(this.#thresholds, next)) return;
    if (!deepEqual(this.#thresholds.layers, next.layers)) {
      this.disks.invalidate();
      this.metadata.backups.invalidate();
    }
    this.#thresholds = next;
    const { layers: _, ...thresholds } = next;
    this.#updateCluster({ thresholds });
    if (this.#records.nodes.length > 0) this.#rebuildNow();
  }

  /**
   * Runs one polling round. Never rejects. Quorum is published as soon as it is known. A late list does not delay this round or
   * the next one, and is applied when it arrives.
   */
  async round(): Promise<RoundResult> {
    try {
      const outcome = await this.#rounds.run();
      this.localResources.update(this.#records);
      this.#stopCauses.update(this.#records);
      this.#missedStarts.update(this.#records);
      void this.ceph.poll();
      this.#readStorageHealth();
      return { outcome, records: this.#records };
    } catch (error) {
      this.#recordInternalError(error);
      return { outcome: 'failed', records: this.#records };
    }
  }

  /**
   * See {@link ClusterRounds.hasStatusChanged}. Resolves to `true` on an internal error, so that a round runs and
   * reports it.
   */
  hasStatusChanged(): Promise<boolean> {
    return this.#rounds.hasStatusChanged().catch(() => true);
  }

  /** Resolves when all requests of the rounds so far have completed, including late ones, or after a timeout. */
  waitUntilSettled(): Promise<void> {
    return this.#rounds.settled();
  }

  /** Starts or stops reading guest configurations, replication, disks and backups in the background. */
  setBackgroundReadsEnabled(isEnabled: boolean): void {
    this.#areBackgroundReadsEnabled = isEnabled;
    this.#readStorageHealth();
    this.localResources.setEnabled(isEnabled);
    this.guestConfigs.setEnabled(isEnabled);
  }

  /**
   * Reads the local resources of these guests and the state of Ceph if they are missing or stale, and adds them to the
   * records.
   *
   * @param failedNodes the nodes assumed to fail. If Ceph depends on them, all running guests are read, because
   * their I/O may block.
   */
  async ensureLocalResources(
    vmids: Iterable<number>,
    timeoutMs: number,
    failedNodes: readonly string[] = [],
  ): Promise<void> {
    const needed = new Set(vmids);
    // The caller may have selected its guests before their list arrived.
    if (this.#isReadable && (await this.#rounds.waitForFirstLists(timeoutMs)))
      for (const { vmid, node } of this.#records.guests)
        if (failedNodes.includes(node ?? '')) needed.add(vmid);
    const readCeph = async (): Promise<void> => {
      await this.ceph.pollForPrediction();
      const { record } = this.ceph;
      const offline = this.#records.nodes.filter(({ online }) => online === false).map(({ name }) => name);
      if (record === null || !cephIoOf(record).dependsOnNodes([...failedNodes, ...offline])) return;
      this.localResources.trackRunningGuests(this.#records);
      const vmidsToLoad = this.#records.guests
        .filter(({ localResources }) => localResources === null)
        .map(({ vmid }) => vmid);
      await this.localResources.ensure(vmidsToLoad, timeoutMs);
    };
    this.#waitingPredictions += 1;
    await Promise.all([
      this.localResources.ensure(needed, timeoutMs),
      waitWithTimeout(readCeph(), this.#clock, timeoutMs),
      this.#isReadable
        ? waitWithTimeout(this.disks.readZfsCache(this.#records), this.#clock, timeoutMs)
        : null,
    ]).finally(() => {
      this.#waitingPredictions -= 1;
    });
    if (this.#rebuildTimer === null) this.#applyLocalResources();
    else this.#rebuildNow();
  }

  /**
   * Waits for the background reads that the last round has started, and adds their results to the records.
   *
   * @param includesGuests whether to also read the guest configurations that alarms depend on, without throttling.
   */
  async loadBackgroundData(includesGuests: boolean, timeoutMs: number): Promise<void> {
    if (this.#isReadable && (await this.#rounds.waitForFirstLists(timeoutMs))) this.#readStorageHealth();
    const guests = includesGuests ? this.#records.guests : [];
    const vmids = guests.map(({ vmid }) => vmid);
    const load = async (): Promise<void> => {
      await Promise.all([
        this.metadata.readDue(),
        this.localResources.ensure(vmids, timeoutMs),
        // If Ceph puts guests at risk, they are tracked from now on and must be loaded too.
        this.ceph.poll().then(() => this.localResources.ensure(vmids, timeoutMs)),
        this.#missedStarts.ensure(guests, timeoutMs),
        this.reader.read('tasks').then((result) => {
          if (result.state === 'read')
            this.metadata.recordTasks(toClusterTasks(result.rows), this.#clock.now());
        }),
      ]);
      // Tasks that arrive during an evaluation would otherwise wait for the next round.
      await this.metadata.backups.whenEvaluated();
      await this.reader.endpoints.backgroundReads.whenIdle(this.#clock);
    };
    await waitWithTimeout(load(), this.#clock, timeoutMs);
    if (!this.#isDisposed) this.#rebuildNow();
  }

  /** Returns the state of the guests for saving. */
  saveGuestState(): SavedGuestState {
    const { qdevice, qdeviceVersion: version } = this.#rounds.parts;
    return {
      health: {
        checks: this.checks.save(),
        levels: this.#levels.reached,
        zfsPools: this.disks.pools.saved,
        flaggedDisks: Object.fromEntries(this.disks.flaggedDisks),
        quorumDevice: qdevice?.present ? { algorithm: qdevice.algorithm, host: qdevice.host, version } : null,
      },
      inventory: this.#inventory.save(),
      ...this.metadata.stops.save(),
      missedStarts: this.#missedStarts.list,
      lastSyncs: this.localResources.replication.lastSyncs,
      backupJobs: this.metadata.backups.observations,
      jobMembership: this.metadata.backups.membership,
      backupFindings: this.metadata.backups.earlierFindings.save(
        this.metadata.backups.availability,
        this.metadata.backups.inspector.vmidsWithFinding,
      ),
      failedThawTasks: this.metadata.backups.failedThawTasks,
    };
  }

  /** Restores a saved state. Call it before the first round. */
  restoreGuestState(state: SavedGuestState, savedAtMs: number): void {
    this.#inventory.restore(state.inventory ?? inferInventory(state));
    this.metadata.stops.restore(state, savedAtMs);
    this.#missedStarts.restore(state.missedStarts);
    this.localResources.replication.restore(state.lastSyncs);
    if (state.backupJobs !== null) this.metadata.backups.restore(state.backupJobs);
    if (state.jobMembership !== undefined) this.metadata.backups.membership = state.jobMembership;
    this.metadata.backups.failedThawTasks = state.failedThawTasks ?? [];
    if (state.backupFindings !== undefined)
      this.metadata.backups.earlierFindings.restore(state.backupFindings);
    if (state.health === undefined) return;
    const { checks, levels, flaggedDisks, quorumDevice } = state.health;
    this.checks.restore(checks);
    this.#levels.reached = levels;
    this.disks.pools.saved = state.health.zfsPools ?? {};
    this.disks.flaggedDisks = new Map(Object.entries(flaggedDisks));
    if (quorumDevice !== null) this.#rounds.restoreQuorumDevice(quorumDevice);
  }

  /** Reads replication, disks and backups again with the next round, because the user may have just repaired them. */
  invalidateStorageHealth(): void {
    this.ceph.invalidate();
    this.disks.invalidate();
    this.metadata.backups.invalidate();
    this.localResources.replication.refresh();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#rebuildTimer?.dispose();
    this.ceph.dispose();
    this.guestConfigs.dispose();
    this.localResources.dispose();
    this.metadata.backups.dispose();
    this.reader.endpoints.dispose();
  }

  get #isReadable(): boolean {
    return this.freshness.error === null && !this.#isDisposed;
  }

  #readStorageHealth(): void {
    if (this.#isReadable) void this.metadata.testCopies.readDue();
    if (!this.#areBackgroundReadsEnabled || !this.#isReadable) return;
    void this.disks.readDue(this.#records);
    if (!this.reader.onlyMyGuests) void this.metadata.backups.readAll();
    this.checks.update(this.#checkInput(this.#records)).catch(this.#events.internalError);
  }

  #checkInput(records: FleetRecords): CheckInput {
    const { permissions } = this.metadata.backups;
    return {
      records,
      guestRows: this.#rounds.parts.guests ?? [],
      thresholds: this.#thresholds,
      onlineNodes: [...onlineNodesOf(records)].sort(),
      mayHave: (path, privilege) => permissions === null || hasPrivilege(permissions, path, privilege),
    };
  }

  /** Publishes the results of background reads without waiting for the next round. */
  #scheduleRebuild(): void {
    if (this.#isDisposed) return;
    this.#rebuildTimer ??= this.#clock.setTimeout(() => {
      this.#rebuildNow();
      this.#events.changed();
    }, rebuildDelayMs);
  }

  #rebuildNow(): void {
    this.#rebuildTimer?.dispose();
    this.#rebuildTimer = null;
    try {
      this.#records = this.#build();
      // Start tracking the guests on any node with an unhealthy pool.
      this.localResources.update(this.#records);
    } catch (error) {
      this.#recordInternalError(error);
    }
  }

  #updateCluster(change: Partial<Cluster>): void {
    const clusters = this.#records.clusters.map((cluster) => ({ ...cluster, ...change }));
    this.#records = { ...this.#records, clusters };
  }

  /** Updates only the guests instead of rebuilding all records, because a request may be waiting. */
  #applyLocalResources(): void {
    try {
      const { progress } = this.localResources;
      if (!deepEqual(this.#records.clusters[0]?.configProgress, progress)) this.#scheduleRebuild();
      const { guests } = this.#records;
      this.#records = {
        ...this.#records,
        guests: withLocalResources(
          guests,
          this.localResources.known,
          sharedStorages(this.#rounds.parts.storages),
        ),
      };
    } catch (error) {
      this.#recordInternalError(error);
    }
  }

  #recordInternalError(error: unknown): void {
    const nowMs = this.#clock.now();
    this.freshness.recordError(toFleetError(error, nowMs, null), nowMs);
    this.freshness.countFailure();
    this.#updateCluster({ freshness: this.freshness.toRecord(this.#intervalMs()) });
    this.#events.internalError(error);
  }

  #applyLists(): void {
    this.#records = this.#build();
    void this.#inventory.checkDue(this.#records);
    // Restore the stored values before publishing. Otherwise, all guests would be published twice.
    if (this.localResources.hasValuesToRestore && this.#records.resources.length > 0) {
      this.localResources.update(this.#records);
      this.#records = this.#build();
    }
    this.ceph.observe(this.#records, this.reader.endpoints.source);
    if (this.#records.clusters[0]?.ceph !== this.ceph.record) this.#updateCluster({ ceph: this.ceph.record });
  }

  #build(): FleetRecords {
    const { endpoints, onlyMyGuests } = this.reader;
    const lists = onlyMyGuests ? onlyGuests(this.#rounds.parts) : this.#rounds.parts;
    const conflictingViews = this.#rounds.conflictingViews;
    this.#inventory.observe(lists, hiddenRetentionMs(this.#thresholds));
    const parts = this.#backupProcesses.apply(this.checks.storageStatuses.apply(lists), this.#records.guests);
    const records = buildRecords(
      this.#confirmedStatuses.apply(parts, this.#clock.now()),
      {
        key: this.reader.key,
        onlyMyGuests,
        nowMs: this.#clock.now(),
        pveVersion: this.#rounds.pveVersion,
        views: [
          ...endpoints.views.filter(({ node }) => !conflictingViews.some((view) => view.node === node)),
          ...conflictingViews,
        ],
        shutdownSinceMs: (node) => this.#rounds.shutdowns.sinceMs(node),
        statistics: (node) => this.#rounds.statistics.of(node),
        endpoints: endpoints.describe(),
        freshness: this.freshness.toRecord(this.#intervalMs()),
        duplicateOf: this.#duplicateOf,
        inventory: this.#inventory,
        ceph: this.ceph.record,
        localResources: this.localResources.known,
        disks: this.disks.disksByNode,
        guestBackups: this.metadata.backups.availability,
        copiesInUse: this.metadata.testCopies.inUse,
        metadata: {
          ...this.metadata.known,
          ...this.#stopCauses.describe(this.metadata.stops.list),
          missedStarts: this.#missedStarts.list,
        },
      },
      this.#records,
    );
    // Without the tasks of other users, a crash cannot be distinguished from a shutdown.
    if (!onlyMyGuests)
      this.metadata.stops.observe(
        records.guests,
        this.#clock.now(),
        this.#rounds.parts.sections.resources.readAtMs,
        records.nodes,
        unlistedVmids(records.clusters[0]),
      );
    const checks = this.checks.results(this.#checkInput(records));
    const clusters = records.clusters.map((cluster) => ({ ...cluster, checks }));
    return this.#levels.apply({ ...records, clusters }, this.#thresholds, this.#clock.now());
  }
}

/** Returns the guests that a state without an inventory mentions. */
function inferInventory({ running, stops, missedStarts, health }: SavedGuestState): SavedInventory {
  const withProblems = [...stops, ...(health?.checks.fullFilesystems ?? [])].map(({ vmid }) => vmid);
  return {
    guests: { listed: [...running, ...missedStarts, ...withProblems], unlisted: [] },
    storages: { listed: [], unlisted: [] },
  };
}
