import { randomUUID } from 'node:crypto';
import { type Disposable, toDisposable } from '../../../../base/lifecycle.ts';
import type { FleetCollector } from '../../../collect/collector.ts';
import type { StoreChanges } from '../../../store/changes/storeChanges.ts';
import { type RollingRecord, restoredLeaseExpiryMs } from '../../../store/repositories/rollingRepository.ts';
import { leaseMs, maxInterruptionMs } from '../../execution/runs/runLease.ts';
import { pauseRun } from './advanceRun.ts';
import { rollingMessages } from './rollingMessages.ts';
import { parseRunState, progressOf, updatingNode } from './rollingState.ts';
import { toBlockedRollingUpdate } from './rollingView.ts';
import { RollingWorker, type RollingWorkerOptions } from './rollingWorker.ts';

/** Runs one worker per rolling update across all aggregator processes, using leases. */

export interface RollingSchedulerOptions extends Omit<RollingWorkerOptions, 'onDidSave'> {
  readonly collector: Pick<FleetCollector, 'readers' | 'watch' | 'setRollingUpdate'>;
  /** Without it, the store is polled. */
  readonly changes?: StoreChanges;
  /** Identifies this process among those that share the store. */
  readonly owner: string;
}

/** The polling intervals with and without an active run. Without one, a change of the table replaces the polling. */
const activeIntervalMs = 5_000;
const idleIntervalMs = 15_000;

/**
 * Keeps one worker per rolling update across all processes: renews the leases of this process, and takes over runs
 * whose lease has expired. It also publishes the runs that need attention in the cluster records, where they raise an
 * alarm.
 */
export class RollingScheduler {
  readonly #options: RollingSchedulerOptions;
  readonly #workers = new Map<string, { readonly worker: RollingWorker; readonly done: Promise<void> }>();
  #timer: Disposable = toDisposable(() => undefined);
  #round: Promise<void> = Promise.resolve();
  readonly #subscription: Disposable | undefined;
  /** Whether no timer is set, so that only a change starts the next round. */
  #isIdle = false;
  #hasChanged = false;
  #isRoundQueued = false;
  #isDisposed = false;

  constructor(options: RollingSchedulerOptions) {
    this.#options = options;
    this.#subscription = options.changes?.watch(['rolling_updates'], () => {
      this.#hasChanged = true;
      if (this.#isIdle) this.#schedule(activeIntervalMs);
    });
  }

  /** Runs a round as soon as possible, and further ones at intervals. Never rejects. */
  refresh(): Promise<void> {
    if (this.#isRoundQueued) return this.#round;
    this.#isRoundQueued = true;
    this.#round = this.#round.then(async () => {
      this.#isRoundQueued = false;
      if (this.#isDisposed) return;
      const { changes, logger } = this.#options;
      this.#isIdle = false;
      this.#hasChanged = false;
      const hasRuns = await this.#runRound().catch((error: unknown) => {
        logger.warn('could not check the rolling updates', { error });
        this.#hasChanged = true;
        return this.#workers.size > 0;
      });
      this.#timer.dispose();
      if (hasRuns) this.#schedule(activeIntervalMs);
      else if (changes === undefined || this.#hasChanged) this.#schedule(idleIntervalMs);
      else this.#isIdle = true;
    });
    return this.#round;
  }

  /** Wakes this process's workers whose run matches `isAffected`. */
  wake(isAffected: (uuid: string) => boolean): void {
    for (const { worker } of this.#workers.values()) if (isAffected(worker.uuid)) worker.wake();
  }

  /** Stops the workers and releases their leases. Their runs continue in the next process. */
  async dispose(): Promise<void> {
    this.#isDisposed = true;
    this.#subscription?.dispose();
    await this.#round;
    this.#timer.dispose();
    const running = [...this.#workers.values()];
    for (const { worker } of running) worker.stop();
    await Promise.all(running.map(({ done }) => done));
  }

  #schedule(delayMs: number): void {
    this.#isIdle = false;
    this.#timer = this.#options.clock.setTimeout(() => void this.refresh(), delayMs);
  }

  async #runRound(): Promise<boolean> {
    const { store, collector, clock } = this.#options;
    const records = await store.listActive();
    for (const record of records) {
      const localWorker = this.#workers.get(record.run_uuid)?.worker;
      if (localWorker === undefined) await this.#takeOver(record);
      else await store.renewLease(localWorker.uuid, localWorker.owner, clock.now(), clock.now() + leaseMs);
    }
    for (const { key } of collector.readers) {
      const record = records.find(({ cluster }) => cluster === key);
      const state = record && parseRunState(record);
      collector.setRollingUpdate(key, {
        rollingUpdate: state && progressOf(state),
        blockedRollingUpdate: record && toBlockedRollingUpdate(record, clock.now()),
        updatingNode: (state && updatingNode(state)) ?? undefined,
      });
    }
    return records.length > 0;
  }

  async #takeOver(record: RollingRecord): Promise<void> {
    const { store, clock, clusterOf } = this.#options;
    const state = parseRunState(record);
    const nowMs = clock.now();
    // The cluster may be configured on another aggregator. Without it, a run can only be canceled.
    if (clusterOf(record.cluster) === null && !state.isCancelRequested) return;
    if (record.lease_expires_at_ms === restoredLeaseExpiryMs)
      pauseRun(state, rollingMessages.storeRestored.message(), nowMs);
    else if (nowMs - record.lease_expires_at_ms > maxInterruptionMs)
      pauseRun(state, rollingMessages.interrupted.message({ minutes: maxInterruptionMs / 60_000 }), nowMs);
    const owner = `${this.#options.owner}/${randomUUID()}`;
    if (await store.takeOver(record, JSON.stringify(state), owner, nowMs, nowMs + leaseMs))
      this.#startWorker(record.run_uuid, owner);
  }

  #startWorker(uuid: string, owner: string): void {
    const { store, collector, clock, logger } = this.#options;
    const worker = new RollingWorker(uuid, owner, { ...this.#options, onDidSave: () => void this.refresh() });
    // Keep polling during the run, so that alarms and the timeline record the outages that it causes.
    const polling = collector.watch({ guestConfigs: true });
    const done = worker
      .run()
      .then(() => store.renewLease(uuid, owner, clock.now(), clock.now()))
      .catch((error: unknown) => logger.warn('could not release a rolling update', { run: uuid, error }))
      .finally(() => {
        polling.dispose();
        this.#workers.delete(uuid);
      });
    this.#workers.set(uuid, { worker, done });
  }
}
