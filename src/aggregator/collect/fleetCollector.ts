import { randomBytes } from 'node:crypto';
import { Emitter, type Event } from '../../base/event.ts';
import { toDisposable } from '../../base/lifecycle.ts';
import { productVersion } from '../../base/productVersion.ts';
import { fleetSchemaVersion } from '../../contract/http/version.ts';
import {
  emptyRecords,
  type FleetDelta,
  type FleetRecords,
  type FleetSnapshot,
} from '../../contract/model/fleet.ts';
import { fleetListNames } from '../../contract/model/fleetLists.ts';
import type { BackupTracker } from './backups/backupTracker.ts';
import {
  type ClusterEntry,
  createClusterEntry,
  disposeEntry,
  ensureFresh,
  type PollingOptions,
  refreshEntry,
} from './clusterEntry.ts';
import type { FleetCollector } from './collector.ts';
import { readClusterAddresses } from './endpoints/clusterAddresses.ts';
import type { PveClusterReader } from './endpoints/clusterReader.ts';
import { type FleetThresholds, thresholdsOf } from './fleetThresholds.ts';
import { GuestReadThrottle } from './guestConfigs/guestReadThrottle.ts';
import { readGuestDetail } from './guestDetail.ts';
import { type FleetGuest, FleetIdentities } from './guests/fleetIdentities.ts';
import { diffRecords } from './model/diff.ts';
import { duplicateCheckKey, findDuplicates, fingerprintCluster } from './model/duplicates.ts';
import type { OutageLookup } from './nodes/restartCheck.ts';
import { BackgroundBudget } from './polling/backgroundBudget.ts';
import { CpuMeter } from './polling/cpuMeter.ts';
import { DelayedRefCount } from './polling/delayedRefCount.ts';
import { AdaptivePollInterval } from './rounds/adaptivePollInterval.ts';
import type { SavedState } from './savedState.ts';

/** Polls all clusters, and emits the changes to their records as deltas. */

export interface FleetCollectorOptions extends PollingOptions {
  readonly readers: readonly PveClusterReader[];
  /** Returns the CPU time used by this process. If omitted, neither rounds nor background reads adapt to their cost. */
  readonly cpuTimeMs?: () => number;
}

/** This many clusters start polling at once. Each further cluster starts one stagger interval later. */
const initialBatchSize = 8;
const staggerMs = 50;

/** In a larger fleet, guest configurations are left to the throttled background reads. */
const maxGuestsForImmediateLoad = 500;

/**
 * With this many clusters or more, requests to each cluster are sent one at a time. Concurrent requests would each open
 * a connection, which costs as much as ten requests.
 */
const largeFleetSize = 11;

/** A collector whose clusters can be added and removed at runtime. */
export interface MutableFleetCollector extends FleetCollector {
  /** Returns the tracker of a cluster's backup jobs, or `null` for an unknown key. */
  backups(clusterKey: string): BackupTracker | null;
  /** Returns the guests of other clusters that were found to be running with a guest's identity. */
  copiesOf(clusterKey: string, vmid: number): readonly FleetGuest[];
  /** Starts collecting another cluster. Its key must not be in use. By default, it is listed last. */
  add(reader: PveClusterReader, position?: number): void;
  /** Removes a cluster and closes its connections. */
  remove(clusterKey: string): void;
  /** Loads a cluster's backups, certificates and similar data now, and waits for up to `waitMs`. */
  loadBackgroundData(clusterKey: string, waitMs: number): Promise<void>;
  /** Returns the observed state of a cluster, or `null` for an unknown key. */
  saveState(clusterKey: string): SavedState | null;
  /** Restores a saved state. Call it before the cluster's first round. */
  restoreState(clusterKey: string, state: SavedState, savedAtMs: number): void;
  /** Sets where to look up whether a restart in a cluster was already reported as an outage. */
  setOutageLookup(clusterKey: string, lookup: OutageLookup): void;
  /** Whether the clusters are polled continuously, because a handle from `watch` is held. */
  readonly isPolling: boolean;
  readonly onDidChangePolling: Event<boolean>;
  /** Checks a cluster's backups and lost guests again, after its stored timelines have changed. */
  reloadOwners(clusterKey: string): void;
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
  const guestCount = (): number =>
    entries.reduce((sum, { collector }) => sum + collector.records.guests.length, 0);
  const meter = new CpuMeter(options.cpuTimeMs);
  const budget = new BackgroundBudget({ clock, meter, guestCount });
  const pollInterval = new AdaptivePollInterval({
    clock,
    intervalMs: options.pollIntervalMs,
    roundsTimeMs: () => meter.times.roundsMs,
    clusterCount: () => entries.length,
    isLargeFleet,
  });

  const identities = new FleetIdentities((key) => findEntry(key)?.collector.records ?? null);
  const guestThrottle = new GuestReadThrottle(() => budget.slowdown);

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

  const createEntry = (reader: PveClusterReader, delayMs: number): ClusterEntry =>
    createClusterEntry(reader, delayMs, {
      ...options,
      pollInterval,
      meter,
      budget,
      guestThrottle,
      identities,
      isLargeFleet,
      thresholds,
      publish,
      recheckDuplicates,
    });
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
    startMonitor: (clusterKey) => findEntry(clusterKey)?.collector.startability,
    staticAddresses: (clusterKey) => findEntry(clusterKey)?.collector.guests.addresses.index,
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
      await Promise.all(selected.map((entry) => refreshEntry(entry, includesStorageHealth, clock)));
      return selected.filter(hasResponded).map(({ collector }) => collector.reader.key);
    },
    ensureFresh: (maxAgeMs, waitMs, clusterKey) =>
      ensureFresh(selectEntries(clusterKey), maxAgeMs, waitMs, clock),
    async ensureLocalResources(clusterKey, vmids, waitMs, failedNodes) {
      const entry = findEntry(clusterKey);
      if (entry === undefined || disposed) return;
      await entry.collector.ensureLocalResources(vmids, waitMs, failedNodes);
      publish(entry);
    },
    setOutageLookup: (clusterKey, lookup) => findEntry(clusterKey)?.collector.setOutageLookup(lookup),
    saveState: (clusterKey) => findEntry(clusterKey)?.collector.saveState() ?? null,
    restoreState: (clusterKey, state, savedAtMs) =>
      findEntry(clusterKey)?.collector.restoreState(state, savedAtMs),
    async loadBackgroundData(clusterKey, waitMs) {
      const entry = findEntry(clusterKey);
      if (entry === undefined || disposed) return;
      await entry.collector.loadBackgroundData(guestCount() <= maxGuestsForImmediateLoad, waitMs);
      publish(entry);
    },
    recordTasks(clusterKey, result) {
      const entry = findEntry(clusterKey);
      if (entry === undefined || result.state !== 'read') return;
      entry.collector.localResources.invalidateGuests(entry.configChanges.detect(result.rows));
      entry.collector.tasks.recordPoll(result);
    },
    setSuppressions(clusterKey, suppressions) {
      const entry = findEntry(clusterKey);
      if (entry === undefined) return;
      entry.collector.setSuppressions(suppressions);
      publish(entry);
    },
    setFillingStorages(clusterKey, itemIds) {
      const entry = findEntry(clusterKey);
      if (entry?.collector.setFillingStorages(itemIds) === true) publish(entry);
    },
    dismissLostGuests: async (clusterKey, vmids) =>
      findEntry(clusterKey)?.collector.lostGuests.dismiss(vmids),
    reloadOwners(clusterKey) {
      const entry = findEntry(clusterKey);
      entry?.collector.backups.invalidate();
      entry?.collector.lostGuests.invalidate();
      void entry?.loop.runNow();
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
    diskRatio: (clusterKey, vmid) => findEntry(clusterKey)?.collector.guests.diskRatios.get(vmid) ?? null,
    loadReplication: async (clusterKey, maxAgeMs) =>
      findEntry(clusterKey)?.collector.replication.load(maxAgeMs),
    backups: (clusterKey) => findEntry(clusterKey)?.collector.backups.tracker ?? null,
    copiesOf: (clusterKey, vmid) => findEntry(clusterKey)?.collector.guests.copiesOf(vmid) ?? [],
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

function appendRecords(target: FleetRecords, source: FleetRecords): void {
  for (const name of fleetListNames) {
    const list: unknown[] = target[name];
    for (const record of source[name]) list.push(record);
  }
}
