import type { Clock } from '../../../base/clock.ts';
import { Emitter } from '../../../base/event.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { SectionName } from '../../../contract/model/cluster.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import { collectMessages } from '../collectMessages.ts';
import type { ListResult } from '../collector.ts';
import type { PveClusterReader } from '../endpoints/clusterReader.ts';
import { LoadBalancerDetector } from '../endpoints/loadBalancerDetector.ts';
import { PartitionFilter } from '../endpoints/partitionFilter.ts';
import { membershipSignature, reportedQuorum } from '../endpoints/reportedQuorum.ts';
import type { RoundResults } from '../model/clusterParts.ts';
import {
  applyRound,
  type ClusterParts,
  clearManagerStatus,
  emptyParts,
  type SectionResult,
} from '../model/clusterParts.ts';
import { shiftBy, shiftSections } from '../model/shiftTimestamps.ts';
import { ClockJumpDetector } from './clockJumpDetector.ts';
import type { RoundOutcome } from './clusterLoop.ts';
import { dueSections } from './dueSections.ts';
import { FreshnessTracker } from './freshnessTracker.ts';
import { quorumSections, RoundReads } from './roundReads.ts';

/**
 * Reads a cluster's lists in each polling round, and keeps their last known rows.
 *
 * While the HA status is slow, membership is read on its own.
 */

/** Lists that rarely change are read once in this many rounds. */
const fullRoundInterval = 6;
const versionRoundInterval = 4 * fullRoundInterval;
/** A round after a longer pause may be the only one that a request gets, so it skips no HA list. */
const maxRoundGapMs = 15_000;

/**
 * How long to wait for the other lists before publishing the quorum data, so that a fast cluster publishes one update
 * per round.
 */
const publishDelayMs = 250;

/** How much longer the round waits for the other lists before it ends without them. */
const lateListTimeoutMs = 1_000;

/** A list counts as failed once it has been in flight for this long and for twice its typical duration. */
const overdueMs = 15_000;

/** How long a refresh waits for requests from earlier rounds. */
const settleTimeoutMs = 5_000;

/** How long to wait for the other endpoints to report their view of quorum. */
const probeTimeoutMs = 1_000;

/** How long to wait for a node's own report before publishing that it is offline. */
const ownReportTimeoutMs = 500;

/** How often membership is read while a round waits for a slow HA status. */
const membershipIntervalMs = 2_500;
/** How long the response of a status check may serve as the status of the round that it starts. */
const checkedStatusLifetimeMs = 1_000;
/** The maximum attempts per list and round when a load balancer routes requests to a partition without quorum. */
const maxAttemptsPerList = 4;

/**
 * How long to wait for the task list before publishing that a node is offline. The list shows whether it was shut down.
 */
export const taskListTimeoutMs = 500;

/** Callbacks into the collector, which builds the fleet records from the poll results. */
export interface ClusterRoundsDelegate {
  records(): FleetRecords;
  /** Reads the metadata that is due, and resolves when the privileges are known. */
  readMetadata(): Promise<void>;
  /** Whether a node is known to be shutting down cleanly. */
  isShuttingDown(node: string): boolean;
  /** Asks the nodes without quorum for their own state. Returns a promise if one of them has not been asked before. */
  askNodes(status: NonNullable<ClusterParts['status']>): Promise<unknown> | null;
  /** These responses have been merged into the lists. */
  merged(results: RoundResults, nowMs: number): void;
  /** The lists or their freshness have changed, so the records must be rebuilt. */
  listsChanged(): void;
  /** A list has arrived after its round had ended. */
  lateListApplied(): void;
  /** The records must be published without waiting for the end of a round. */
  publish(): void;
  internalError(error: unknown): void;
}

/** Reads the cluster-wide lists of one cluster in rounds, and keeps their last known rows and their freshness. */
export class ClusterRounds {
  readonly freshness: FreshnessTracker;
  readonly #clockSetBack = new Emitter<number>();
  /** Fires with the milliseconds by which the system clock was set back. */
  readonly onDidSetClockBack = this.#clockSetBack.event;
  readonly #reader: PveClusterReader;
  readonly #clock: Clock;
  readonly #delegate: ClusterRoundsDelegate;
  readonly #loadBalancer: LoadBalancerDetector;
  readonly #partitions: PartitionFilter;
  readonly #clockJumps: ClockJumpDetector;
  /** Lists from earlier rounds that are still in flight. */
  readonly #lateSections = new Set<SectionName>();
  #settled: Promise<void> = Promise.resolve();
  /** Resolves when every list of the first round has been applied. `null` before and after that round. */
  #firstLists: Promise<void> | null = null;
  #parts: ClusterParts = emptyParts;
  #round = 0;
  #isHaOutdated = false;
  /** A changed status that was read between rounds. Reading it again could miss a short outage. */
  #checkedStatus: { readonly response: ListResult<'status'>; readonly atMs: number } | null = null;
  #pveVersion: string | null = null;
  /** The endpoint that reported the version. */
  #versionSource: string | null = null;

  constructor(
    reader: PveClusterReader,
    clock: Clock,
    intervalMs: () => number,
    delegate: ClusterRoundsDelegate,
  ) {
    this.#reader = reader;
    this.#clock = clock;
    this.#delegate = delegate;
    this.freshness = new FreshnessTracker(clock);
    this.#loadBalancer = new LoadBalancerDetector(clock);
    this.#partitions = new PartitionFilter(clock, intervalMs);
    this.#clockJumps = new ClockJumpDetector(clock);
    reader.endpoints.onDidWrite((path) => {
      if (path.startsWith('/cluster/ha/')) this.invalidateHa();
    });
  }

  get parts(): ClusterParts {
    return this.#parts;
  }

  /** Restores a quorum device, which Proxmox omits while its service is stopped. Call it before the first round. */
  restoreQuorumDevice({
    version,
    ...device
  }: {
    algorithm: string | null;
    host: string | null;
    version: number | null;
  }): void {
    this.#parts = {
      ...this.#parts,
      qdevice: { ...device, present: true, state: null, model: null },
      qdeviceVersion: version,
    };
  }

  get pveVersion(): string | null {
    return this.#pveVersion;
  }

  /** Conflicting quorum reports from different nodes behind the same load balancer. */
  get conflictingViews(): PartitionFilter['conflictingViews'] {
    return this.#partitions.conflictingViews;
  }

  /** Makes the next round read the HA lists, even on a host that does not use HA. */
  invalidateHa(): void {
    this.#isHaOutdated = true;
  }

  /** Runs one round. It rejects only because of a bug. */
  run(): Promise<RoundOutcome> {
    const isFirst = this.#round === 0;
    const outcome = this.#readRound();
    const done = (): void => {
      this.#firstLists = null;
    };
    if (isFirst) this.#firstLists = outcome.then(() => this.#settled).then(done, done);
    return outcome;
  }

  /** Reads only the status. Resolves to `true` if the request has begun to fail, or if membership or quorum has changed. */
  async hasStatusChanged(): Promise<boolean> {
    const result = await this.#reader.queue.run(() => this.#reader.read('status'));
    if (result.state !== 'read') return this.#parts.sections.status.state !== 'failed';
    if (!this.#hasMembershipChanged(result.parsed.rows)) return false;
    this.#checkedStatus = { response: result, atMs: this.#clock.monotonicMs() };
    return true;
  }

  /** Resolves when all requests of the rounds so far have completed, including late ones, or after a timeout. */
  settled(): Promise<void> {
    return waitWithTimeout(this.#settled, this.#clock, settleTimeoutMs);
  }

  /**
   * Waits for the remaining lists of the first round, which take seconds over a slow link. Resolves to whether there
   * were any.
   */
  async waitForFirstLists(timeoutMs: number): Promise<boolean> {
    const lists = this.#firstLists;
    if (lists === null || this.freshness.lastSuccessMs === null) return false;
    await waitWithTimeout(lists, this.#clock, timeoutMs);
    return true;
  }

  async #readRound(): Promise<RoundOutcome> {
    // Another node may run another version, for example during an upgrade.
    const hasEndpointChanged = this.#versionSource !== this.#reader.endpoints.source;
    const isFullRound = this.#round % fullRoundInterval === 0 || hasEndpointChanged;
    const due = dueSections({
      parts: this.#parts,
      records: this.#delegate.records(),
      lateSections: this.#lateSections,
      pveVersion: this.#pveVersion,
      isFullRound,
      onlyMyGuests: this.#reader.onlyMyGuests,
      hasEndpointChanged,
      isHaOutdated: this.#isHaOutdated || this.freshness.ageMs > maxRoundGapMs,
    });
    this.#isHaOutdated = false;
    if (!due.includes('managerStatus')) this.#parts = clearManagerStatus(this.#parts);
    const isFirst = this.#round === 0;
    const quorumRead = this.#readQuorum(due.filter((name) => !this.#lateSections.has(name)));
    // After the first round the version changes only with an upgrade, so it can wait in the queue.
    const version =
      (hasEndpointChanged || this.#round % versionRoundInterval === 0) &&
      (isFirst ? this.#readVersion() : this.#reader.queue.run(() => this.#readVersion()));
    const reads = await quorumRead;
    const tasks = this.#hasNodeLeftUnexpectedly(reads.results)
      ? waitWithTimeout(this.#reader.read('tasks'), this.#clock, taskListTimeoutMs)
      : null;
    const ownReports = this.#askNodes(reads.results);
    const privileges = this.#delegate.readMetadata();
    // The first round waits for the privileges, because an empty list is ambiguous without them.
    await waitWithTimeout(
      Promise.all([reads.all, version, isFirst ? privileges : null]),
      this.#clock,
      publishDelayMs,
    );
    if (tasks !== null) await tasks;
    if (ownReports !== null) await ownReports;
    if (reads.pending.size > 0) {
      this.#applyResults(reads);
      this.#delegate.publish();
      await waitWithTimeout(reads.all, this.#clock, lateListTimeoutMs);
    }
    this.#round += 1;
    for (const name of reads.pending) this.#lateSections.add(name);
    this.#failOverdueLists();
    const outcome = this.#applyResults(reads);
    if (this.freshness.error !== null) {
      // Rebuild, so that the records never show an error with a failure count of zero.
      this.freshness.countFailure();
      this.#delegate.listsChanged();
    }
    reads.onLate((name) => this.#applyLateResult(reads, name));
    this.#settled = Promise.all([this.#settled, reads.all]).then(() => undefined);
    return outcome;
  }

  /**
   * Starts the requests and waits for the quorum lists. Starts over once if the responses came from another cluster, or if the
   * collector failed over to another endpoint meanwhile.
   */
  async #readQuorum(names: readonly SectionName[]): Promise<RoundReads> {
    const { endpoints } = this.#reader;
    const read = <Name extends SectionName>(name: Name): Promise<SectionResult<Name> | undefined> =>
      this.#reader.queue.run(() => this.#readList(name), this.#reader.timing(name).typicalMs);
    for (let isLastAttempt = false; ; isLastAttempt = true) {
      const { source } = endpoints;
      const reads = new RoundReads(names, read);
      await this.#watchMembership(reads);
      await this.#rereadContradictedStatus(reads);
      if (endpoints.count > 1 && endpoints.source === source) {
        const { quorate, node } = reportedQuorum(reads.results);
        await waitWithTimeout(endpoints.probeOthers(quorate, node), this.#clock, probeTimeoutMs);
      }
      if (isLastAttempt || endpoints.source === source) return reads;
    }
  }

  /** An outdated quorum flag is recognized only after the HA status has contradicted it. The first alarm needs the correction. */
  async #rereadContradictedStatus(reads: RoundReads): Promise<void> {
    const { status, haStatus } = reads.results;
    const flags = [status && reportedQuorum({ status }), haStatus && reportedQuorum({ haStatus })].map(
      (report) => report?.quorate,
    );
    if (!flags.includes(true) || !flags.includes(false)) return;
    const current = await this.#readList('status');
    if (current?.state === 'read') reads.replaceStatus(current);
  }

  /** Waits for the quorum lists. While only the HA status is missing, membership is read and published on its own. */
  async #watchMembership(reads: RoundReads): Promise<void> {
    const { source } = this.#reader.endpoints;
    const isWaiting = (): boolean =>
      reads.pending.has('haStatus') && this.#reader.endpoints.source === source;
    while (this.#parts.status !== null && isWaiting()) {
      await Promise.race([reads.quorum, waitWithTimeout(reads.quorum, this.#clock, membershipIntervalMs)]);
      if (!isWaiting() || reads.results.status?.state !== 'read') continue;
      if (await this.#publishMembership(reads.results.status)) continue;
      const status = await this.#readList('status');
      if (status?.state !== 'read') break;
      reads.replaceStatus(status);
      if (isWaiting()) await this.#publishMembership(status);
    }
    await reads.quorum;
  }

  /**
   * Publishes a change of membership, and resolves to whether it did. A loss of quorum is left to the round, which asks
   * the other endpoints. So is a shutdown, because only the HA status shows whether it is clean.
   */
  async #publishMembership(status: SectionResult<'status'>): Promise<boolean> {
    if (
      status.state !== 'read' ||
      reportedQuorum({ status }).quorate !== true ||
      !this.#hasMembershipChanged(status.parsed.rows)
    )
      return false;
    await Promise.all([
      waitWithTimeout(this.#reader.read('tasks'), this.#clock, taskListTimeoutMs),
      this.#askNodes({ status }),
    ]);
    if (this.#departedNodes({ status }).some((node) => this.#delegate.isShuttingDown(node))) return false;
    this.#merge({ status });
    this.#delegate.listsChanged();
    this.#delegate.publish();
    return true;
  }

  /** Waits briefly for a node that has just left, so that its first alarm does not count running guests as down. */
  #askNodes({ status }: RoundResults): Promise<void> | null {
    const reports = status && this.#delegate.askNodes(status.state === 'read' ? status.parsed.rows : []);
    return reports ? waitWithTimeout(reports, this.#clock, ownReportTimeoutMs) : null;
  }

  #hasMembershipChanged(rows: NonNullable<ClusterParts['status']>): boolean {
    return membershipSignature(rows) !== membershipSignature(this.#parts.status ?? []);
  }

  #takeCheckedStatus<Name extends SectionName>(name: Name): ListResult<Name> | null {
    if (name !== 'status' || this.#checkedStatus === null) return null;
    const { response, atMs } = this.#checkedStatus;
    this.#checkedStatus = null;
    return this.#clock.monotonicMs() - atMs <= checkedStatusLifetimeMs
      ? (response as ListResult<Name>)
      : null;
  }

  /** Reads a list. Resolves with `undefined` if every response came from a partition without quorum. */
  async #readList<Name extends SectionName>(name: Name): Promise<SectionResult<Name> | undefined> {
    const { endpoints } = this.#reader;
    for (let attempt = 0; attempt < maxAttemptsPerList; attempt += 1) {
      const response = this.#takeCheckedStatus(name) ?? (await this.#reader.read(name));
      if (response.state !== 'read') return response;
      const result = { state: 'read', parsed: response.parsed } as const;
      if (this.#partitions.accepts(endpoints.preferredUrl, { [name]: result })) return result;
    }
    return undefined;
  }

  /** Whether the status shows a node as offline that was online, with no sign of a shutdown so far. */
  #hasNodeLeftUnexpectedly(results: RoundResults): boolean {
    return this.#departedNodes(results).some((node) => !this.#delegate.isShuttingDown(node));
  }

  #departedNodes({ status }: RoundResults): string[] {
    const offline =
      status?.state === 'read' ? status.parsed.rows.filter(({ online }) => online === false) : [];
    return this.#delegate
      .records()
      .nodes.flatMap(({ name, online }) =>
        online === true && offline.some((row) => row.name === name) ? name : [],
      );
  }

  /** Marks overdue lists as failed, so that their old rows are not shown as current. */
  #failOverdueLists(): void {
    for (const name of this.#lateSections) {
      const timing = this.#reader.timing(name);
      const limitMs = Math.max(overdueMs, 2 * (timing.typicalMs ?? 0));
      if (timing.inFlightMs === null || timing.inFlightMs <= limitMs) continue;
      const error = fleetError(
        'timeout',
        collectMessages.listTimedOut({ seconds: Math.round(limitMs / 1000) }),
      );
      this.#parts = applyRound(this.#parts, { [name]: { state: 'failed', error } }, this.#clock.now());
    }
  }

  /** Applies the responses that have arrived so far to the records. */
  #applyResults(reads: RoundReads): RoundOutcome {
    const nowMs = this.#merge(reads.drain());
    this.#loadBalancer.recordGuests(this.#parts.guests ?? []);
    const outcome = this.#evaluate(nowMs, reads.pending);
    this.#delegate.listsChanged();
    return outcome;
  }

  /** Merges responses into the known lists, and returns their timestamp. */
  #merge(results: RoundResults): number {
    this.#compensateClockJump();
    const nowMs = this.#clock.now();
    this.#parts = applyRound(this.#parts, results, nowMs);
    this.#delegate.merged(results, nowMs);
    return nowMs;
  }

  /** Shifts timestamps when the system clock is set back, so that durations stay correct. */
  #compensateClockJump(): void {
    const jumpMs = this.#clockJumps.check();
    if (jumpMs === 0) return;
    const shift = shiftBy(-jumpMs);
    this.#parts = { ...this.#parts, sections: shiftSections(this.#parts.sections, shift) };
    this.freshness.shift(-jumpMs);
    this.#clockSetBack.fire(jumpMs);
  }

  #applyLateResult(reads: RoundReads, name: SectionName): void {
    try {
      this.#lateSections.delete(name);
      this.#applyResults(reads);
      this.#delegate.lateListApplied();
    } catch (error) {
      this.#delegate.internalError(error);
    }
    this.#delegate.publish();
  }

  async #readVersion(): Promise<void> {
    const { source } = this.#reader.endpoints;
    const result = await this.#reader.read('version');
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
    return isComplete ? 'complete' : 'partial';
  }
}
