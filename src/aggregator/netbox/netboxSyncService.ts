import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import type { NetBoxObject } from '../../contract/netbox/netboxObjects.ts';
import type { NetBoxReport } from '../../contract/netbox/netboxReport.ts';
import type { NetBoxState } from '../../contract/netbox/netboxRoutes.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import type { FleetCollector } from '../collect/collector.ts';
import { ChangeSyncTrigger, type TriggeredRequest } from './changeSyncTrigger.ts';
import type { SyncProgress } from './compareWithNetBox.ts';
import type { NetBoxClient } from './netboxClient.ts';
import {
  NetBoxRunError,
  type RunRequest,
  runNetBoxSync,
  type SyncFleetAccess,
  withNetBoxError,
} from './netboxRun.ts';
import { netboxSyncMessages } from './netboxSyncMessages.ts';
import { readObjects } from './read/readObjects.ts';
import type { ResolvedNetBox } from './resolveNetBox.ts';
import type { SyncLock, SyncLocks } from './write/syncLocks.ts';

/** Syncs NetBox while the aggregator runs: on a schedule, after changes, and on request. */

export interface NetBoxSyncServiceOptions {
  readonly config: ResolvedNetBox;
  readonly collector: FleetCollector;
  /** Creates the interface through which one run reads the Proxmox clusters. */
  readonly openFleet: (onProgress: (progress: SyncProgress) => void) => SyncFleetAccess;
  /** Creates the client for one run. */
  readonly openClient: () => NetBoxClient;
  readonly locks: SyncLocks;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Another sync to the same NetBox instance is running. */
export class NetBoxBusyError extends Error {}

const fullSync = { adopt: [], subjects: null, sweep: null } as const;

/** Syncs NetBox while the aggregator runs: on a schedule, after changes in Proxmox, and on request. */
export class NetBoxSyncService implements Disposable {
  readonly #options: NetBoxSyncServiceOptions;
  readonly #changeTrigger: ChangeSyncTrigger;
  /** The clients that are in use. */
  readonly #clients = new Set<NetBoxClient>();
  #pendingComparison: Promise<NetBoxReport> | null = null;
  #pendingObjects: Promise<readonly NetBoxObject[]> | null = null;
  #progress: SyncProgress | null = null;
  #lastUpdate: NetBoxReport | null = null;
  #lastError: string | null = null;
  #nextUpdateAtMs: number | null = null;
  #scheduleTimer: Disposable | null = null;
  #disposed = false;

  constructor(options: NetBoxSyncServiceOptions) {
    this.#options = options;
    this.#changeTrigger = new ChangeSyncTrigger({
      ...options,
      startSync: (request, isSnapshotFresh) => this.#trySync(request, isSnapshotFresh),
    });
  }

  get state(): NetBoxState {
    const progress = this.#progress;
    return {
      url: this.#options.config.url,
      running: progress === null ? null : { step: progress.step, done: progress.done, total: progress.total },
      lastUpdate: this.#lastUpdate,
      lastError: this.#lastError,
      nextUpdateAtMs: this.#nextUpdateAtMs,
    };
  }

  /** Starts the configured schedule and change triggers. */
  start(): void {
    this.#schedule();
    if (this.#options.config.followChanges) this.#changeTrigger.start();
  }

  /** Returns the changes that a sync would write now. Concurrent callers share one comparison. */
  compare(): Promise<NetBoxReport> {
    this.#pendingComparison ??= this.#run(
      { ...fullSync, isDryRun: true, startedBy: '' },
      () => undefined,
    ).finally(() => {
      this.#pendingComparison = null;
    });
    return this.#pendingComparison;
  }

  /** Returns the synced clusters, nodes and guests from NetBox. Concurrent callers share one read. */
  objects(): Promise<readonly NetBoxObject[]> {
    this.#pendingObjects ??= this.#readObjects().finally(() => {
      this.#pendingObjects = null;
    });
    return this.#pendingObjects;
  }

  /**
   * Starts a sync, whose progress and result appear in {@link state}. `finished` resolves even if the sync fails.
   *
   * @param isSnapshotFresh true if the clusters are polled continuously and need no extra poll
   * @throws NetBoxBusyError if a sync is already running, or the store's error
   */
  async update(
    request: Omit<RunRequest, 'isDryRun'>,
    isSnapshotFresh = false,
  ): Promise<{ readonly finished: Promise<void> }> {
    const { clock, config, locks, logger } = this.#options;
    const lock = this.#progress === null ? await locks.tryAcquire(config.url) : null;
    if (lock === null) throw new NetBoxBusyError(netboxSyncMessages.busy());
    const startedMs = clock.monotonicMs();
    let comparisonEndMs: number | null = null;
    this.#progress = { step: 'clusters', done: 0, total: null };
    const onProgress = (progress: SyncProgress): void => {
      this.#progress = progress;
      if (progress.step === 'writing') comparisonEndMs ??= clock.monotonicMs();
    };
    const finished = this.#run({ ...request, isDryRun: false }, onProgress, lock, isSnapshotFresh)
      .finally(() => lock.release())
      .then(
        (report) => {
          this.#lastUpdate = report;
          this.#lastError = null;
          logger.info('NetBox sync finished', {
            run: report.run,
            written: report.changes.length,
            failed: report.failed.length,
            durationMs: report.durationMs,
          });
        },
        (error: unknown) => {
          this.#lastError = error instanceof Error ? error.message : netboxSyncMessages.unexpectedError();
          logger.warn('NetBox sync failed', { cause: this.#lastError });
        },
      )
      .finally(() => {
        this.#progress = null;
        this.#changeTrigger.recordComparison((comparisonEndMs ?? clock.monotonicMs()) - startedMs);
      });
    return { finished };
  }

  /** Schedules a sync of guests (`vm:prod/105`) that the aggregator has changed, if the configuration enables that. */
  recordOwnChanges(subjects: readonly string[]): void {
    this.#changeTrigger.recordOwnChanges(subjects);
  }

  dispose(): void {
    this.#disposed = true;
    for (const client of this.#clients) client.dispose();
    this.#scheduleTimer?.dispose();
    this.#changeTrigger.dispose();
  }

  async #run(
    request: RunRequest,
    onProgress: (progress: SyncProgress) => void,
    lock: SyncLock | null = null,
    isSnapshotFresh = false,
  ): Promise<NetBoxReport> {
    const { config, clock, openFleet, collector } = this.#options;
    const fleetAccess = openFleet(onProgress);
    const fleet = isSnapshotFresh
      ? { ...fleetAccess, refresh: async () => collector.snapshot() }
      : fleetAccess;
    return this.#withClient((client) => {
      if (lock !== null) client.useLock(lock);
      return runNetBoxSync({ client, config, fleet, request, clock, onProgress });
    });
  }

  #readObjects(): Promise<readonly NetBoxObject[]> {
    const { url } = this.#options.config;
    return this.#withClient((client) => withNetBoxError(client, '', () => readObjects(client, url)));
  }

  /** @throws NetBoxRunError also if NetBox's CA file is invalid */
  async #withClient<T>(work: (client: NetBoxClient) => Promise<T>): Promise<T> {
    let client: NetBoxClient;
    try {
      client = this.#options.openClient();
    } catch (error) {
      throw error instanceof HttpFailure
        ? new NetBoxRunError(netboxSyncMessages.connectionFailed({ cause: error.message }))
        : error;
    }
    this.#clients.add(client);
    try {
      return await work(client);
    } finally {
      this.#clients.delete(client);
      client.dispose();
    }
  }

  #schedule(): void {
    const { clock, config } = this.#options;
    if (config.everyMinutes === undefined || this.#disposed) return;
    const intervalMs = config.everyMinutes * 60_000;
    this.#nextUpdateAtMs = clock.now() + intervalMs;
    this.#scheduleTimer = clock.setTimeout(() => {
      void this.#trySync({ startedBy: netboxSyncMessages.startedBySchedule() });
      this.#schedule();
    }, intervalMs);
  }

  /** Starts a sync unless one is running, and returns whether it started. */
  async #trySync(request: TriggeredRequest, isSnapshotFresh = false): Promise<boolean> {
    try {
      await this.update({ ...fullSync, ...request }, isSnapshotFresh);
      return true;
    } catch (error) {
      if (error instanceof NetBoxBusyError) return false;
      const message = netboxSyncMessages.lockUnavailable();
      if (this.#lastError !== message) this.#options.logger.warn('NetBox sync did not start', { error });
      this.#lastError = message;
      return false;
    }
  }
}
