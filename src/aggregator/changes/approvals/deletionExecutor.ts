import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import type { DeletionTarget } from '../../../contract/intent/deletionRequest.ts';
import type { AuditJournal } from '../../audit/auditJournal.ts';
import type { DeletionRecord, DeletionStep, DeletionStore } from '../../store/deletionRepository.ts';
import type { IntentActor, MayAct } from '../intentActor.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { IntentRefusal } from '../intentRefusal.ts';
import { type ReadIntentSettings, requireWrites } from '../intentSettings.ts';
import type { Dispatch } from '../tasks/taskJob.ts';
import type { TaskRunner } from '../tasks/taskRunner.ts';
import { actionOf } from './actions/guardedActions.ts';
import { decidePermission, hasApproval, mayExecute } from './allowances.ts';
import type { DeletionService, JournalActor } from './deletionService.ts';
import type { LiveGuest } from './guestSnapshot.ts';
import { lookBeforeOrder, passesByItself } from './lastLook.ts';
import { orderTakenBack } from './orderTakenBack.ts';
import { requireTarget } from './requestGuards.ts';
import { RequestTakenOver, RequestTask } from './requestTask.ts';
import { byItself, takenBy } from './stepTaker.ts';

export interface DeletionExecutorOptions {
  readonly store: DeletionStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly requests: DeletionService;
  readonly mayAct: MayAct;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Names this process among those that share the store. */
  readonly owner: string;
  readonly leaseMs: number;
  readonly taskRunner: TaskRunner;
}

/** A request about to be sent, and its guest at the last look. */
interface Announced {
  readonly record: DeletionRecord;
  readonly live: LiveGuest;
}

interface Order extends JournalActor {
  readonly orderedMs: number;
  /** Whether it may wait for what passes by itself. Who gives an order now is told instead, and gives it again. */
  readonly mayWait: boolean;
}

/** Lease of a request whose order is being sent, milliseconds: longer than any call's deadline. */
const sendLeaseMs = 120_000;

/** How long an order stands that a stopped server did not give, milliseconds. */
const orderStandsMs = 15 * 60_000;

/**
 * Carries out approved requests, each once. The order holds whatever dies in between: the request is claimed in
 * the store, the journal entry is written, the moment of sending is written, and only then is Proxmox asked. Whoever finds
 * a request whose worker died therefore knows whether Proxmox may have been asked, and never asks it a second time.
 */
export class DeletionExecutor {
  readonly #options: DeletionExecutorOptions;
  readonly #running = new Map<number, Promise<void>>();
  /** Requests between their claim and Proxmox's answer. */
  readonly #sending = new Set<number>();
  #isDisposed = false;

  constructor(options: DeletionExecutorOptions) {
    this.#options = options;
  }

  /** Gives the order and answers with its job once Proxmox took it. Its end is seen in the request. */
  async execute(id: number, actor: IntentActor, target: DeletionTarget): Promise<DeletionRecord> {
    const { clock, journal, requests } = this.#options;
    const record = await requests.find(id);
    const cluster = requests.clusterOf(record);
    const settings = await this.#options.settings();
    await requests.requireWrites(record, cluster, settings, actor, 'deletion_request_execute');
    const person = mayExecute({ ...record, state: 'approved' }, actor, settings);
    if (!person.allowed && person.code === 'permission_missing')
      throw new IntentRefusal(403, person.code, person.message ?? 'Not allowed.');
    requireTarget(record, target);
    const allowance = mayExecute(record, actor, settings);
    if (!allowance.allowed) {
      if (allowance.code !== 'wrong_state')
        await journal.complete(
          await journal.begin(requests.journalAction(record, actor, 'deletion_request_execute')),
          { result: 'blocked', outcome: { reason: allowance.code } },
        );
      throw new IntentRefusal(
        allowance.code === 'wrong_state' ? 409 : 403,
        allowance.code ?? 'wrong_state',
        allowance.message ?? 'Not allowed.',
      );
    }
    await requests.requireInTime(record, 'was approved and not executed in time');
    await lookBeforeOrder(record, cluster, requests.guests);

    const orderedMs = clock.now();
    const order = { ...actor, orderedMs, mayWait: false };
    return this.#carryOut(record, cluster, order, (entry) => takenBy(actor, entry));
  }

  /**
   * Goes on with an order that a stopped server did not give, as soon as nothing stands against it that passes by itself.
   * Whatever else stands against it ends the order and leaves the request approved, with the reason.
   */
  async goOn(waiting: DeletionRecord): Promise<void> {
    const { store, clock, requests, settings } = this.#options;
    const { id, executed_by: actor, executed_at_ms: orderedMs, error: reason } = waiting;
    if (actor === null || orderedMs === null || this.#sending.has(id)) return;
    const nowMs = clock.now();
    if (nowMs - orderedMs >= orderStandsMs) {
      const late = `${reason === null ? '' : `${reason} `}The order is ${orderStandsMs / 60_000} minutes old by now. Execute it again.`;
      await store.change(waiting, { ...orderTakenBack, error: late, updated_at_ms: nowMs }, byItself(late));
      return;
    }
    let cluster: IntentCluster;
    try {
      cluster = requests.clusterOf(waiting);
      const rules = await settings();
      requireWrites(rules, cluster);
      const { allowed, code, message } = hasApproval(waiting, rules);
      if (!allowed) throw new IntentRefusal(403, code ?? 'not_authorized', message ?? 'Not approved.');
      const action = actionOf(waiting);
      if (!(await this.#options.mayAct(actor, [action.permission(waiting.kind), decidePermission])))
        throw new IntentRefusal(
          403,
          'key_revoked',
          `${actor} gave the order and has no key any more that may do so. Nothing was ${action.done}. Somebody else can execute it.`,
        );
      await lookBeforeOrder(waiting, cluster, requests.guests);
    } catch (error) {
      if (!(error instanceof IntentRefusal)) throw error;
      return this.#leaveApproved(waiting, error, true);
    }
    try {
      const order = { actor, keyId: null, orderedMs, mayWait: true };
      await this.#carryOut(waiting, cluster, order, (entry) => byItself('goes on after the restart', entry));
    } catch (error) {
      // Its reason stands in the request.
      if (!(error instanceof IntentRefusal)) throw error;
    }
    await this.settled(id);
  }

  /** Claims a request, writes the order down and gives it. */
  async #carryOut(
    record: DeletionRecord,
    cluster: IntentCluster,
    order: Order,
    step: (auditEntry: string) => DeletionStep,
  ): Promise<DeletionRecord> {
    const { store, clock, requests, leaseMs } = this.#options;
    const { id } = record;
    const nowMs = clock.now();
    // Whoever finds this request after us can complete the entry, however far we came.
    const auditEntry = randomUUID();
    const claimed = await store.change(
      record,
      {
        state: 'executing',
        executed_by: order.actor,
        executed_at_ms: order.orderedMs,
        updated_at_ms: nowMs,
        executor_run_uuid: randomUUID(),
        // That of an order that Proxmox refused before.
        upid: null,
        audit_entry_id: auditEntry,
        lease_owner: this.#token(),
        lease_expires_at_ms: nowMs + leaseMs,
        error: null,
      },
      step(auditEntry),
    );
    if (claimed === null) return requests.raced(id);
    this.#sending.add(id);
    try {
      const announced = await this.#announce(claimed, order, cluster).catch(async (error: unknown) => {
        if (error instanceof IntentRefusal) await this.#leaveApproved(claimed, error, order.mayWait);
        throw error;
      });
      return await this.#send(announced, cluster);
    } finally {
      this.#sending.delete(id);
    }
  }

  /** Brings a request whose worker died to its end. Never gives an order that may have been given. */
  async recover(abandoned: DeletionRecord): Promise<void> {
    const { store, clock, requests } = this.#options;
    // A lease that ended because renewing it failed does not make this process dead.
    if (this.#sending.has(abandoned.id) || this.#running.has(abandoned.id)) return;
    const nowMs = clock.now();
    const record = await store.change(abandoned, {
      lease_owner: this.#token(),
      lease_expires_at_ms: nowMs + this.#options.leaseMs,
    });
    if (record === null) return;
    if (record.destroy_sent_at_ms === null) return this.#takeUp(record);
    const task = this.#taskOf(record, requests.clusterOf(record));
    this.#keep(
      record,
      task.finish(
        record.upid === null
          ? task.unconfirmed('the server stopped before it got the answer')
          : { state: 'accepted', upid: record.upid, isAdopted: false },
      ),
    );
    await this.settled(record.id);
  }

  /** Resolves once a request that this process works on has ended; at once for any other. */
  async settled(id: number): Promise<void> {
    await this.#running.get(id);
  }

  /** Stops following; what Proxmox was asked goes on there and is taken up again after the next start. */
  async dispose(): Promise<void> {
    this.#isDisposed = true;
    await Promise.all(this.#running.values());
  }

  /** A request whose worker died before it asked Proxmox for anything stays approved, and its order stands: see {@link goOn}. */
  async #takeUp(abandoned: DeletionRecord): Promise<void> {
    const { store, clock, journal } = this.#options;
    const note = 'the server stopped before Proxmox got the order; the request stays approved';
    if (abandoned.audit_entry_id !== null)
      await journal.complete(abandoned.audit_entry_id, { result: 'skipped', outcome: { note } });
    const { executed_by, executed_at_ms } = abandoned;
    const approved = await store.change(
      abandoned,
      { ...orderTakenBack, executed_by, executed_at_ms, updated_at_ms: clock.now() },
      byItself(note),
    );
    if (approved !== null) await this.goOn(approved);
  }

  /** Leaves a request approved, with the reason, whose order did not come to Proxmox. */
  async #leaveApproved(seen: DeletionRecord, refusal: IntentRefusal, mayWait: boolean): Promise<void> {
    const { store, clock, journal, requests } = this.#options;
    // The look notes where a guest has moved.
    const record = await requests.find(seen.id);
    if (record.state !== seen.state || record.lease_owner !== seen.lease_owner) return;
    const { detail: error, reason } = refusal;
    const stands = mayWait && passesByItself(refusal);
    if (stands && record.state === 'approved' && record.error === error) return;
    if (record.audit_entry_id !== null && reason !== 'journal_unavailable')
      await journal.complete(record.audit_entry_id, {
        result: 'blocked',
        message: error,
        outcome: { reason },
      });
    const { executed_by, executed_at_ms } = record;
    const order = stands ? { executed_by, executed_at_ms } : {};
    await store.change(
      record,
      { ...orderTakenBack, ...order, error, updated_at_ms: clock.now() },
      byItself(error),
    );
  }

  /** Everything between the claim and the call: the journal, the last look, the moment of sending. */
  async #announce(claimed: DeletionRecord, actor: JournalActor, cluster: IntentCluster): Promise<Announced> {
    const { clock, journal, requests } = this.#options;
    const { id, audit_entry_id: auditEntry } = claimed;
    try {
      await journal.begin({
        ...requests.journalAction(claimed, actor, 'deletion_request_execute', {
          authorizer: claimed.authorizer,
          run_uuid: claimed.executor_run_uuid,
        }),
        ...(auditEntry === null ? {} : { entryId: auditEntry }),
      });
    } catch (error) {
      this.#options.logger.error('the audit journal could not be written; nothing was done', {
        request: id,
        error,
      });
      throw new IntentRefusal(
        503,
        'journal_unavailable',
        `Request ${id}: the audit journal could not be written, so nothing was ${actionOf(claimed).done}.`,
      );
    }
    // The last look comes after the claim, when nobody else works on this request any more.
    const live = await lookBeforeOrder(claimed, cluster, requests.guests);
    requireWrites(await this.#options.settings(), cluster);
    const nowMs = clock.now();
    const sent = await this.#options.store.change(claimed, {
      destroy_sent_at_ms: nowMs,
      was_running: live.status === 'running' ? 1 : 0,
      lease_expires_at_ms: nowMs + sendLeaseMs,
    });
    return { record: sent ?? (await requests.raced(id)), live };
  }

  async #send({ record, live }: Announced, cluster: IntentCluster): Promise<DeletionRecord> {
    const action = actionOf(record);
    const task = this.#taskOf(record, cluster);
    let dispatch: Dispatch;
    try {
      dispatch = await task.dispatch(() => action.send(record, live, cluster));
    } catch (error) {
      if (error instanceof RequestTakenOver) return this.#options.requests.find(record.id);
      throw error;
    }
    if (dispatch.state === 'refused') {
      const reason = dispatch.failure.message;
      await task.leaveApproved(`Proxmox refused: ${reason}. Nothing was ${action.done}.`);
      throw new IntentRefusal(
        502,
        'proxmox_error',
        `${record.cluster}: guest ${record.vmid} was not ${action.done}. Proxmox: ${reason}. The request stays approved.`,
      );
    }
    const sent = task.record;
    this.#keep(sent, task.finish(dispatch));
    return sent;
  }

  #taskOf(record: DeletionRecord, cluster: IntentCluster): RequestTask {
    return new RequestTask(record, cluster, { ...this.#options, isStopped: () => this.#isDisposed });
  }

  /** Names this piece of work, so that it is told from an earlier one of the same process. */
  #token(): string {
    return `${this.#options.owner}/${randomUUID()}`;
  }

  #keep(record: DeletionRecord, work: Promise<void>): void {
    const kept = work
      .catch((error: unknown) =>
        this.#options.logger.error('an approved request could not be followed; it is taken up again later', {
          request: record.id,
          error,
        }),
      )
      .finally(() => this.#running.delete(record.id));
    this.#running.set(record.id, kept);
  }
}
