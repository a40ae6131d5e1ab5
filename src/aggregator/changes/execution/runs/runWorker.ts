import { type Clock, delay } from '../../../../base/clock.ts';
import type { Logger } from '../../../../base/logger.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import type { IntentStore } from '../../../store/repositories/intentStore.ts';
import type { RunItemRecord, RunRecord, RunWithItems } from '../../../store/repositories/runRepository.ts';
import { isStoreFailure } from '../../../store/storeFailure.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { changeResult } from '../changeResult.ts';
import { RunInterruptedError, RunOwnershipLostError, RunStoreError } from '../runErrors.ts';
import { findGuestMismatch, withCreatedGuest } from './createdGuest.ts';
import {
  awaitPredecessors,
  type ResolvedItem,
  resolveDependencies,
  type StartedStep,
} from './resolveDependencies.ts';
import { runEngineMessages } from './runEngineMessages.ts';
import { keepLeaseAlive, maxInterruptionMs, renewLease } from './runLease.ts';
import { doneEvent, overallResultOf, progressEvent, runCompletion } from './runView.ts';
import type { RetryOnStoreOutage } from './storeRetry.ts';

/** Executes the items of a run. */

/** The callbacks through which an item executor accesses its run. */
export interface RunControl {
  /** Retries work until the store is available. */
  readonly withStoreRetry: RetryOnStoreOutage;
  readonly save: (item: RunItemRecord) => Promise<void>;
  /** Whether a user canceled the run. */
  readonly isCancelled: () => Promise<boolean>;
  /** Whether this process is shutting down. */
  readonly isStopped: () => boolean;
  /** Renews the lease of the run; rejects with `RunOwnershipLostError` when another process took it over. */
  readonly assertOwnership: () => Promise<void>;
  /** Lets the next item begin while this one continues. Returns the run's items as they were last saved. */
  readonly releaseWorker?: (index: number) => readonly RunItemRecord[];
}

/**
 * Executes one item and returns the finished item. Rejects only with `RunOwnershipLostError`, `RunInterruptedError` or
 * an internal error.
 */
export type ItemExecutor = (item: RunItemRecord, control: RunControl) => Promise<RunItemRecord>;

/** How the items of one run are executed. */
export interface RunWork {
  readonly executeItem: ItemExecutor;
  /** The cluster in which new guests are identified. It is `null` only for a run that sends no dependent step. */
  readonly api: ClusterApi | null;
  /** For a run that was taken over: returns the finished item, or the item as queued when it is safe to run. */
  readonly recoverItem?: ItemExecutor;
  /** Why no item can be run or recovered at the moment; `null` when nothing prevents it. */
  readonly blocker?: () => Promise<string | null>;
  /** Whether an item that failed before anything was sent waits and is tried again. */
  readonly shouldRetry?: (failed: RunItemRecord, hasTimedOut: boolean) => boolean;
  /** Runs after the last item, and again if the process stops before the run has ended. */
  readonly cleanUp?: (items: readonly RunItemRecord[]) => Promise<void>;
  /** Returns the final result to store for the run, once every item has finished. */
  readonly finalize?: () => Promise<{ readonly remaining_json: string | null; readonly isComplete: boolean }>;
}

export interface RunWorkerOptions {
  readonly store: IntentStore;
  readonly journal: AuditJournal;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly withStoreRetry: RetryOnStoreOutage;
  readonly isStopped: () => boolean;
  readonly onDidChangeRun: (uuid: string) => void;
}

/** How often a paused or waiting run checks whether it may continue. */
const recheckMs = 1_000;

/** Executes the items of one run that this process owns, and ends the run. */
export class RunWorker {
  readonly #run: RunRecord;
  readonly #items: RunItemRecord[];
  readonly #releases = new Map<number, () => void>();
  readonly #work: RunWork;
  readonly #options: RunWorkerOptions;
  readonly #control: RunControl;
  /** The waiting message that was last stored for each item. */
  readonly #waitMessages = new Map<number, string>();
  /** Whether the run has already been paused once for waiting too long. */
  #hasTimedOut = false;
  #failure: unknown = null;

  constructor({ run, items }: RunWithItems, work: RunWork, options: RunWorkerOptions) {
    this.#run = run;
    this.#items = [...items];
    this.#work = work;
    this.#options = options;
    const { runs } = options.store;
    const writeAsOwner = async (write: () => Promise<boolean>): Promise<void> => {
      if (!(await this.#withStore(write))) throw new RunOwnershipLostError(run.run_uuid);
    };
    this.#control = {
      withStoreRetry: options.withStoreRetry,
      isStopped: options.isStopped,
      isCancelled: async () => (await this.#readRun())?.cancel_requested === 1,
      assertOwnership: () => writeAsOwner(() => renewLease(run, { runs, clock: options.clock })),
      save: async (item) => {
        await writeAsOwner(() => runs.saveItem(run, item, progressEvent(item)));
        this.#items[item.item_index] = item;
        options.onDidChangeRun(run.run_uuid);
      },
      releaseWorker: (index) => {
        this.#throwIfStopped();
        this.#releases.get(index)?.();
        return this.#items;
      },
    };
  }

  /**
   * Resolves when the run has ended. May reject with `RunOwnershipLostError` or `RunInterruptedError`, but only after
   * the items in progress have stopped.
   */
  async run(): Promise<void> {
    const lease = keepLeaseAlive(this.#run, { ...this.#options, runs: this.#options.store.runs });
    try {
      const started: StartedStep[] = [];
      const remaining = this.#items.entries();
      // Workers take the items in order, so a step never waits for one that no worker has.
      const worker = async (): Promise<void> => {
        for (const [index, item] of remaining) {
          const result = this.#finishAndSave(item, [...started]);
          started.push({ op: item.op, result });
          await new Promise<void>((release) => {
            this.#releases.set(index, release);
            void result
              .catch((error: unknown) => {
                this.#failure ??= error;
              })
              .finally(release);
          });
          if (this.#failure !== null) return;
        }
      };
      // Earlier releases did not store the concurrency, so any of their items may be in progress.
      await Promise.all(Array.from({ length: this.#run.at_once ?? this.#items.length }, worker));
      await Promise.allSettled(started.map(({ result }) => result));
      if (this.#failure !== null) throw this.#failure;
      await this.#finishRun(await Promise.all(started.map(({ result }) => result)));
    } finally {
      lease.dispose();
    }
  }

  async #finishRun(items: readonly RunItemRecord[]): Promise<void> {
    const { store, journal, clock, onDidChangeRun } = this.#options;
    const run = this.#run;
    await this.#withStore(async () => this.#work.cleanUp?.(items));
    const { isComplete = true, remaining_json = null } = (await this.#work.finalize?.()) ?? {};
    const itemsResult = overallResultOf(items);
    const overall = !isComplete && itemsResult === 'succeeded' ? 'partial' : itemsResult;
    const { audit_entry_id: entry } = run;
    const note = this.#work.recoverItem === undefined ? {} : { message: runEngineMessages.recovered() };
    if (entry !== null)
      await this.#withStore(() => journal.complete(entry, { ...runCompletion(items, overall), ...note }));
    const result = { state: 'done', overall, remaining_json, ended_at_ms: clock.now() } as const;
    await this.#withStore(() =>
      store.runs.change(run, result, doneEvent({ run: { ...run, ...result }, items })),
    );
    onDidChangeRun(run.run_uuid);
  }

  async #finishAndSave(item: RunItemRecord, earlier: readonly StartedStep[]): Promise<RunItemRecord> {
    if (item.ended_at_ms !== null) return item;
    const finished = await this.#finishItem(item, earlier);
    const { api } = this.#work;
    const mayHaveDependents = this.#items.some(
      (other) => other.item_index > item.item_index && other.dependencies_json !== null,
    );
    const result = api !== null && mayHaveDependents ? await withCreatedGuest(finished, api) : finished;
    await this.#control.save(result);
    return result;
  }

  async #finishItem(storedItem: RunItemRecord, earlier: readonly StartedStep[]): Promise<RunItemRecord> {
    const { blocker, shouldRetry } = this.#work;
    const recovered = await this.#recover(storedItem);
    if (recovered.ended_at_ms !== null) return recovered;
    const startMs = await awaitPredecessors(recovered, earlier);
    const { item, refusal, creators } = await resolveDependencies(recovered, earlier);
    const wait = this.#createWaiter(item);
    while (await this.#waitUntilStartable(item)) {
      if (this.#options.clock.now() < startMs) {
        await delay(this.#options.clock, recheckMs);
        continue;
      }
      if (refusal !== null)
        return {
          ...item,
          status: 'failed',
          reason: 'dependency_failed',
          message: refusal,
          ended_at_ms: this.#options.clock.now(),
        };
      const reason = (await blocker?.()) ?? null;
      if (reason !== null) {
        await wait(reason);
        continue;
      }
      const result = await this.#attempt(item, creators);
      const isUnsent = result.status === 'failed' && result.audit_entry_id === null;
      if (!isUnsent || shouldRetry?.(result, this.#hasTimedOut) !== true) return result;
      await wait(result.message ?? '');
    }
    const ended_at_ms = this.#options.clock.now();
    return {
      ...item,
      status: 'cancelled',
      reason: 'cancelled',
      message: runEngineMessages.canceledBeforeStart(),
      ended_at_ms,
    };
  }

  async #recover(item: RunItemRecord): Promise<RunItemRecord> {
    const { blocker, recoverItem } = this.#work;
    if (recoverItem === undefined) return item;
    const wait = this.#createWaiter(item);
    // Wait until the cluster is reachable. Recovering the step earlier would always give the outcome "unknown".
    while (item.audit_entry_id !== null && !(await this.#control.isCancelled())) {
      const reason = (await blocker?.()) ?? null;
      if (reason === null) break;
      await wait(reason);
    }
    this.#waitMessages.delete(item.item_index);
    return recoverItem(item, this.#control);
  }

  /** Waits while the run is paused. Returns `false` when the item must be canceled. */
  async #waitUntilStartable(item: RunItemRecord): Promise<boolean> {
    const canContinue = this.#run.key_id !== null;
    // Renewing detects a long interruption of this process, such as a store outage or a suspended machine.
    if (canContinue) await this.#control.assertOwnership();
    for (;;) {
      if (this.#options.isStopped() && !canContinue) return false;
      this.#throwIfStopped();
      const run = await this.#readRun();
      // Check `done` too, because a run that another process ended may still be marked as paused. The next write then
      // throws `RunOwnershipLostError`.
      if (run?.cancel_requested === 1 || run?.state === 'done') return false;
      if (run?.is_paused !== 1) return true;
      if (run.pause_reason !== null)
        await this.#saveWaitMessage(item, runEngineMessages.paused({ reason: run.pause_reason }));
      await delay(this.#options.clock, recheckMs);
    }
  }

  /** Returns a function that shows why an item waits and sleeps briefly. It pauses the run when the wait gets too long. */
  #createWaiter(item: RunItemRecord): (reason: string) => Promise<void> {
    const { store, clock, onDidChangeRun } = this.#options;
    const { run_uuid: uuid } = this.#run;
    let sinceMs: number | null = null;
    return async (reason) => {
      this.#throwIfStopped();
      await this.#saveWaitMessage(item, runEngineMessages.waiting({ reason }));
      sinceMs ??= clock.monotonicMs();
      if ((await this.#readRun())?.is_paused === 1) sinceMs = null;
      else if (clock.monotonicMs() - sinceMs > maxInterruptionMs) {
        const pause_reason = runEngineMessages.waitedTooLong({
          minutes: maxInterruptionMs / 60_000,
          reason,
        });
        await this.#withStore(() => store.runs.change(this.#run, { is_paused: 1, pause_reason }));
        this.#hasTimedOut = true;
        sinceMs = null;
        onDidChangeRun(uuid);
      }
      await delay(clock, recheckMs);
    };
  }

  async #saveWaitMessage(item: RunItemRecord, message: string): Promise<void> {
    if (this.#waitMessages.get(item.item_index) === message) return;
    await this.#control.save({ ...item, message });
    this.#waitMessages.set(item.item_index, message);
  }

  async #attempt(item: RunItemRecord, creators: ResolvedItem['creators']): Promise<RunItemRecord> {
    const { clock, logger } = this.#options;
    const { run_uuid: uuid } = this.#run;
    // Tracks the last saved state, so that an internal error does not lose the item's task and audit log entry.
    let saved = item;
    const save = async (updated: RunItemRecord): Promise<void> => {
      await this.#control.save(updated);
      saved = updated;
    };
    try {
      const { api } = this.#work;
      const mismatch = api === null ? null : await findGuestMismatch(creators, api);
      if (mismatch !== null) return { ...item, ...mismatch, status: 'failed', ended_at_ms: clock.now() };
      return await this.#work.executeItem(item, { ...this.#control, save });
    } catch (error) {
      if (error instanceof RunOwnershipLostError || error instanceof RunInterruptedError) throw error;
      if (isStoreFailure(error)) throw new RunStoreError(uuid, error);
      // An internal error in one change affects only that change.
      logger.error('a change failed with an internal error', { run: uuid, index: item.item_index, error });
      const message = runEngineMessages.internalError();
      const result = changeResult('unknown', 'noReply', message, 'internal_error');
      return { ...saved, ...result, progress: null, ended_at_ms: clock.now() };
    }
  }

  #throwIfStopped(): void {
    if (this.#options.isStopped() || this.#failure !== null)
      throw new RunInterruptedError(`run ${this.#run.run_uuid}`);
  }

  async #readRun(): Promise<RunRecord | undefined> {
    return (await this.#withStore(() => this.#options.store.runs.find(this.#run.run_uuid)))?.run;
  }

  async #withStore<T>(action: () => Promise<T>): Promise<T> {
    try {
      return await this.#options.withStoreRetry(action);
    } catch (error) {
      throw new RunStoreError(this.#run.run_uuid, error);
    }
  }
}
