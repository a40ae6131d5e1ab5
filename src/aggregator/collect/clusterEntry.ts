import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import type { FleetRecords } from '../../contract/model/fleet.ts';
import type { PveGet } from '../../pve/api/reader.ts';
import type { PlacementRepository } from '../store/records/placementRepository.ts';
import type { OwnerSurveyor } from './backups/backupTracker.ts';
import type { StoredEvidence } from './backups/storedEvidence.ts';
import type { ClusterApiClient } from './clusterApiClient.ts';
import { ClusterCollector } from './clusterCollector.ts';
import { CachedReader } from './endpoints/cachedReader.ts';
import type { PveClusterReader } from './endpoints/clusterReader.ts';
import { type FleetThresholds, thresholdsOf } from './fleetThresholds.ts';
import type { GuestReadThrottle } from './guestConfigs/guestReadThrottle.ts';
import type { FleetIdentities } from './guests/fleetIdentities.ts';
import type { LossResult } from './guests/lostGuestSubject.ts';
import { PlacementArchive } from './placement/placementArchive.ts';
import type { BackgroundBudget } from './polling/backgroundBudget.ts';
import type { CpuMeter } from './polling/cpuMeter.ts';
import type { AdaptivePollInterval } from './rounds/adaptivePollInterval.ts';
import { ClusterLoop } from './rounds/clusterLoop.ts';
import { ConfigChangeDetector } from './tasks/configChangeDetector.ts';

/** Schedules the rounds of a fleet's clusters, and waits for them on behalf of requests. */

export interface PollingOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly random: () => number;
  readonly pollIntervalMs: number;
  /** Keeps the inputs of predictions across restarts. Omit it if there is no store. */
  readonly placementRepository?: PlacementRepository | undefined;
  /** Returns what the store knows about a cluster's backups; `null` if there is no store. */
  readonly storedEvidence?: (clusterKey: string) => StoredEvidence | null;
  /** Checks a cluster for lost guests. If omitted, none are reported. */
  readonly checkLosses?: (clusterKey: string, get: PveGet) => Promise<LossResult | null>;
  /** If omitted, a guest has only the backups with its current VMID. */
  readonly createSurveyor?: (clusterKey: string) => OwnerSurveyor;
  /** If omitted, the defaults apply. */
  readonly thresholds?: FleetThresholds | undefined;
}

/** What the clusters of a fleet share. */
interface ClusterEntryOptions extends PollingOptions {
  readonly pollInterval: AdaptivePollInterval;
  readonly meter: CpuMeter;
  readonly budget: BackgroundBudget;
  readonly guestThrottle: GuestReadThrottle;
  readonly identities: FleetIdentities;
  readonly isLargeFleet: () => boolean;
  readonly publish: (entry: ClusterEntry) => void;
  /** Called after each round, before its result is published. */
  readonly recheckDuplicates: (entry: ClusterEntry) => void;
}

/** A cluster's collector with the loop that drives it. */
export interface ClusterEntry {
  readonly collector: ClusterCollector;
  /** Serves requests for individual lists. */
  readonly cachedReader: CachedReader;
  /** The records that were last published to listeners. */
  publishedRecords: FleetRecords;
  readonly loop: ClusterLoop;
  /** Returns the maximum age of a response while the cluster is polled on schedule. */
  expectedAgeMs(): number;
  /** Whether the aggregator has created a guest that no round can have listed yet. */
  lacksNewGuest(): boolean;
  readonly configChanges: ConfigChangeDetector;
  readonly apiClient: ClusterApiClient;
  /** The last result of `duplicateCheckKey`. When it changes, the clusters are checked for duplicates again. */
  duplicateKey: string;
}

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

/** Creates the collector and the loop of a cluster. `delayMs` staggers its first round. */
export function createClusterEntry(
  reader: PveClusterReader,
  delayMs: number,
  options: ClusterEntryOptions,
): ClusterEntry {
  const { clock, logger, thresholds, pollInterval, guestThrottle, isLargeFleet, publish, recheckDuplicates } =
    options;
  const lastRound = { durationMs: 0 };
  const expectedAgeMs = (): number => pollInterval.intervalMs + lastRound.durationMs + roundToleranceMs;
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
    options.identities,
    options.meter,
  );
  if (thresholds !== undefined) collector.setThresholds(thresholdsOf(thresholds, reader.key));
  const evidence = options.storedEvidence?.(reader.key) ?? null;
  collector.backups.tracker.reader.stored.source = evidence;
  collector.guests.originals.readRecovered = async () => (evidence?.cached ?? evidence)?.originals?.() ?? [];
  collector.guests.moved.readMoves = async () => (evidence?.cached ?? evidence)?.moves?.() ?? [];
  const { placementRepository: repository, checkLosses } = options;
  // A token for some guests does not see the tasks that delete them.
  if (checkLosses !== undefined && !reader.onlyMyGuests)
    collector.lostGuests.check = (get) => checkLosses(reader.key, get);
  if (!reader.onlyMyGuests) collector.backups.tracker.surveyor = options.createSurveyor?.(reader.key) ?? null;
  if (repository !== undefined)
    collector.localResources.useArchive(
      new PlacementArchive({ repository, cluster: reader.key, clock, logger }),
    );
  const creations = { sent: 0, polled: 0 };
  reader.endpoints.onDidWrite((path) => {
    if (/^\/nodes\/[^/]+\/(?:qemu|lxc)(?:\/\d+\/clone)?$/.test(path)) creations.sent += 1;
  });
  const loop = new ClusterLoop({
    intervalMs: () => pollInterval.intervalMs,
    statusCheck: {
      configuredIntervalMs: options.pollIntervalMs,
      hasStatusChanged: () => collector.hasStatusChanged(),
    },
    delayMs,
    clock,
    random: options.random,
    round: async () => {
      const startedMs = clock.monotonicMs();
      const { sent } = creations;
      const { outcome } = await collector.round();
      creations.polled = sent;
      lastRound.durationMs = clock.monotonicMs() - startedMs;
      recheckDuplicates(entry);
      options.meter.round(() => publish(entry));
      pollInterval.recordRound();
      options.budget.update();
      return outcome;
    },
  });
  const { records } = collector;
  const entry: ClusterEntry = {
    collector,
    cachedReader: new CachedReader(reader, clock, {
      intervalMs: () => pollInterval.intervalMs,
      maxAgeMs: expectedAgeMs,
      isPolling: () => loop.isEnabled,
    }),
    publishedRecords: records,
    loop,
    expectedAgeMs,
    lacksNewGuest: () => creations.polled < creations.sent,
    configChanges: new ConfigChangeDetector(),
    apiClient: {
      key: reader.key,
      get: (path, timeoutMs) => reader.endpoints.getWithoutFailover(path, timeoutMs),
    },
    duplicateKey: '',
  };
  return entry;
}

/** Stops polling a cluster and closes its connections. */
export function disposeEntry({ collector, loop, cachedReader }: ClusterEntry): void {
  loop.dispose();
  cachedReader.dispose();
  collector.dispose();
}

/** Reads a cluster again now, including the data that is normally cached. */
export async function refreshEntry(
  entry: ClusterEntry,
  includesStorageHealth: boolean,
  clock: Clock,
): Promise<void> {
  const hasRequestInFlight = entry.collector.reader.isBusy;
  entry.collector.localResources.capabilities.invalidate();
  // The user may have just changed privileges, which affect what this round reads.
  await waitWithTimeout(entry.collector.readMetadataNow(), clock, metadataTimeoutMs);
  if (includesStorageHealth) entry.collector.invalidateStorageHealth();
  await entry.loop.runNow();
  await waitWithTimeout(entry.collector.ceph.poll(), clock, metadataTimeoutMs);
  if (!hasRequestInFlight) return;
  // The round shared a request that was sent before the refresh. If anything failed, try once more.
  await entry.collector.waitUntilSettled();
  if (hasFailedSection(entry)) await entry.loop.runNow();
}

/** Polls the clusters whose data is older than `maxAgeMs` or lacks a new guest, and waits for up to `waitMs`. */
export async function ensureFresh(
  entries: readonly ClusterEntry[],
  maxAgeMs: number,
  waitMs: number,
  clock: Clock,
): Promise<void> {
  // A cluster that is polled on schedule does not need an extra round shortly before its next one.
  const isFresh = ({ collector, loop, expectedAgeMs, lacksNewGuest }: ClusterEntry): boolean =>
    !lacksNewGuest() && collector.freshness.ageMs <= Math.max(maxAgeMs, loop.isEnabled ? expectedAgeMs() : 0);
  const due = entries.filter((entry) => !isFresh(entry));
  const rounds = due.flatMap((entry) => {
    const { collector, loop } = entry;
    const isFailing = collector.records.clusters[0]?.freshness.error !== null;
    // Subtract the time that the round has already been running, so that a hanging cluster does not delay every
    // caller.
    const remainingMs = waitMs - (loop.inFlightMs ?? 0);
    const run = entry.lacksNewGuest() && !isFailing ? loop.runNow() : loop.runIfDue();
    return isFailing || remainingMs <= 0 ? [] : [{ entry, run, remainingMs }];
  });
  if (rounds.length > 0) await waitForRounds(rounds, isFresh, clock);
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
