import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../../base/clock.ts';
import type { Disposable } from '../../../../base/lifecycle.ts';
import type { Logger } from '../../../../base/logger.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import type { IntentStore } from '../../../store/repositories/intentStore.ts';
import type { RunItemRecord, RunRecord, RunWithItems } from '../../../store/repositories/runRepository.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { RunInterruptedError, RunOwnershipLostError, RunStoreError } from '../runErrors.ts';
import { withImplicitDependencies } from './dependencies.ts';
import { runEngineMessages } from './runEngineMessages.ts';
import { leaseMs, renewLease } from './runLease.ts';
import { planEvent } from './runView.ts';
import { type RunWork, RunWorker } from './runWorker.ts';
import { createStoreRetry } from './storeRetry.ts';

/** Manages runs, which are stored sequences of Proxmox changes that can be paused, resumed and canceled. */

export interface RunEngineOptions {
  readonly store: IntentStore;
  readonly journal: AuditJournal;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Identifies this process among those that share the store. */
  readonly owner: string;
  /** Whether an error means that the database server did not respond. A run then waits until it is available again. */
  readonly isStoreUnavailable: (error: unknown) => boolean;
  /** Called with the ID of a run after each change to it. */
  readonly onDidChangeRun: (uuid: string) => void;
}

export interface NewRun {
  readonly uuid: string;
  readonly cluster: IntentCluster;
  readonly actor: IntentActor;
  /** Distinguishes a repeated request from a different one with the same run ID. */
  readonly requestHash: string;
  readonly planHash: string | null;
  readonly items: readonly RunItemRecord[];
  /** The action name of the run in the audit log. */
  readonly action: string;
  /** Maximum number of concurrent items. */
  readonly concurrency: number;
  /** Whether the run continues with its remaining items after an interruption. */
  readonly canContinue?: boolean;
  /** The node that the run drains. */
  readonly drainNode?: string | null;
}

export type { RunControl } from './runWorker.ts';

const alreadyFinishedMessages = {
  cancel: runEngineMessages.cannotCancel,
  pause: runEngineMessages.cannotPause,
  resume: runEngineMessages.cannotResume,
} as const;
/** Stores, starts, pauses, cancels and takes over runs. */
export class RunEngine {
  readonly #options: RunEngineOptions;
  readonly #running = new Map<string, Promise<void>>();
  #isDisposed = false;

  constructor(options: RunEngineOptions) {
    this.#options = options;
  }

  /**
   * Returns the run that the same request started earlier, or `null`. Rejects with 409 if another request used the
   * ID.
   */
  async findExisting(uuid: string, requestHash: string): Promise<RunWithItems | null> {
    const found = await this.#options.store.runs.find(uuid);
    return found === null ? null : requireSameRequest(found, requestHash);
  }

  /** Starts a run, or returns the run that an identical concurrent request just started. */
  async begin(newRun: NewRun, work: RunWork): Promise<RunWithItems> {
    const { store, clock, journal } = this.#options;
    const { uuid, cluster, actor, requestHash, planHash } = newRun;
    const items = withImplicitDependencies(newRun.items);
    const entry = await journal.begin({
      actor: actor.actor,
      keyId: actor.keyId,
      action: newRun.action,
      cluster: cluster.key,
      target: `run/${uuid}`,
      details: { changes: items.length, plan_hash: planHash, run_uuid: uuid },
    });
    const nowMs = clock.now();
    const run: RunRecord = {
      run_uuid: uuid,
      request_hash: requestHash,
      cluster: cluster.key,
      actor: actor.actor,
      plan_hash: planHash,
      state: 'running',
      overall: null,
      cancel_requested: 0,
      is_paused: 0,
      created_at_ms: nowMs,
      ended_at_ms: null,
      lease_owner: `${this.#options.owner}/${randomUUID()}`,
      lease_expires_at_ms: nowMs + leaseMs,
      audit_entry_id: entry,
      key_id: newRun.canContinue === true ? actor.keyId : null,
      at_once: newRun.concurrency,
      active_at_ms: nowMs,
      pause_reason: null,
      drain_node: newRun.drainNode ?? null,
      remaining_json: null,
    };
    if (!(await store.runs.create(run, items, planEvent({ run, items })))) {
      await journal.complete(entry, {
        result: 'skipped',
        outcome: { note: runEngineMessages.runExists({ uuid }) },
      });
      const existing = await store.runs.find(uuid);
      if (existing === null)
        throw new ChangeRejectedError(409, 'run_uuid_reused', runEngineMessages.runExists({ uuid }));
      return requireSameRequest(existing, requestHash);
    }
    void this.#start({ run, items }, work);
    return { run, items };
  }

  /**
   * Takes over a run whose lease has expired, unless another process claims it first. Resolves when this process
   * stops working on the run.
   */
  async takeOver(uuid: string, work: RunWork): Promise<void> {
    const { store, clock, owner } = this.#options;
    if (this.#running.has(uuid)) return;
    const ownedRun = { run_uuid: uuid, lease_owner: `${owner}/${randomUUID()}` };
    if (!(await store.runs.takeOver(uuid, ownedRun.lease_owner, clock.now(), clock.now() + leaseMs))) return;
    await renewLease(ownedRun, { runs: store.runs, clock });
    const found = await store.runs.find(uuid);
    if (found?.run.lease_owner !== ownedRun.lease_owner) return;
    // Earlier releases stored no dependencies.
    await this.#start({ run: found.run, items: withImplicitDependencies(found.items) }, work);
  }

  /**
   * Resolves when this process has finished a run or the timeout has passed; immediately if it is not working on the
   * run.
   */
  async waitUntilSettled(uuid: string, timeoutMs: number): Promise<void> {
    const running = this.#running.get(uuid);
    if (running === undefined) return;
    const { clock } = this.#options;
    let timer: Disposable | null = null;
    const timeout = new Promise<void>((resolve) => {
      timer = clock.setTimeout(resolve, timeoutMs);
    });
    await Promise.race([running, timeout]).finally(() => timer?.dispose());
  }

  /** Whether this process has a run in progress. */
  get isBusy(): boolean {
    return this.#running.size > 0;
  }

  /** Resolves when this process has no runs in progress. */
  async allSettled(): Promise<void> {
    while (this.#running.size > 0) await Promise.all(this.#running.values());
  }

  /** Returns whether this process is working on a run, regardless of its lease. */
  isWorkingOn(uuid: string): boolean {
    return this.#running.has(uuid);
  }

  /** Cancels the items that have not started. This works without write access, because it only prevents changes. */
  cancel(uuid: string, actor: IntentActor): Promise<RunWithItems> {
    return this.#runControlAction(uuid, actor, 'cancel', () =>
      this.#options.store.runs.setControlFlags(uuid, { cancel_requested: 1 }),
    );
  }

  /** Starts no further items until {@link resume}. Items in progress run to completion. */
  pause(uuid: string, actor: IntentActor): Promise<RunWithItems> {
    return this.#runControlAction(uuid, actor, 'pause', () =>
      this.#options.store.runs.setControlFlags(uuid, { is_paused: 1 }),
    );
  }

  /** Continues a run that a user or the aggregator paused. */
  resume(uuid: string, actor: IntentActor): Promise<RunWithItems> {
    const { store, clock } = this.#options;
    return this.#runControlAction(uuid, actor, 'resume', () =>
      store.runs.setControlFlags(uuid, { is_paused: 0, pause_reason: null, active_at_ms: clock.now() }),
    );
  }

  async #runControlAction(
    uuid: string,
    actor: IntentActor,
    action: 'cancel' | 'pause' | 'resume',
    change: () => Promise<void>,
  ): Promise<RunWithItems> {
    const { journal, store } = this.#options;
    const found = await store.runs.find(uuid);
    if (found === null)
      throw new ChangeRejectedError(404, 'run_unknown', runEngineMessages.runUnknown({ uuid }));
    if (found.run.state === 'done')
      throw new ChangeRejectedError(409, 'run_ended', alreadyFinishedMessages[action]({ uuid }));
    const entry = await journal.begin({
      actor: actor.actor,
      keyId: actor.keyId,
      action: `intent_run_${action}`,
      cluster: found.run.cluster,
      target: `run/${uuid}`,
      details: { run_uuid: uuid },
    });
    await change();
    await journal.complete(entry, { result: 'succeeded' });
    this.#options.onDidChangeRun(uuid);
    return (await store.runs.find(uuid)) ?? found;
  }

  /** Stops starting items and following tasks, and resolves when the work in progress has stopped. */
  async dispose(): Promise<void> {
    this.#isDisposed = true;
    await Promise.all(this.#running.values());
  }

  #start(found: RunWithItems, work: RunWork): Promise<void> {
    const { store, logger } = this.#options;
    const { run_uuid: uuid } = found.run;
    const isStopped = (): boolean => this.#isDisposed;
    const withStoreRetry = createStoreRetry({ ...this.#options, isStopped });
    const running = new RunWorker(found, work, { ...this.#options, withStoreRetry, isStopped })
      .run()
      .catch(async (error: unknown) => {
        if (error instanceof RunOwnershipLostError) return logger.warn(error.message, { run: uuid });
        if (error instanceof RunStoreError) logger.warn(error.message, { run: uuid, error: error.cause });
        else if (!(error instanceof RunInterruptedError))
          logger.error('a run failed with an internal error; it will be recovered', { run: uuid, error });
        await store.runs.change(found.run, { lease_expires_at_ms: 0 });
      })
      .catch((error: unknown) => logger.error('could not release the lease of a run', { run: uuid, error }))
      .finally(() => this.#running.delete(uuid));
    this.#running.set(uuid, running);
    return running;
  }
}

function requireSameRequest(found: RunWithItems, requestHash: string): RunWithItems {
  if (found.run.request_hash !== requestHash)
    throw new ChangeRejectedError(
      409,
      'run_uuid_reused',
      runEngineMessages.uuidReused({ uuid: found.run.run_uuid }),
    );
  return found;
}
