import type { Clock } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import type { Suppressions } from '../../contract/model/acknowledgement.ts';
import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import { fleetError } from '../../contract/model/createFleetError.ts';
import { emptyRecords, type FleetRecords } from '../../contract/model/fleet.ts';
import type { Thresholds } from '../../contract/model/thresholds.ts';
import { cephIoOf } from '../../ha/ceph/cephIo.ts';
import { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import { GuestReadThrottle } from '../guestConfigs/guestReadThrottle.ts';
import { toClusterTasks } from '../history/taskEvents.ts';
import { buildRecords } from '../model/buildRecords.ts';
import type { RoundResults } from '../model/clusterParts.ts';
import {
  applyRound,
  type ClusterParts,
  clearManagerStatus,
  emptyParts,
  type SectionResult,
} from '../model/clusterParts.ts';
import { sharedStorages, withLocalResources } from '../model/localResourceRecords.ts';
import { shiftBy, shiftRecords, shiftSections } from '../model/shiftTimestamps.ts';
import type { JobObservation } from './backups/jobChanges.ts';
import { CephPoller } from './ceph/cephPoller.ts';
import { ClockJumpDetector } from './clockJumpDetector.ts';
import type { RoundOutcome } from './clusterLoop.ts';
import { ClusterMetadata } from './clusterMetadata.ts';
import type { PveClusterReader } from './clusterReader.ts';
import { collectMessages } from './collectMessages.ts';
import { DiskHealthTracker } from './diskHealthTracker.ts';
import { dueSections } from './dueSections.ts';
import { FreshnessTracker } from './freshnessTracker.ts';
import { LoadBalancerDetector } from './loadBalancerDetector.ts';
import { LocalResourceTracker } from './localResourceTracker.ts';
import { MissedStartDetector } from './missedStartDetector.ts';
import { PartitionFilter } from './partitionFilter.ts';
import type { LastSync } from './replicationPoller.ts';
import { reportedQuorum } from './reportedQuorum.ts';
import { quorumSections, RoundReads } from './roundReads.ts';
import { SerialQueue } from './serialQueue.ts';
import { ShutdownDetector } from './shutdownDetector.ts';
import { toFleetError } from './toFleetError.ts';
import type { UnexpectedStopDetector } from './unexpectedStopDetector.ts';

/** Lists that rarely change are read once in this many rounds. */
const fullRoundInterval = 6;

/** How long quorum data waits for the other lists, so that a fast cluster publishes one update per round. */
const publishDelayMs = 250;

/** How much longer the round waits for the other lists before it ends without them. */
const lateAfterMs = 1_000;

/** A list counts as failed once it has been in flight for this long and for twice its typical duration. */
const overdueMs = 15_000;

/** How long a refresh waits for requests from earlier rounds. */
const settleTimeoutMs = 5_000;

/**
 * The minimum time that a request waits for the previous one. Requests are sent one at a time because Proxmox closes idle
 * connections between rounds, and opening a connection costs more than a request.
 */
const queueWaitMs = 200;

/** How long to wait for the other endpoints to report their view of quorum. */
const probeTimeoutMs = 1_000;

/** How long the results of background reads are collected before they are published together. */
const rebuildDelayMs = 250;

/** How often a list is requested in one round while a load balancer sends it to the side of a split without quorum. */
const maxAttemptsPerList = 4;

/** How long the news of an offline node waits for the task list, which shows whether the node was shut down. */
const taskListTimeoutMs = 500;

/** The call that reboots or shuts down a node. */
const nodePowerPath = /^\/nodes\/([^/]+)\/status$/;

export interface CollectorEvents {
  /** The records changed during a round, or afterward when a late list arrived. */
  readonly changed: () => void;
  /** A bug in the aggregator ended a round. The cluster is then reported as failing. */
  readonly internalError: (error: unknown) => void;
}

const noEvents: CollectorEvents = { changed: () => undefined, internalError: () => undefined };

/** What has been observed about a cluster's guests and cannot be read again, as plain data. */
export interface SavedGuestState extends ReturnType<UnexpectedStopDetector['save']> {
  readonly missedStarts: readonly number[];
  readonly lastSyncs: readonly LastSync[];
  /** `null` if the backup jobs have never been read. */
  readonly backupJobs: readonly JobObservation[] | null;
}

export interface RoundResult {
  readonly outcome: RoundOutcome;
  readonly records: FleetRecords;
}

/** Runs the polling rounds of one cluster and maintains its records. */
export class ClusterCollector {
  readonly reader: PveClusterReader;
  readonly guestConfigs: GuestConfigCache;
  readonly localResources: LocalResourceTracker;
  readonly metadata: ClusterMetadata;
  readonly disks: DiskHealthTracker;
  readonly ceph: CephPoller;
  readonly freshness: FreshnessTracker;
  readonly #missedStarts: MissedStartDetector;
  readonly #loadBalancer: LoadBalancerDetector;
  readonly #partitions: PartitionFilter;
  readonly #shutdowns = new ShutdownDetector();
  readonly #queue: SerialQueue;
  readonly #clock: Clock;
  readonly #clockJumps: ClockJumpDetector;
  readonly #intervalMs: () => number;
  readonly #events: CollectorEvents;
  /** Lists from earlier rounds that are still in flight. */
  readonly #lateSections = new Set<SectionName>();
  #settled: Promise<void> = Promise.resolve();
  /** Resolves when every list of the first round has been applied. `null` before and after that round. */
  #firstLists: Promise<void> | null = null;
  #parts: ClusterParts = emptyParts;
  #records: FleetRecords;
  #round = 0;
  #areBackgroundReadsEnabled = false;
  /** The pending rebuild after background reads. */
  #rebuild: Disposable | null = null;
  #isDisposed = false;
  #pveVersion: string | null = null;
  /** The endpoint that reported the version. */
  #versionSource: string | null = null;
  #duplicateOf: string | null = null;

  /** @param throttle limits guest configuration reads across all clusters. */
  constructor(
    reader: PveClusterReader,
    clock: Clock,
    intervalMs: () => number,
    events: CollectorEvents = noEvents,
    random: () => number = Math.random,
    throttle = new GuestReadThrottle(),
  ) {
    this.reader = reader;
    this.#clock = clock;
    this.#clockJumps = new ClockJumpDetector(clock);
    this.#intervalMs = intervalMs;
    this.#events = events;
    this.#queue = new SerialQueue(queueWaitMs, clock);
    this.freshness = new FreshnessTracker(clock);
    const get = (path: string, deadlineMs?: number): Promise<unknown> =>
      reader.endpoints.getWithoutFailover(path, deadlineMs);
    this.guestConfigs = new GuestConfigCache({ get, clock, random, throttle, isBusy: () => reader.isBusy });
    this.localResources = new LocalResourceTracker(this.guestConfigs, {
      guestsChanged: () => {
        this.#applyLocalResources();
        events.changed();
      },
      recordsChanged: () => this.#scheduleRebuild(),
    });
    this.disks = new DiskHealthTracker({ get, clock, changed: () => this.#scheduleRebuild() });
    this.ceph = new CephPoller({
      get,
      clock,
      changed: () => {
        this.#updateCluster({ ceph: this.ceph.record });
        this.localResources.update(this.#records);
        events.changed();
      },
    });
    this.#missedStarts = new MissedStartDetector(this.guestConfigs);
    this.#loadBalancer = new LoadBalancerDetector(clock);
    this.#partitions = new PartitionFilter(clock, intervalMs);
    reader.onDidRead(({ list, result }) => {
      if (list !== 'tasks') return;
      this.metadata.recordTaskListError(result.state === 'failed' ? result.error : null, clock.now());
      if (result.state === 'read') this.#shutdowns.recordTasks(toClusterTasks(result.rows), clock.now());
    });
    reader.endpoints.onDidWrite((path) => {
      const node = nodePowerPath.exec(path)?.[1];
      if (node === undefined) return;
      this.#shutdowns.recordRequest(decodeURIComponent(node), clock.now());
      // The node may be the only address, and stop responding before the next round.
      this.#records = this.#build();
      events.changed();
    });
    this.metadata = new ClusterMetadata({
      get,
      clock,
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

  /** Sets the acknowledgements, silences and marks. They persist across rounds. */
  setSuppressions(suppressions: Suppressions): void {
    const { acknowledgements, silences, intentionallyOff } = this.#records.clusters[0] ?? {};
    if (!deepEqual({ acknowledgements, silences, intentionallyOff }, suppressions))
      this.#updateCluster(suppressions);
  }

  /** Sets the alarm thresholds. They persist across rounds. */
  setThresholds(thresholds: Thresholds): void {
    if (!deepEqual(this.#records.clusters[0]?.thresholds, thresholds)) this.#updateCluster({ thresholds });
  }

  /**
   * Runs one polling round. Never rejects. Quorum is published as soon as it is known. A late list does not delay this round or
   * the next one, and is applied when it arrives.
   */
  async round(): Promise<RoundResult> {
    try {
      const isFirst = this.#round === 0;
      const outcome = this.#readRound();
      if (isFirst) this.#trackFirstLists(outcome);
      return { outcome: await outcome, records: this.#records };
    } catch (error) {
      this.#recordInternalError(error);
      return { outcome: 'failed', records: this.#records };
    }
  }

  /** Resolves when all requests of the rounds so far have completed, including late ones, or after a timeout. */
  settled(): Promise<void> {
    return waitWithTimeout(this.#settled, this.#clock, settleTimeoutMs);
  }

  /** Starts or stops reading guest configurations, replication, disks and backups in the background. */
  setGuestReadsEnabled(isEnabled: boolean): void {
    this.#areBackgroundReadsEnabled = isEnabled;
    this.#readStorageHealth();
    this.localResources.setEnabled(isEnabled);
    this.guestConfigs.setEnabled(isEnabled);
  }

  /**
   * Reads the local resources of these guests and the state of Ceph if they are missing or stale, and adds them to the
   * records.
   *
   * @param lostNodes if Ceph cannot spare these nodes, all running guests are read, because they may freeze.
   */
  async ensureLocalResources(
    vmids: Iterable<number>,
    timeoutMs: number,
    lostNodes: readonly string[] = [],
  ): Promise<void> {
    const needed = new Set(vmids);
    // The caller may have selected its guests before their list arrived.
    if (await this.#waitForFirstLists(timeoutMs))
      for (const { vmid, node } of this.#records.guests) if (lostNodes.includes(node ?? '')) needed.add(vmid);
    const readCeph = async (): Promise<void> => {
      await this.ceph.pollForPrediction();
      const { record } = this.ceph;
      const offline = this.#records.nodes.filter(({ online }) => online === false).map(({ name }) => name);
      if (record === null || !cephIoOf(record).isIndispensable([...lostNodes, ...offline])) return;
      this.localResources.trackRunningGuests(this.#records);
      const unread = this.#records.guests.filter(({ ties }) => ties === null).map(({ vmid }) => vmid);
      await this.localResources.ensure(unread, timeoutMs);
    };
    await Promise.all([
      this.localResources.ensure(needed, timeoutMs),
      waitWithTimeout(readCeph(), this.#clock, timeoutMs),
      this.#isReadable
        ? waitWithTimeout(this.disks.readZfsCache(this.#records), this.#clock, timeoutMs)
        : null,
    ]);
    if (this.#rebuild === null) this.#applyLocalResources();
    else this.#rebuildNow();
  }

  /**
   * Waits for the background reads that the last round has started, and adds their results to the records.
   *
   * @param includesGuests whether to also read the guest configurations that alarms depend on, without throttling.
   */
  async loadBackgroundData(includesGuests: boolean, timeoutMs: number): Promise<void> {
    if (await this.#waitForFirstLists(timeoutMs)) this.#readStorageHealth();
    const guests = includesGuests ? this.#records.guests : [];
    const vmids = guests.map(({ vmid }) => vmid);
    const load = async (): Promise<void> => {
      await Promise.all([
        this.metadata.readDue(),
        this.localResources.ensure(vmids, timeoutMs),
        // A problem in Ceph adds the guests that it may affect.
        this.ceph.poll().then(() => this.localResources.ensure(vmids, timeoutMs)),
        this.#missedStarts.ensure(guests, timeoutMs),
        this.reader.read('tasks').then((result) => {
          if (result.state === 'read')
            this.metadata.recordTasks(toClusterTasks(result.rows), this.#clock.now());
        }),
      ]);
      await this.reader.endpoints.backgroundReads.whenIdle(this.#clock);
    };
    await waitWithTimeout(load(), this.#clock, timeoutMs);
    if (!this.#isDisposed) this.#rebuildNow();
  }

  /** Returns the state of the guests for saving. */
  saveGuestState(): SavedGuestState {
    return {
      ...this.metadata.stops.save(),
      missedStarts: this.#missedStarts.list,
      lastSyncs: this.localResources.replication.lastSyncs,
      backupJobs: this.metadata.backups.observations,
    };
  }

  /** Restores a saved state. Call it before the first round. */
  restoreGuestState(state: SavedGuestState, savedAtMs: number): void {
    this.metadata.stops.restore(state, savedAtMs);
    this.#missedStarts.restore(state.missedStarts);
    this.localResources.replication.restore(state.lastSyncs);
    if (state.backupJobs !== null) this.metadata.backups.restore(state.backupJobs);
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
    this.#rebuild?.dispose();
    this.ceph.dispose();
    this.guestConfigs.dispose();
    this.localResources.dispose();
    this.metadata.backups.dispose();
    this.reader.endpoints.dispose();
  }

  get #isReadable(): boolean {
    return this.freshness.error === null && !this.#isDisposed;
  }

  #trackFirstLists(round: Promise<unknown>): void {
    const done = (): void => {
      this.#firstLists = null;
    };
    this.#firstLists = round.then(() => this.#settled).then(done, done);
  }

  /**
   * Waits for the remaining lists of the first round, which take seconds over a slow link. Resolves to whether there
   * were any.
   */
  async #waitForFirstLists(timeoutMs: number): Promise<boolean> {
    const lists = this.#firstLists;
    if (lists === null || !this.#isReadable || this.freshness.lastSuccessMs === null) return false;
    await waitWithTimeout(lists, this.#clock, timeoutMs);
    return true;
  }

  #readStorageHealth(): void {
    if (!this.#areBackgroundReadsEnabled || !this.#isReadable) return;
    void this.disks.readDue(this.#records);
    void this.metadata.backups.readAll();
  }

  /** Publishes the results of background reads without waiting for the next round. */
  #scheduleRebuild(): void {
    if (this.#isDisposed) return;
    this.#rebuild ??= this.#clock.setTimeout(() => {
      this.#rebuildNow();
      this.#events.changed();
    }, rebuildDelayMs);
  }

  #rebuildNow(): void {
    this.#rebuild?.dispose();
    this.#rebuild = null;
    try {
      this.#records = this.#build();
      // A pool problem adds the guests of its node to the tracked ones.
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
        guests: withLocalResources(guests, this.localResources.known, sharedStorages(this.#parts.storages)),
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

  async #readRound(): Promise<RoundOutcome> {
    // Another node may run another version, for example during an upgrade.
    const hasEndpointChanged = this.#versionSource !== this.reader.endpoints.source;
    const isFullRound = this.#round % fullRoundInterval === 0 || hasEndpointChanged;
    const due = dueSections({
      parts: this.#parts,
      records: this.#records,
      late: this.#lateSections,
      pveVersion: this.#pveVersion,
      isFullRound,
      hasEndpointChanged,
    });
    if (!due.includes('managerStatus')) this.#parts = clearManagerStatus(this.#parts);
    const isFirst = this.#round === 0;
    const quorumRead = this.#readQuorum(due.filter((name) => !this.#lateSections.has(name)));
    // After the first round the version changes only with an upgrade, so it can wait in the queue.
    const version =
      isFullRound && (isFirst ? this.#readVersion() : this.#queue.run(() => this.#readVersion()));
    const reads = await quorumRead;
    const tasks = this.#hasNodeLeftUnannounced(reads.results)
      ? waitWithTimeout(this.reader.read('tasks'), this.#clock, taskListTimeoutMs)
      : null;
    const privileges = this.metadata.readDue();
    // The first round waits for the privileges, because an empty list is ambiguous without them.
    await waitWithTimeout(
      Promise.all([reads.all, version, isFirst ? privileges : null]),
      this.#clock,
      publishDelayMs,
    );
    if (tasks !== null) await tasks;
    if (reads.pending.size > 0) {
      this.#applyResults(reads);
      this.#events.changed();
      await waitWithTimeout(reads.all, this.#clock, lateAfterMs);
    }
    this.#round += 1;
    for (const name of reads.pending) this.#lateSections.add(name);
    this.#failOverdueLists();
    const outcome = this.#applyResults(reads);
    if (this.freshness.error !== null) {
      // Rebuild, so that the records never show an error with a failure count of zero.
      this.freshness.countFailure();
      this.#records = this.#build();
    }
    reads.onLate((name) => this.#applyLateResult(reads, name));
    this.#settled = Promise.all([this.#settled, reads.all]).then(() => undefined);
    this.localResources.update(this.#records);
    this.#missedStarts.update(this.#records);
    void this.ceph.poll();
    this.#readStorageHealth();
    return outcome;
  }

  /**
   * Starts the requests and waits for the quorum lists. Starts over once if the responses came from another cluster, or if the
   * collector failed over to another endpoint meanwhile.
   */
  async #readQuorum(names: readonly SectionName[]): Promise<RoundReads> {
    const { endpoints } = this.reader;
    const read = <Name extends SectionName>(name: Name): Promise<SectionResult<Name> | undefined> =>
      this.#queue.run(() => this.#readList(name), this.reader.timing(name).typicalMs);
    for (let isLastAttempt = false; ; isLastAttempt = true) {
      const { source } = endpoints;
      const reads = new RoundReads(names, read);
      await reads.quorum;
      if (endpoints.count > 1 && endpoints.source === source) {
        const { quorate, node } = reportedQuorum(reads.results);
        await waitWithTimeout(endpoints.probeOthers(quorate, node), this.#clock, probeTimeoutMs);
      }
      if (isLastAttempt || endpoints.source === source) return reads;
    }
  }

  /** Reads a list. Resolves with `undefined` if only the side of a split cluster without quorum responded. */
  async #readList<Name extends SectionName>(name: Name): Promise<SectionResult<Name> | undefined> {
    const { endpoints } = this.reader;
    for (let attempt = 0; attempt < maxAttemptsPerList; attempt += 1) {
      const response = await this.reader.read(name);
      if (response.state !== 'read') return response;
      const result = { state: 'read', parsed: response.parsed } as const;
      if (this.#partitions.accepts(endpoints.preferredUrl, { [name]: result })) return result;
    }
    return undefined;
  }

  /** Whether the status shows a node as offline that was online, with no sign of a shutdown so far. */
  #hasNodeLeftUnannounced({ status }: RoundResults): boolean {
    if (status?.state !== 'read') return false;
    return status.parsed.rows.some(
      ({ name, online }) =>
        online === false &&
        this.#records.nodes.some((node) => node.name === name && node.online === true) &&
        this.#shutdowns.sinceMs(name ?? '') === null,
    );
  }

  /** Marks overdue lists as failed, so that their old rows are not shown as current. */
  #failOverdueLists(): void {
    for (const name of this.#lateSections) {
      const timing = this.reader.timing(name);
      const limitMs = Math.max(overdueMs, 2 * (timing.typicalMs ?? 0));
      if (timing.inFlightMs === null || timing.inFlightMs <= limitMs) continue;
      const error = fleetError(
        'timeout',
        collectMessages.listOverdue({ seconds: Math.round(limitMs / 1000) }),
      );
      this.#parts = applyRound(this.#parts, { [name]: { state: 'failed', error } }, this.#clock.now());
    }
  }

  /** Applies the responses that have arrived so far to the records. */
  #applyResults(reads: RoundReads): RoundOutcome {
    this.#compensateClockJump();
    const nowMs = this.#clock.now();
    const results = reads.drain();
    this.#parts = applyRound(this.#parts, results, nowMs);
    if (results.status?.state === 'read') this.#shutdowns.recordMembers(this.#parts, nowMs);
    this.#loadBalancer.recordGuests(this.#parts.guests ?? []);
    const outcome = this.#evaluate(nowMs, reads.pending);
    this.#records = this.#build();
    this.ceph.observe(this.#records, this.reader.endpoints.source);
    if (this.#records.clusters[0]?.ceph !== this.ceph.record) this.#updateCluster({ ceph: this.ceph.record });
    return outcome;
  }

  /** Shifts timestamps when the system clock is set back, so that durations stay correct. */
  #compensateClockJump(): void {
    const backMs = this.#clockJumps.check();
    if (backMs === 0) return;
    const shift = shiftBy(-backMs);
    this.#parts = { ...this.#parts, sections: shiftSections(this.#parts.sections, shift) };
    this.#records = shiftRecords(this.#records, shift);
    this.freshness.shift(-backMs);
    this.metadata.stops.shift(-backMs);
  }

  #applyLateResult(reads: RoundReads, name: SectionName): void {
    try {
      this.#lateSections.delete(name);
      this.#applyResults(reads);
      this.localResources.update(this.#records);
    } catch (error) {
      this.#recordInternalError(error);
    }
    this.#events.changed();
  }

  async #readVersion(): Promise<void> {
    const { source } = this.reader.endpoints;
    const result = await this.reader.read('version');
    const version = result.state === 'read' ? result.parsed.rows[0]?.version : null;
    if (version == null) return;
    this.#pveVersion = version;
    this.#versionSource = source;
  }

  /**
   * Updates the freshness from the quorum lists alone. The guest list is the largest and slowest, so it has its own age and does
   * not make the rest of the cluster stale.
   *
   * @param pending lists that are still in flight. A pending quorum list makes the round partial, not failed.
   */
  #evaluate(nowMs: number, pending: ReadonlySet<SectionName>): RoundOutcome {
    const sections = quorumSections.map((name) => this.#parts.sections[name]);
    const error = sections.find(({ state }) => state === 'failed')?.error ?? this.#loadBalancer.error;
    if (error !== null) {
      this.freshness.recordError(error, nowMs);
      // If another list was read, the credential is valid.
      if (sections.some(({ state }) => state === 'read')) return 'partial';
      return error.code === 'unauthorized' ? 'refused' : 'failed';
    }
    const isComplete = !quorumSections.some((name) => pending.has(name) || this.#lateSections.has(name));
    this.freshness.recordResponse(nowMs, isComplete);
    return isComplete ? 'good' : 'partial';
  }

  #build(): FleetRecords {
    const { endpoints } = this.reader;
    const conflictingViews = this.#partitions.conflictingViews;
    const records = buildRecords(
      this.#parts,
      {
        key: this.reader.key,
        nowMs: this.#clock.now(),
        pveVersion: this.#pveVersion,
        views: [
          ...endpoints.views.filter(({ node }) => !conflictingViews.some((view) => view.node === node)),
          ...conflictingViews,
        ],
        shutdownSinceMs: (node) => this.#shutdowns.sinceMs(node),
        endpoints: endpoints.describe(),
        freshness: this.freshness.toRecord(this.#intervalMs()),
        duplicateOf: this.#duplicateOf,
        ceph: this.ceph.record,
        localResources: this.localResources.known,
        disks: this.disks.known,
        metadata: { ...this.metadata.known, missedStarts: this.#missedStarts.list },
      },
      this.#records,
    );
    this.metadata.stops.observe(
      records.guests,
      this.#clock.now(),
      this.#parts.sections.resources.readAtMs,
      records.nodes,
    );
    return records;
  }
}
