import type { Clock } from '../../../../base/clock.ts';
import type { Logger } from '../../../../base/logger.ts';
import { waitWithTimeout } from '../../../../base/waitWithTimeout.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import { AuditUnavailableError } from '../../../store/audit/auditUnavailableError.ts';
import type { RollingRecord, RollingStore } from '../../../store/repositories/rollingRepository.ts';
import { isStoreFailure } from '../../../store/storeFailure.ts';
import type { ActorLookup } from '../../facts/intentActor.ts';
import { advanceRun, pauseRun } from './advanceRun.ts';
import { settleOperation } from './childOperation.ts';
import { findLeftovers } from './leftovers.ts';
import { hasRebooted, type RollingCluster, readLiveState } from './liveState.ts';
import { rollingMessages } from './rollingMessages.ts';
import { currentStep, parseRunState, type RollingRunState, rebootingNode } from './rollingState.ts';
import type { RunContext } from './stepContext.ts';

/** Executes the steps of one rolling update while this process holds its lease. */

export interface RollingWorkerOptions {
  readonly store: RollingStore;
  readonly intent: RunContext['intent'];
  readonly journal: AuditJournal;
  readonly findActorByKey: ActorLookup;
  readonly clusterOf: (key: string) => RollingCluster | null;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The polling interval while a run is waiting. */
  readonly pollMs: number;
  /** Called after each change to a run. */
  readonly onDidSave: () => void;
}

/** How often the leftovers of a paused run are checked. */
const leftoverIntervalMs = 15_000;

/** The run was changed by a user or taken over while it was being evaluated. */
class StaleStateError extends Error {}

/** Drives one rolling update for as long as this process holds its lease. */
export class RollingWorker {
  readonly uuid: string;
  readonly owner: string;
  readonly #options: RollingWorkerOptions;
  #wakeUp = (): void => undefined;
  #leftoversCheckedMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;

  constructor(uuid: string, owner: string, options: RollingWorkerOptions) {
    this.uuid = uuid;
    this.owner = owner;
    this.#options = options;
  }

  /** Resolves when the run has ended, the lease is lost, or {@link stop} was called. Never rejects. */
  async run(): Promise<void> {
    const { store, clock, logger, pollMs } = this.#options;
    while (!this.#isStopped) {
      const wakeSignal = new Promise<void>((resolve) => {
        this.#wakeUp = resolve;
      });
      try {
        const record = await store.find(this.uuid);
        if (record === null || record.ended_at_ms !== null) return;
        if (record.lease_owner !== this.owner || record.lease_expires_at_ms <= clock.now()) return;
        if (await this.#evaluate(record)) continue;
      } catch (error) {
        if (error instanceof StaleStateError) continue;
        logger.warn('could not advance a rolling update', { run: this.uuid, error });
      }
      await waitWithTimeout(wakeSignal, clock, pollMs);
    }
  }

  /** Evaluates the run without waiting for the next poll. */
  wake(): void {
    this.#wakeUp();
  }

  stop(): void {
    this.#isStopped = true;
    this.wake();
  }

  /** Returns whether the run can advance again immediately. */
  async #evaluate(record: RollingRecord): Promise<boolean> {
    const { store, intent, clock, logger, clusterOf, onDidSave } = this.#options;
    const state = parseRunState(record);
    let stored = record;
    const save = async (): Promise<void> => {
      const saved = await store.update(
        stored,
        JSON.stringify(state),
        state.result === null ? null : clock.now(),
      );
      if (saved === null) throw new StaleStateError();
      stored = saved;
      onDidSave();
    };
    const cluster = clusterOf(record.cluster);
    const failure = await settleOperation(state, intent.store.runs);
    if (failure !== null) pauseRun(state, failure, clock.now());
    let canAdvance = false;
    if (state.isCancelRequested || (currentStep(state) === null && state.pause === null)) {
      if (await hasNoPendingWork(state, cluster)) await this.#end(record, state, cluster, save);
    } else if (cluster === null) this.stop();
    else if (state.pause === null) {
      const saveBeforeCall = (): Promise<void> =>
        this.#isStopped ? Promise.reject(new StaleStateError()) : save();
      try {
        canAdvance = await advanceRun({
          ...this.#options,
          uuid: this.uuid,
          state,
          cluster,
          save: saveBeforeCall,
        });
      } catch (error) {
        if (
          error instanceof StaleStateError ||
          error instanceof AuditUnavailableError ||
          isStoreFailure(error)
        )
          throw error;
        logger.error('a rolling update failed with an internal error', { run: this.uuid, error });
        pauseRun(state, rollingMessages.internalError.message(), clock.now());
      }
    }
    if (state.pause === null) this.#leftoversCheckedMs = Number.NEGATIVE_INFINITY;
    else if (state.result === null && clock.monotonicMs() - this.#leftoversCheckedMs >= leftoverIntervalMs) {
      state.leftovers = await findLeftovers(state, cluster);
      this.#leftoversCheckedMs = clock.monotonicMs();
    }
    if (JSON.stringify(state) !== stored.state_json) await save();
    return canAdvance;
  }

  async #end(
    { cluster: key }: RollingRecord,
    state: RollingRunState,
    cluster: RollingCluster | null,
    save: () => Promise<void>,
  ): Promise<void> {
    const { journal } = this.#options;
    state.result = currentStep(state) === null ? 'succeeded' : 'cancelled';
    state.leftovers = await findLeftovers(state, cluster);
    state.wait = null;
    await save();
    const entry = await journal.begin({
      actor: state.key.actor,
      keyId: state.key.id,
      action: 'rolling_update_end',
      cluster: key,
      target: `rolling-update/${this.uuid}`,
    });
    const outcome = { result: state.result, leftovers: state.leftovers.map(({ message }) => message.text) };
    await journal.complete(entry, { result: 'succeeded', outcome });
  }
}

/**
 * Returns whether a run may release its cluster. A node that is about to go down still looks healthy, so another run
 * must not start before the outage is visible.
 */
async function hasNoPendingWork(state: RollingRunState, cluster: RollingCluster | null): Promise<boolean> {
  if (state.operation === null) return true;
  const node = rebootingNode(state);
  if (cluster === null || node === undefined) return false;
  if ((await hasRebooted(cluster, node)) === true) return true;
  const live = await orNull(readLiveState(cluster.api));
  return live?.facts.nodes.some(({ name, online }) => name === node.name && online === false) === true;
}
