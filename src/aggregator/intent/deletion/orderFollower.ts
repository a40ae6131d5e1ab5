import { type Clock, delay } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { redactText } from '../../../base/redact.ts';
import type { Outcome } from '../../../contract/intent/outcome.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { AuditJournal } from '../../audit/auditJournal.ts';
import type { DeletionPatch, DeletionRecord, DeletionStore } from '../../store/deletionRepository.ts';
import { type Evidence, unknownEnd } from '../actions/guardedAction.ts';
import { actionOf } from '../actions/guardedActions.ts';
import { findTasks, settleMs } from '../apply/findTask.ts';
import { followTask, type TaskEnd } from '../apply/followTask.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { IntentRefusal } from '../intentRefusal.ts';
import { isNumberFree } from '../probe/guestNumber.ts';
import type { DeletionService } from './deletionService.ts';
import type { LiveGuest } from './guestSnapshot.ts';
import { orderTakenBack } from './orderTakenBack.ts';
import { byItself } from './stepTaker.ts';

export interface OrderFollowerOptions {
  readonly store: DeletionStore;
  readonly journal: AuditJournal;
  readonly requests: DeletionService;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly leaseMs: number;
  readonly taskPauseMs: number;
}

/**
 * How long a node may be silent about an order while the rest of its cluster answers, milliseconds: well above fencing
 * and a restart. A cluster that is away as a whole is waited for without end.
 */
const nodePatienceMs = 15 * 60_000;

/**
 * Learns how the orders of approved requests ended, and writes it down. Sends nothing. A good end needs a task that ended well or
 * the guest itself as proof; that nothing was done needs the guest and the node's clock.
 */
export class OrderFollower {
  readonly #options: OrderFollowerOptions;
  #isStopped = false;

  constructor(options: OrderFollowerOptions) {
    this.#options = options;
  }

  /** Gives up what is being followed, for another process or the next start. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Follows a task to its end. */
  async follow(record: DeletionRecord, cluster: IntentCluster, upid: string): Promise<void> {
    const { clock, taskPauseMs } = this.#options;
    let current = record;
    let endedMs: number | null = null;
    for (;;) {
      const end = await followTask(cluster.api, upid, {
        clock,
        pauseMs: taskPauseMs,
        patienceMs: nodePatienceMs,
        isStopped: () => this.#isStopped,
        onLook: async () => {
          current = await this.#renew(current);
        },
      });
      if (end.state === 'ok') {
        endedMs ??= clock.monotonicMs();
        const sinceEndS = (clock.monotonicMs() - endedMs) / 1000;
        const sinceSentS = (clock.now() - (current.destroy_sent_at_ms ?? clock.now())) / 1000;
        const good = { warnings: end.warnings, sinceSentS, sinceEndS };
        const judged = await actionOf(current).endWell(current, good, cluster);
        if (judged !== null) return this.end(current, judged.outcome, judged.message);
      } else if (end.state !== 'unknown' && (await this.#endByGuest(current, cluster, end))) return;
      if (this.#isStopped) return this.#release(current);
      if (end.state !== 'unknown') {
        // The guest reports how it ended, as soon as it can be read.
        endedMs ??= clock.monotonicMs();
        await delay(clock, taskPauseMs);
        current = await this.#renew(current);
        if (end.state === 'ok' || clock.monotonicMs() - endedMs < nodePatienceMs) continue;
      }
      if (await this.#endSilent(current, cluster, end.message)) return;
    }
  }

  /** Finds out what became of an order whose answer was lost. */
  async lookUp(record: DeletionRecord, cluster: IntentCluster, why: string): Promise<void> {
    const { clock, taskPauseMs } = this.#options;
    // When it was sent stands in the store by the clock of another process, or of this one before somebody set it.
    const beganMs = clock.monotonicMs();
    let current = record;
    let answeredMs = beganMs;
    for (;;) {
      if (this.#isStopped) return this.#release(current);
      try {
        const sentMs = current.destroy_sent_at_ms ?? clock.now();
        const { node, vmid } = current;
        const lost = { node, vmid, types: actionOf(current).taskTypes[current.kind], sentMs };
        const { upids, isSure } = await findTasks(cluster.api, lost, clock.now());
        const [upid = null] = upids;
        answeredMs = clock.monotonicMs();
        if (upid !== null) {
          current = await this.mustChange(current, { upid });
          return await this.follow(current, cluster, upid);
        }
        if (await isNumberFree(cluster.api, vmid))
          return await this.#judge(current, cluster, null, { kind: 'no_task', message: why });
        // Proxmox may still be at work on a call whose answer is out; only after that the task's absence says something.
        if (clock.monotonicMs() - beganMs >= settleMs)
          return isSure
            ? await this.#endWithoutTask(current, cluster, why)
            : await this.#endUnknown(
                current,
                `the answer was lost (${why}), and the time of ${node} cannot be compared with ours, so that its list of tasks proves nothing (the token may lack Sys.Audit, or our clock went back)`,
              );
      } catch (error) {
        if (!(error instanceof HttpFailure) && !(error instanceof IntentRefusal)) throw error;
        const isSilent = clock.monotonicMs() - answeredMs >= nodePatienceMs;
        if (isSilent && (await this.#endSilent(current, cluster, error.message))) return;
      }
      await delay(clock, taskPauseMs);
      current = await this.#renew(current);
    }
  }

  /** Writes the end of a request, after that of its journal entry. Rejects, and is done again later, when it cannot. */
  async end(record: DeletionRecord, outcome: Outcome, message: string | null): Promise<void> {
    const { store, clock, journal, logger } = this.#options;
    const state = outcome === 'done' || outcome === 'done_with_warnings' ? 'succeeded' : 'failed';
    const text = message === null ? null : redactText(message);
    const error = state === 'failed' ? text : null;
    const warning = outcome === 'done_with_warnings' ? text : null;
    if (record.audit_entry_id !== null)
      await journal.complete(record.audit_entry_id, {
        result: outcome === 'unknown' ? 'outcome_unknown' : state,
        message: text,
        outcome: { upid: record.upid, outcome, error, note: text },
      });
    const nowMs = clock.now();
    const ended = await store.change(
      record,
      { state, outcome, error, warning, updated_at_ms: nowMs, lease_owner: null, lease_expires_at_ms: null },
      byItself(text),
    );
    if (ended === null)
      logger.error('the end of a request could not be written: another process has the request', {
        request: record.id,
      });
  }

  /**
   * Leaves a request approved whose order changed nothing, with the reason: what was agreed to still is. Nothing is ordered again
   * before somebody does that, and then the guest is looked at again.
   */
  async takeBack(record: DeletionRecord, message: string | null): Promise<void> {
    const { store, clock, journal } = this.#options;
    if (record.audit_entry_id !== null)
      await journal.complete(record.audit_entry_id, {
        result: 'failed',
        message,
        outcome: { outcome: 'refused', note: message },
      });
    await store.change(
      record,
      { ...orderTakenBack, error: message, updated_at_ms: clock.now() },
      byItself(message),
    );
  }

  /**
   * Whether an error to the call really means that nothing began: no task runs and the guest is whole. Proxmox starts the
   * worker before it notes the task, so an error may come with a task that goes on.
   */
  async hasNotBegun(record: DeletionRecord, cluster: IntentCluster): Promise<boolean> {
    const { clock, taskPauseMs, requests } = this.#options;
    const { node, vmid } = record;
    const call = {
      node,
      vmid,
      types: actionOf(record).taskTypes[record.kind],
      sentMs: record.destroy_sent_at_ms ?? clock.now(),
    };
    try {
      for (const isLast of [false, true]) {
        const { upids, isSure } = await findTasks(cluster.api, call, clock.now());
        if (upids.length > 0 || !isSure) return false;
        const live = await requests.guests.read(cluster, record);
        if (live === null || live.lock === actionOf(record).lock) return false;
        if (!isLast) await delay(clock, taskPauseMs);
      }
      return true;
    } catch (error) {
      if (error instanceof HttpFailure || error instanceof IntentRefusal) return false;
      throw error;
    }
  }

  async mustChange(record: DeletionRecord, patch: DeletionPatch): Promise<DeletionRecord> {
    const changed = await this.#options.store.change(record, patch);
    if (changed === null) throw new Error(`deletion request ${record.id} is in another process's hands`);
    return changed;
  }

  /** Ends a request by what its action makes of the guest as it is now. */
  async #judge(
    record: DeletionRecord,
    cluster: IntentCluster,
    live: LiveGuest | null,
    evidence: Evidence,
  ): Promise<void> {
    const { outcome, message } = await actionOf(record).judge(record, live, evidence, cluster);
    return outcome === 'refused' ? this.takeBack(record, message) : this.end(record, outcome, message);
  }

  /**
   * Ends a request whose task ended badly by what is left of the guest: a destroy can fail after everything was removed. `false`
   * while the guest cannot be read.
   */
  async #endByGuest(
    record: DeletionRecord,
    cluster: IntentCluster,
    end: Extract<TaskEnd, { state: 'failed' | 'abandoned' }>,
  ): Promise<boolean> {
    let live: LiveGuest | null;
    try {
      live = await this.#options.requests.guests.read(cluster, record);
    } catch (error) {
      if (error instanceof IntentRefusal) return false;
      throw error;
    }
    await this.#judge(record, cluster, live, {
      kind: end.state === 'abandoned' ? 'task_lost' : 'task_failed',
      message: end.message,
    });
    return true;
  }

  /** There is no task. A guest that has the number need not be the same one. */
  async #endWithoutTask(record: DeletionRecord, cluster: IntentCluster, why: string): Promise<void> {
    const live = await this.#options.requests.guests.read(cluster, record);
    await this.#judge(record, cluster, live, { kind: 'no_task', message: why });
  }

  /**
   * Ends a request whose node is silent, by what the rest of the cluster knows. `false` while nobody answers: then
   * there is nothing to say.
   */
  async #endSilent(record: DeletionRecord, cluster: IntentCluster, why: string): Promise<boolean> {
    let isGone: boolean;
    try {
      isGone = await isNumberFree(cluster.api, record.vmid);
    } catch (error) {
      if (error instanceof HttpFailure) return false;
      throw error;
    }
    if (isGone) await this.#judge(record, cluster, null, { kind: 'no_task', message: why });
    else
      await this.#endUnknown(
        record,
        `${record.node} has not reported on it for ${nodePatienceMs / 60_000} minutes (${why}), while its cluster still lists the guest`,
      );
    return true;
  }

  #endUnknown(record: DeletionRecord, why: string): Promise<void> {
    const { outcome, message } = unknownEnd(record, actionOf(record).done, why);
    return this.end(record, outcome, message);
  }

  async #renew(record: DeletionRecord): Promise<DeletionRecord> {
    const nowMs = this.#options.clock.now();
    const left = (record.lease_expires_at_ms ?? 0) - nowMs;
    if (left > this.#options.leaseMs / 2) return record;
    return this.mustChange(record, { lease_expires_at_ms: nowMs + this.#options.leaseMs });
  }

  /** Gives the request up, so that the next process takes it over at once. */
  async #release(record: DeletionRecord): Promise<void> {
    await this.#options.store.change(record, { lease_expires_at_ms: 0 });
  }
}
