import { randomBytes } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { productVersion } from '../../base/productVersion.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import {
  emptyRecords,
  type FleetDelta,
  type FleetRecords,
  type FleetSnapshot,
} from '../../contract/model/fleet.ts';
import { fleetListNames } from '../../contract/model/fleetLists.ts';
import { fleetSchemaVersion } from '../../contract/version.ts';
import type { PlacementRepository } from '../store/records/placementRepository.ts';
import { toClusterTasks } from '../store/records/taskEvents.ts';
import type { BackupTracker } from './backups/backupTracker.ts';
import type { ClusterApiClient } from './clusterApiClient.ts';
import { ClusterCollector, type SavedGuestState } from './clusterCollector.ts';
import type { FleetCollector } from './collector.ts';
import { DelayedRefCount } from './delayedRefCount.ts';
import { ConfigChangeDetector } from './detectors/configChangeDetector.ts';
import { CachedReader } from './endpoints/cachedReader.ts';
import { readClusterAddresses } from './endpoints/clusterAddresses.ts';
import type { PveClusterReader } from './endpoints/clusterReader.ts';
import { type FleetThresholds, thresholdsOf } from './fleetThresholds.ts';
import { GuestReadThrottle } from './guestConfigs/guestReadThrottle.ts';
import { readGuestDetail } from './guestDetail.ts';
import { diffRecords } from './model/diff.ts';
import { duplicateCheckKey, findDuplicates, fingerprintCluster } from './model/duplicates.ts';
import { PlacementArchive } from './placement/placementArchive.ts';
import { AdaptivePollInterval, type AdaptivePollIntervalOptions } from './rounds/adaptivePollInterval.ts';
import { ClusterLoop } from './rounds/clusterLoop.ts';

/** Polls all clusters, and emits the changes to their records as deltas. */

export interface FleetCollectorOptions {
  readonly readers: readonly PveClusterReader[];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: () => number;
  readonly pollIntervalMs: number;
  /** Keeps the inputs of predictions across restarts. Omit it if there is no store. */
  readonly placementRepository?: PlacementRepository | undefined;
  /** If omitted, the defaults apply. */
  readonly thresholds?: FleetThresholds;
  /** Returns the CPU time used by this process. If omitted, the poll interval never adapts to the load. */
  readonly cpuTimeMs?: AdaptivePollIntervalOptions['cpuTimeMs'];
}

/** This many clusters start polling at once. Each further cluster starts one stagger interval later. */
const initialBatchSize = 8;
const staggerMs = 50;

/**
 * How long to wait for the remaining clusters once one has been read. `firstGraceMs` applies if any of them has never
 * been read.
 */
const firstGraceMs = 1_000;
const graceMs = 400;

/** How late a scheduled round may be before a request triggers one immediately. */
const roundToleranceMs = 1_000;
/** How long a refresh waits for privileges and certificates before it continues without them. */
const metadataTimeoutMs = 1_000;

/** In a larger fleet, guest configurations are left to the throttled background reads. */
const maxGuestsForImmediateLoad = 500;

/**
 * With this many clusters or more, requests to each cluster are sent one at a time. Concurrent requests would each open
 * a connection, which costs as much as ten requests.
 */
const largeFleetSize = 11;

interface ClusterEntry {
  readonly collector: ClusterCollector;
  /** Serves requests for individual lists. */
  readonly cachedReader: CachedReader;
  /** The records that were last published to listeners. */
  publishedRecords: FleetRecords;
  readonly loop: ClusterLoop;
  readonly lastRound: { durationMs: number };
  readonly configChanges: ConfigChangeDetector;
  readonly apiClient: ClusterApiClient;
  /** The last result of `duplicateCheckKey`. When it changes, the clusters are checked for duplicates again. */
  duplicateKey: string;
}

/** A collector whose clusters can be added and removed at runtime. */
export interface MutableFleetCollector extends FleetCollector {
  /** Returns the tracker of a cluster's backup jobs, or `null` for an unknown key. */
  backups(clusterKey: string): BackupTracker | null;
  /** Starts collecting another cluster. Its key must not be in use. By default, it is listed last. */
  add(reader: PveClusterReader, position?: number): void;
  /** Removes a cluster and closes its connections. */
  remove(clusterKey: string): void;
  /** Loads a cluster's backups, certificates and similar data now, and waits for up to `waitMs`. */
  loadBackgroundData(clusterKey: string, waitMs: number): Promise<void>;
  /** Returns the observed state of a cluster's guests, or `null` for an unknown key. */
  saveGuestState(clusterKey: string): SavedGuestState | null;
  /** Restores a saved state. Call it before the cluster's first round. */
  restoreGuestState(clusterKey: string, state: SavedGuestState, savedAtMs: number): void;
  /** Whether the clusters are polled continuously, because a handle from `watch` is held. */
  readonly isPolling: boolean;
  readonly onDidChangePolling: Event<boolean>;
  /** Replaces the alarm thresholds of all clusters, and publishes the changes. */
  setThresholds(thresholds: FleetThresholds): void;
}

/** Creates a collector that polls each cluster in its own loop and emits every change as a delta. */
export function createFleetCollector(options: FleetCollectorOptions): MutableFleetCollector {
  const { clock, logger } = options;
  const epoch = randomBytes(8).toString('hex');
  const changed = new Emitter<FleetDelta>((error) =>
    logger.error('a fleet change listener failed', { error }),
  );
  let { thresholds } = options;
  let seq = 0;
  let disposed = false;

  const isLargeFleet = (): boolean => entries.length >= largeFleetSize;
  const pollInterval = new AdaptivePollInterval({
    clock,
    intervalMs: options.pollIntervalMs,
    cpuTimeMs: options.cpuTimeMs ?? null,
    isLargeFleet,
  });

  const guestThrottle = new GuestReadThrottle(() => pollInterval.load);

  const emitDelta = (before: FleetRecords, after: FleetRecords): void => {
    const diff = diffRecords(before, after);
    if (diff === null) return;
    seq += 1;
    changed.fire({ schemaVersion: fleetSchemaVersion, epoch, seq, serverTimeMs: clock.now(), ...diff });
  };

  /** Emits the changes of a cluster since it was last published. */
  const publish = (entry: ClusterEntry): void => {
    const before = entry.publishedRecords;
    const { records } = entry.collector;
    if (disposed || before === records || !entries.includes(entry)) return;
    entry.publishedRecords = records;
    emitDelta(before, records);
  };

  /** Marks duplicate clusters and publishes the changes. The caller publishes the given cluster itself. */
  const markDuplicates = (polledEntry: ClusterEntry | null): void => {
    const duplicates = findDuplicates(
      entries.flatMap(({ collector }) => fingerprintCluster(collector.records) ?? []),
    );
    for (const entry of entries) {
      const { collector } = entry;
      collector.setDuplicateOf(duplicates.get(collector.reader.key) ?? null);
      if (entry !== polledEntry) publish(entry);
    }
  };

  const recheckDuplicates = (polledEntry: ClusterEntry): void => {
    const duplicateKey = duplicateCheckKey(polledEntry.collector.records);
    if (duplicateKey === polledEntry.duplicateKey) return;
    polledEntry.duplicateKey = duplicateKey;
    markDuplicates(polledEntry);
  };

  /** The maximum age of a response while the cluster is polled on schedule. */
  const expectedAgeMs = ({ durationMs }: ClusterEntry['lastRound']): number =>
    pollInterval.intervalMs + durationMs + roundToleranceMs;

  const createEntry = (reader: PveClusterReader, delayMs: number): ClusterEntry => {
    const lastRound = { durationMs: 0 };
    const logInternalError = (error: unknown): void =>
      logger.error('internal error in a polling round', { cluster: reader.key, error });
    const collector = new ClusterCollector(
      reader,
      clock,
      // The time between two updates is the poll interval plus the duration of the round.
      () => pollInterval.intervalMs + Math.floor(lastRound.durationMs / 1_000) * 1_000,
      { changed: () => publish(entry), internalError: logInternalError },
      options.random,
      guestThrottle,
      isLargeFleet,
    );
    if (thresholds !== undefined) collector.setThresholds(thresholdsOf(thresholds, reader.key));
    const { placementRepository: repository } = options;
    if (repository !== undefined)
      collector.localResources.useArchive(
        new PlacementArchive({ repository, cluster: reader.key, clock, logger }),
      );
    const loop = new ClusterLoop({
      intervalMs: () => pollInterval.intervalMs,
      statusCheck: {
        configuredIntervalMs: options.pollIntervalMs,
        hasStatusChanged: () => {
          pollInterval.update();
          return collector.hasStatusChanged();
        },
      },
      delayMs,
      clock,
      random: options.random,
      round: async () => {
        const startedMs = clock.monotonicMs();
        const { outcome } = await collector.round();
        lastRound.durationMs = clock.monotonicMs() - startedMs;
        recheckDuplicates(entry);
        publish(entry);
        pollInterval.update();
        return outcome;
      },
    });
    const { records } = collector;
    const entry: ClusterEntry = {
      collector,
      cachedReader: new CachedReader(reader, clock, {
        intervalMs: () => pollInterval.intervalMs,
        maxAgeMs: () => expectedAgeMs(lastRound),
        isPolling: () => loop.isEnabled,
      }),
      publishedRecords: records,
      loop,
      lastRound,
      configChanges: new ConfigChangeDetector(),
      apiClient: {
        key: reader.key,
        get: (path, timeoutMs) => reader.endpoints.getWithoutFailover(path, timeoutMs),
      },
      duplicateKey: '',
    };
    return entry;
  };
  const entries: ClusterEntry[] = options.readers.map((reader, index) =>
    createEntry(
      reader,
      Math.max(0, index + 1 - initialBatchSize) *
        Math.min(staggerMs, options.pollIntervalMs / options.readers.length),
    ),
  );
  const readers = entries.map(({ cachedReader }) => cachedReader);

  const findEntry = (key: string): ClusterEntry | undefined =>
    entries.find(({ collector }) => collector.reader.key === key);

  /** Returns the cluster with this key, or all clusters if no key is given. */
  const selectEntries = (key: string | undefined): readonly ClusterEntry[] =>
    entries.filter(({ collector }) => key === undefined || collector.reader.key === key);

  const active = { loops: false, guestConfigs: false };
  const pollingChanged = new Emitter<boolean>();
  const loops = new DelayedRefCount(clock, (isActive) => {
    if (active.loops === isActive) return;
    active.loops = isActive;
    for (const { loop } of entries) loop.setEnabled(isActive);
    pollingChanged.fire(isActive);
  });
  const guestConfigs = new DelayedRefCount(clock, (isActive) => {
    active.guestConfigs = isActive;
    for (const { collector } of entries) collector.setBackgroundReadsEnabled(isActive);
  });
  const disposeEntry = ({ collector, loop, cachedReader }: ClusterEntry): void => {
    loop.dispose();
    cachedReader.dispose();
    collector.dispose();
  };

  const snapshot = (): FleetSnapshot => {
    const records = emptyRecords();
    for (const { collector } of entries) appendRecords(records, collector.records);
    return {
      schemaVersion: fleetSchemaVersion,
      epoch,
      seq,
      serverTimeMs: clock.now(),
      aggregatorVersion: productVersion,
      ...records,
    };
  };

  return {
    readers,
    add(reader, position = entries.length) {
      const entry = createEntry(reader, 0);
      entries.splice(position, 0, entry);
      readers.splice(position, 0, entry.cachedReader);
      entry.publishedRecords = emptyRecords();
      publish(entry);
      if (active.loops) entry.loop.setEnabled(true);
      if (active.guestConfigs) entry.collector.setBackgroundReadsEnabled(true);
    },
    remove(clusterKey) {
      const entry = findEntry(clusterKey);
      if (entry === undefined) return;
      entries.splice(entries.indexOf(entry), 1);
      readers.splice(readers.indexOf(entry.cachedReader), 1);
      disposeEntry(entry);
      emitDelta(entry.publishedRecords, emptyRecords());
      markDuplicates(null);
    },
    setThresholds(next) {
      thresholds = next;
      for (const entry of entries) {
        entry.collector.setThresholds(thresholdsOf(next, entry.collector.reader.key));
        publish(entry);
      }
    },
    get isPolling() {
      return active.loops;
    },
    onDidChangePolling: pollingChanged.event,
    snapshot,
    records: (clusterKey) => findEntry(clusterKey)?.collector.records ?? null,
    onDidChange: changed.event,
    watch(watchOptions) {
      const handles = [
        loops.acquire(),
        ...(watchOptions?.guestConfigs === true ? [guestConfigs.acquire()] : []),
      ];
      return toDisposable(() => {
        for (const handle of handles) handle.dispose();
      });
    },
    async refresh(clusterKey, includesStorageHealth = false) {
      const selected = selectEntries(clusterKey);
      const hasResponded = ({ collector }: ClusterEntry): boolean =>
        collector.records.clusters[0]?.freshness.error === null;
      await Promise.all(
        selected.map(async (entry) => {
          const hasRequestInFlight = entry.collector.reader.isBusy;
          entry.collector.localResources.capabilities.invalidate();
          // The user may have just changed privileges, which affect what this round reads.
          await waitWithTimeout(entry.collector.metadata.readNow(), clock, metadataTimeoutMs);
          if (includesStorageHealth) entry.collector.invalidateStorageHealth();
          await entry.loop.runNow();
          await waitWithTimeout(entry.collector.ceph.poll(), clock, metadataTimeoutMs);
          if (!hasRequestInFlight) return;
          // The round shared a request that was sent before the refresh. If anything failed, try once more.
          await entry.collector.waitUntilSettled();
          if (hasFailedSection(entry)) await entry.loop.runNow();
        }),
      );
      return selected.filter(hasResponded).map(({ collector }) => collector.reader.key);
    },
    async ensureFresh(maxAgeMs, waitMs, clusterKey) {
      // A cluster that is polled on schedule does not need an extra round shortly before its next one.
      const isFresh = ({ collector, loop, lastRound }: ClusterEntry): boolean =>
        collector.freshness.ageMs <= Math.max(maxAgeMs, loop.isEnabled ? expectedAgeMs(lastRound) : 0);
      const due = selectEntries(clusterKey).filter((entry) => !isFresh(entry));
      const rounds = due.flatMap((entry) => {
        const { collector, loop } = entry;
        const isFailing = collector.records.clusters[0]?.freshness.error !== null;
        // Subtract the time that the round has already been running, so that a hanging cluster does not delay every
        // caller.
        const remainingMs = waitMs - (loop.inFlightMs ?? 0);
        const run = loop.runIfDue();
        return isFailing || remainingMs <= 0 ? [] : [{ entry, run, remainingMs }];
      });
      if (rounds.length > 0) await waitForRounds(rounds, isFresh, clock);
    },
    async ensureLocalResources(clusterKey, vmids, waitMs, failedNodes) {
      const entry = findEntry(clusterKey);
      if (entry === undefined || disposed) return;
      await entry.collector.ensureLocalResources(vmids, waitMs, failedNodes);
      publish(entry);
    },
    saveGuestState: (clusterKey) => findEntry(clusterKey)?.collector.saveGuestState() ?? null,
    restoreGuestState: (clusterKey, state, savedAtMs) =>
      findEntry(clusterKey)?.collector.restoreGuestState(state, savedAtMs),
    async loadBackgroundData(clusterKey, waitMs) {
      const entry = findEntry(clusterKey);
      if (entry === undefined || disposed) return;
      const guestCount = entries.reduce((sum, { collector }) => sum + collector.records.guests.length, 0);
      await entry.collector.loadBackgroundData(guestCount <= maxGuestsForImmediateLoad, waitMs);
      publish(entry);
    },
    recordTasks(clusterKey, result) {
      const entry = findEntry(clusterKey);
      if (entry === undefined || result.state !== 'read') return;
      entry.collector.localResources.invalidate(entry.configChanges.detect(result.rows));
      entry.collector.metadata.recordTasks(toClusterTasks(result.rows), clock.now());
    },
    setSuppressions(clusterKey, suppressions) {
      const entry = findEntry(clusterKey);
      if (entry === undefined) return;
      entry.collector.setSuppressions(suppressions);
      publish(entry);
    },
    setRollingUpdate(clusterKey, run) {
      const entry = findEntry(clusterKey);
      if (entry?.collector.setRollingUpdate(run) === true) publish(entry);
    },
    async guestDetail(clusterKey, vmid, timeframe) {
      const entry = findEntry(clusterKey);
      return entry === undefined ? null : readGuestDetail(entry.collector, vmid, timeframe, clock);
    },
    apiClient: (clusterKey) => findEntry(clusterKey)?.apiClient ?? null,
    backups: (clusterKey) => findEntry(clusterKey)?.collector.metadata.backups ?? null,
    guestConfigCache: (clusterKey) => findEntry(clusterKey)?.collector.guestConfigs ?? null,
    async addresses(clusterKey) {
      const entry = findEntry(clusterKey);
      return entry === undefined ? null : readClusterAddresses(entry.collector.reader.endpoints, clock);
    },
    dispose() {
      disposed = true;
      loops.dispose();
      guestConfigs.dispose();
      for (const entry of entries) disposeEntry(entry);
      changed.dispose();
    },
  };
}

interface PendingRound {
  readonly entry: ClusterEntry;
  readonly run: Promise<void>;
  /** The maximum time to wait for this cluster. */
  readonly remainingMs: number;
}

function hasFailedSection({ collector }: ClusterEntry): boolean {
  const [cluster] = collector.records.clusters;
  return cluster !== undefined && Object.values(cluster.sections).some(({ state }) => state === 'failed');
}

/**
 * Waits for rounds to finish. Once one cluster is fresh, the others get only a grace period and are then reported
 * with their age.
 */
function waitForRounds(
  rounds: readonly PendingRound[],
  isFresh: (entry: ClusterEntry) => boolean,
  clock: Clock,
): Promise<void> {
  return new Promise((resolve) => {
    const pending = new Set(rounds);
    let graceTimer: Disposable | null = null;
    const finish = (): void => {
      timeoutTimer.dispose();
      graceTimer?.dispose();
      pending.clear();
      resolve();
    };
    const timeoutTimer = clock.setTimeout(finish, Math.max(...rounds.map(({ remainingMs }) => remainingMs)));
    for (const round of rounds)
      void round.run.then(() => {
        if (!pending.delete(round)) return;
        if (pending.size === 0) finish();
        else if (isFresh(round.entry)) {
          graceTimer?.dispose();
          const isFirst = [...pending].some(({ entry }) => entry.collector.freshness.lastSuccessMs === null);
          graceTimer = clock.setTimeout(finish, isFirst ? firstGraceMs : graceMs);
        }
      });
  });
}

function appendRecords(target: FleetRecords, source: FleetRecords): void {
  for (const name of fleetListNames) {
    const list: unknown[] = target[name];
    for (const record of source[name]) list.push(record);
  }
}
