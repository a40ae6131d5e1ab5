import type { Clock } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import type { Suppressions } from '../../contract/model/alarms/acknowledgement.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import { emptyRecords } from '../../contract/model/fleet.ts';
import { healthChecksSchema } from '../../contract/model/healthChecks.ts';
import { defaultThresholds } from '../../contract/model/usageLevel.ts';
import { cephIoOf } from '../../ha/ceph/cephIo.ts';
import { AccessSubject } from './access/accessSubject.ts';
import { BackupSubject } from './backups/backupSubject.ts';
import { CephPoller } from './ceph/cephPoller.ts';
import type { BackgroundCheck, CheckInput } from './checks/check.ts';
import { canRunChecks, groupGaps } from './checks/check.ts';
import { LevelTracker } from './checks/levelTracker.ts';
import type { PveClusterReader } from './endpoints/clusterReader.ts';
import type { ClusterThresholds } from './fleetThresholds.ts';
import { GuestConfigCache } from './guestConfigs/guestConfigCache.ts';
import { GuestReadThrottle } from './guestConfigs/guestReadThrottle.ts';
import { FleetIdentities } from './guests/fleetIdentities.ts';
import { GuestSubject } from './guests/guestSubject.ts';
import { LostGuestSubject } from './guests/lostGuestSubject.ts';
import { Inventory } from './inventory/inventory.ts';
import { buildRecords } from './model/buildRecords.ts';
import { noLocalResources, sharedStorages, withLocalResources } from './model/localResourceRecords.ts';
import { onlineNodesOf } from './model/onlineNodes.ts';
import { onlyGuests } from './model/ownGuestRecords.ts';
import type { RecordInputs } from './model/recordInputs.ts';
import { emptyMetadata } from './model/recordInputs.ts';
import { shiftBy, shiftRecords } from './model/shiftTimestamps.ts';
import { NodeSubject } from './nodes/nodeSubject.ts';
import type { OutageLookup } from './nodes/restartCheck.ts';
import { LocalResourceTracker } from './placement/localResourceTracker.ts';
import { CpuMeter } from './polling/cpuMeter.ts';
import { ReplicationSubject } from './replication/replicationSubject.ts';
import type { RoundOutcome } from './rounds/clusterLoop.ts';
import { ClusterRounds, taskListTimeoutMs } from './rounds/clusterRounds.ts';
import type { FreshnessTracker } from './rounds/freshnessTracker.ts';
import type { SavedState } from './savedState.ts';
import { StartabilitySubject } from './startability/startabilitySubject.ts';
import { StorageSubject } from './storage/storageSubject.ts';
import type { Subject, SubjectContext } from './subject.ts';
import { TaskHistory } from './tasks/taskHistory.ts';
import { TaskSubject } from './tasks/taskSubject.ts';
import { toFleetError } from './toFleetError.ts';

/** Maintains the fleet records of one cluster from its polling rounds and background reads. */

/** How long the results of background reads are collected before they are published together. */
const rebuildDelayMs = 250;
/** The same in a large fleet. A round that starts meanwhile publishes them instead. */
const largeFleetRebuildDelayMs = 2_500;

export interface CollectorEvents {
  /** The records changed during a round, or afterward when a late list arrived. */
  readonly changed: () => void;
  /** A bug in the aggregator ended a round. The cluster is then reported as failing. */
  readonly internalError: (error: unknown) => void;
}

const noFindings = healthChecksSchema.parse({});

const noEvents: CollectorEvents = { changed: () => undefined, internalError: () => undefined };

export interface RoundResult {
  readonly outcome: RoundOutcome;
  readonly records: FleetRecords;
}

/** Maintains the records of one cluster from its polling rounds and its background reads. */
export class ClusterCollector {
  readonly reader: PveClusterReader;
  readonly guestConfigs: GuestConfigCache;
  readonly localResources: LocalResourceTracker;
  readonly replication: ReplicationSubject;
  readonly access: AccessSubject;
  readonly tasks: TaskHistory;
  readonly guests: GuestSubject;
  readonly lostGuests: LostGuestSubject;
  readonly backups: BackupSubject;
  readonly ceph: CephPoller;
  readonly freshness: FreshnessTracker;
  readonly #nodes: NodeSubject;
  readonly #storage: StorageSubject;
  readonly startability: StartabilitySubject;
  readonly #subjects: readonly Subject[];
  readonly #checks: readonly BackgroundCheck[];
  readonly #rounds: ClusterRounds;
  readonly #clock: Clock;
  readonly #intervalMs: () => number;
  readonly #events: CollectorEvents;
  readonly #isLargeFleet: () => boolean;
  readonly #meter: CpuMeter;
  readonly #inventory: Inventory;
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
   * @param throttle limits the background reads of individual guests across all clusters.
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
    meter = new CpuMeter(),
  ) {
    this.reader = reader;
    this.#clock = clock;
    this.#intervalMs = intervalMs;
    this.#events = events;
    this.#isLargeFleet = isLargeFleet;
    this.#meter = meter;
    reader.measureParsing = meter.round;
    this.#rounds = new ClusterRounds(reader, clock, intervalMs, {
      records: () => this.#records,
      readMetadata: () => this.access.readDue(),
      isShuttingDown: (node) => this.#nodes.histories.of(node).shutdown.sinceMs !== null,
      askNodes: (status) => this.#nodes.ownReports?.ask(status) ?? null,
      merged: (results, nowMs) => this.#nodes.recordResults(results, nowMs),
      listsChanged: () => meter.round(() => this.#applyLists()),
      lateListApplied: () => {
        this.replication.afterRound(this.#records);
        this.localResources.update(this.#records);
        void this.ceph.poll();
      },
      publish: () => meter.round(events.changed),
      internalError: (error) => this.#recordInternalError(error),
    });
    this.freshness = this.#rounds.freshness;
    this.#rounds.onDidSetClockBack((jumpMs) => {
      this.#records = shiftRecords(this.#records, shiftBy(-jumpMs));
    });
    const context = this.#createContext();
    const { get } = context;
    this.guestConfigs = new GuestConfigCache({
      get,
      getImmediately: (path) => reader.endpoints.getWithoutFailover(path),
      clock,
      random,
      throttle,
      measure: meter.background,
      onDidRead: (guest, config, includesPending) => {
        if (includesPending) this.startability.needs.record(guest, config);
        this.backups.tracker.profiles.record(guest, config);
        this.replication.recordConfig(guest.vmid, config);
        this.guests.addresses.index.record(guest, config);
        identities.record({ cluster: reader.key, vmid: guest.vmid }, config, clock.monotonicMs());
      },
    });
    this.access = new AccessSubject(context);
    this.tasks = new TaskHistory(context, this.access);
    this.replication = new ReplicationSubject(context, this.tasks);
    this.localResources = new LocalResourceTracker(this.guestConfigs, this.replication, {
      onGuestsChanged: () => {
        this.#applyLocalResources();
        events.changed();
      },
      onRecordsChanged: () => this.#scheduleRebuild(),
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
    reader.endpoints.onDidWrite((path) => {
      if (/^\/(?:cluster|nodes\/[^/]+)\/replication\b/.test(path)) this.replication.recordEdit();
      if (path.startsWith('/cluster/backup')) this.backups.tracker.reader.invalidateJobs();
      if (/\/storage\/[^/]+\/content\//.test(path)) this.backups.tracker.surveyor?.invalidate();
      const vmid = this.guestConfigs.recordWrite(path);
      // Proxmox logs no change of a container. This read also updates the profile that a recovery uses.
      if (vmid !== null) this.startability.needs.invalidate([vmid]);
      // Adding a disk need not start a task, and the configuration cannot be read once its node has failed.
      if (vmid !== null && this.replication.replicas?.has(vmid)) this.localResources.invalidateGuests([vmid]);
    });
    this.#inventory = new Inventory({
      ...context,
      accessChanged: () => void this.access.readPrivilegesNow().then(context.changed),
    });
    this.backups = new BackupSubject(context, this.tasks, this.access, throttle);
    this.#storage = new StorageSubject(context);
    this.startability = new StartabilitySubject(context, this.tasks, this.access, this.guestConfigs);
    this.guests = new GuestSubject(context, this.tasks, this.guestConfigs, identities);
    this.lostGuests = new LostGuestSubject(context);
    this.#nodes = new NodeSubject(context, this.tasks);
    // The inventory comes first, because it needs the lists as Proxmox returned them.
    this.#subjects = [
      this.#inventory,
      new TaskSubject(context, this.tasks),
      this.replication,
      this.localResources,
      this.backups,
      this.#storage,
      this.startability,
      this.guests,
      this.lostGuests,
      this.#nodes,
      this.access,
      this.ceph,
      this.#levels,
    ];
    this.#checks = this.#subjects.flatMap(({ checks = [] }) => checks);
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
    const { acknowledgements, silences, intentionallyOff, dismissals } = this.#records.clusters[0] ?? {};
    if (
      !deepEqual(
        { acknowledgements, silences, intentionallyOff, ...(dismissals && { dismissals }) },
        suppressions,
      )
    )
      this.#updateCluster({ ...(dismissals && { dismissals: undefined }), ...suppressions });
    if (this.#records.guests.length > 0 && !deepEqual(intentionallyOff, suppressions.intentionallyOff))
      this.#rebuildNow();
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
    this.#nodes.restarts.wasOutageRecorded = lookup;
  }

  /** Sets the alarm thresholds. They persist across rounds. */
  setThresholds(next: ClusterThresholds): void {
    if (deepEqual(this.#thresholds, next)) return;
    if (!deepEqual(this.#thresholds.layers, next.layers)) {
      this.#storage.invalidate();
      this.backups.invalidate();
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
      this.#meter.round(() => {
        for (const subject of this.#subjects) subject.afterRound?.(this.#records);
      });
      this.#meter.background(() => this.#readInBackground());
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
    this.#readInBackground();
    this.replication.setEnabled(isEnabled);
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
    const readGuests = async (): Promise<void> => {
      await this.localResources.ensure(needed, timeoutMs);
      if (this.#isReadable) await this.startability.ensure([...needed], true);
    };
    this.#waitingPredictions += 1;
    await Promise.all([
      waitWithTimeout(readGuests(), this.#clock, timeoutMs),
      waitWithTimeout(readCeph(), this.#clock, timeoutMs),
      this.#isReadable
        ? waitWithTimeout(this.#storage.disks.readZfsCache(this.#records), this.#clock, timeoutMs)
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
    if (this.#isReadable && (await this.#rounds.waitForFirstLists(timeoutMs))) this.#readInBackground();
    const guests = includesGuests ? this.#records.guests : [];
    const vmids = guests.map(({ vmid }) => vmid);
    const load = async (): Promise<void> => {
      await Promise.all([
        this.access.readDue(),
        this.lostGuests.readDue(),
        this.localResources.ensure(vmids, timeoutMs),
        // If Ceph puts guests at risk, they are tracked from now on and must be loaded too.
        this.ceph.poll().then(() => this.localResources.ensure(vmids, timeoutMs)),
        this.guests.missedStarts.ensure(guests, timeoutMs),
        this.reader.read('tasks').then((result) => this.tasks.recordPoll(result)),
      ]);
      if (this.#isReadable) await this.startability.ensure(vmids);
      // Tasks that arrive during an evaluation would otherwise wait for the next round.
      await this.backups.tracker.whenEvaluated();
      await this.reader.endpoints.backgroundReads.whenIdle(this.#clock);
    };
    await waitWithTimeout(load(), this.#clock, timeoutMs);
    if (!this.#isDisposed) this.#rebuildNow();
  }

  /** Returns the state of all subjects for saving. */
  saveState(): SavedState {
    return Object.assign({}, ...this.#subjects.map((subject) => subject.save?.()));
  }

  /** Restores a saved state. Call it before the first round. */
  restoreState(state: SavedState, savedAtMs: number): void {
    for (const subject of this.#subjects) subject.restore?.(state, savedAtMs);
  }

  /** Reads privileges, certificates and test copies now, and HA with the next round, because the user may have just changed them. */
  async readMetadataNow(): Promise<void> {
    this.#rounds.invalidateHa();
    await Promise.all([this.access.readNow(), this.backups.testCopies.readNow()]);
  }

  /** Reads replication, disks and backups again with the next round, because the user may have just repaired them. */
  invalidateStorageHealth(): void {
    this.guestConfigs.refreshCount += 1;
    for (const subject of this.#subjects) subject.invalidate?.();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#rebuildTimer?.dispose();
    this.guestConfigs.dispose();
    for (const subject of this.#subjects) subject.dispose?.();
    this.reader.endpoints.dispose();
  }

  #createContext(): SubjectContext {
    const { reader } = this;
    const getImmediately: SubjectContext['get'] = (path, timeoutMs) =>
      reader.endpoints.getWithoutFailover(path, timeoutMs);
    const inBackground: SubjectContext['inBackground'] = (read) =>
      this.#isLargeFleet() && this.#waitingPredictions === 0
        ? reader.endpoints.backgroundReads.track(reader.queue.runInBackground(() => read(getImmediately)))
        : read(getImmediately);
    return {
      reader,
      rounds: this.#rounds,
      clock: this.#clock,
      inBackground,
      measure: this.#meter.background,
      get: (path, timeoutMs) => inBackground((get) => get(path, timeoutMs)),
      records: () => this.#records,
      thresholds: () => this.#thresholds,
      changed: () => this.#scheduleRebuild(),
      publishNow: () => {
        this.#records = this.#build();
        this.#events.changed();
      },
      internalError: this.#events.internalError,
    };
  }

  get #isReadable(): boolean {
    return this.freshness.error === null && !this.#isDisposed;
  }

  #readInBackground(): void {
    if (this.#isReadable) void this.backups.testCopies.readDue();
    if (!this.#areBackgroundReadsEnabled || !this.#isReadable) return;
    for (const subject of this.#subjects) subject.readInBackground?.(this.#records);
    if (!canRunChecks(this.#records)) return;
    const input = this.#checkInput(this.#records);
    Promise.all(this.#checks.map(async (check) => check.update?.(input))).catch(this.#events.internalError);
  }

  #checkInput(records: FleetRecords): CheckInput {
    return {
      records,
      guestRows: this.#rounds.parts.guests ?? [],
      thresholds: this.#thresholds,
      onlineNodes: [...onlineNodesOf(records)].sort(),
      mayHave: (path, privilege) => this.access.mayHave(path, privilege),
    };
  }

  /** Publishes the results of background reads without waiting for the next round. */
  #scheduleRebuild(): void {
    if (this.#isDisposed) return;
    const publish = (): void => {
      this.#rebuildNow();
      this.#events.changed();
    };
    this.#rebuildTimer ??= this.#clock.setTimeout(
      () => this.#meter.background(publish),
      this.#isLargeFleet() ? largeFleetRebuildDelayMs : rebuildDelayMs,
    );
  }

  #cancelRebuild(): void {
    this.#rebuildTimer?.dispose();
    this.#rebuildTimer = null;
  }

  #rebuildNow(): void {
    this.#cancelRebuild();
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
    if (this.#isLargeFleet()) this.#cancelRebuild();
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
    const parts = this.#subjects.reduce(
      (current, subject) => subject.applyToLists?.(current) ?? current,
      lists,
    );
    const common: RecordInputs = {
      key: this.reader.key,
      onlyMyGuests,
      nowMs: this.#clock.now(),
      pveVersion: this.#rounds.pveVersion,
      views: [
        ...endpoints.views.filter(({ node }) => !conflictingViews.some((view) => view.node === node)),
        ...conflictingViews,
      ],
      endpoints: endpoints.describe(),
      freshness: this.freshness.toRecord(this.#intervalMs()),
      duplicateOf: this.#duplicateOf,
      localResources: noLocalResources,
      metadata: emptyMetadata,
    };
    const records = buildRecords(parts, this.#subjects.reduce(addInputs, common), this.#records);
    const input = this.#checkInput(records);
    const checks = { ...noFindings };
    for (const subject of this.#subjects) Object.assign(checks, subject.evaluate?.(input));
    checks.notChecked = this.#checks.flatMap((check) => groupGaps(check.gaps(input)));
    const clusters = records.clusters.map((cluster) => ({ ...cluster, checks }));
    return this.#levels.apply({ ...records, clusters }, this.#thresholds, this.#clock.now());
  }
}

function addInputs(inputs: RecordInputs, subject: Subject): RecordInputs {
  const added = subject.inputs?.();
  return { ...inputs, ...added, metadata: { ...inputs.metadata, ...added?.metadata } };
}
