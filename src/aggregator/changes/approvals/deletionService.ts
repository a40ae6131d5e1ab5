import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import type {
  DeletionComparison,
  DeletionTarget,
  RequestAction,
  RequestTarget,
} from '../../../contract/intent/deletionRequest.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { AuditAction, AuditJournal } from '../../audit/auditJournal.ts';
import type { DeletionRecord, DeletionStore } from '../../store/deletionRepository.ts';
import { timeOfCluster } from '../clusterTime.ts';
import type { IntentActor } from '../intentActor.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { IntentRefusal } from '../intentRefusal.ts';
import { type IntentSettings, type ReadIntentSettings, requireWrites } from '../intentSettings.ts';
import { lackFindings } from '../preflight/rightsFindings.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import type { ActionWish, Obstacle } from './actions/guardedAction.ts';
import { actionOf, guardedActions, needOf } from './actions/guardedActions.ts';
import { mayApprove, mayReject } from './allowances.ts';
import { materialOf } from './guestSnapshot.ts';
import { sharedKeyRefusal } from './keyTrust.ts';
import { guestUnreadable, LiveGuests } from './liveGuests.ts';
import { PendingMarks } from './pendingMarks.ts';
import { requirePermission, requireTarget } from './requestGuards.ts';
import { type GuardedStep, neededSnapshotBlocker } from './snapshotGuard.ts';
import { byItself, takenBy } from './stepTaker.ts';

export interface DeletionServiceOptions {
  readonly store: DeletionStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly clusterOf: (key: string) => IntentCluster | null;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface DeletionWish extends ActionWish {
  readonly reason: string | null;
  readonly runUuid: string | null;
  /** Default: `destroy`. */
  readonly action?: RequestAction;
}

/** Who is on record for an entry of the journal. */
export type JournalActor = Pick<AuditAction, 'actor' | 'keyId'>;

const dayMs = 24 * 3600_000;

/** By how much the clocks of this server and of a cluster may differ, milliseconds. */
const clockSlackMs = 5 * 60_000;

/**
 * Deletion requests up to the decision: asked for by one, decided by another (safety model, invariants 3 and 4). Nothing
 * here changes a guest; that is the executor's.
 */
export class DeletionService {
  readonly #options: DeletionServiceOptions;

  readonly guests: LiveGuests;
  readonly marks: PendingMarks;

  constructor(options: DeletionServiceOptions) {
    this.#options = options;
    this.guests = new LiveGuests(options.store, options.clock);
    this.marks = new PendingMarks({ ...options, guests: this.guests });
  }

  /** Files a request with a snapshot of the guest, and marks the guest in Proxmox as far as that works. */
  async request(cluster: IntentCluster, actor: IntentActor, wish: DeletionWish): Promise<DeletionRecord> {
    const { store, clock, journal, logger } = this.#options;
    const settings = await this.#options.settings();
    requireWrites(settings, cluster);
    const action = guardedActions[wish.action ?? 'destroy'];
    requirePermission(actor, action.permission(wish.kind));
    const shared = sharedKeyRefusal(actor, settings);
    if (shared !== null) throw shared;
    const live = await this.guests.read(cluster, wish);
    if (live === null)
      throw new IntentRefusal(
        409,
        'guest_missing',
        `${cluster.key} has no guest ${wish.vmid}. Nothing was asked for.`,
      );
    if (live.snapshot.kind !== wish.kind || live.node !== wish.node)
      throw new IntentRefusal(
        409,
        'target_mismatch',
        `Guest ${wish.vmid} of ${cluster.key} is ${live.snapshot.kind} on ${live.node}, not ${wish.kind} on ${wish.node}. Nothing was asked for.`,
      );
    let target: RequestTarget | null;
    let obstacle: Obstacle | null;
    try {
      target = await action.findTarget(cluster, wish);
      const { vmid, kind, node } = wish;
      obstacle = await action.obstacleToAsk(
        { cluster: cluster.key, vmid, kind, node, target },
        live,
        cluster,
      );
      const [lack] = await lackFindings([needOf(action, vmid)], new ClusterProbe(cluster.api));
      obstacle ??= lack ?? null;
    } catch (error) {
      throw error instanceof HttpFailure ? guestUnreadable(cluster, wish.vmid, error) : error;
    }
    if (obstacle !== null)
      throw new IntentRefusal(409, obstacle.code, `${obstacle.message} Nothing was asked for.`);
    const entry = await this.#mustBegin({
      actor: actor.actor,
      keyId: actor.keyId,
      action: 'deletion_request_create',
      cluster: cluster.key,
      target: `${wish.kind}/${wish.vmid}`,
      details: {
        action: action.name,
        ...(target === null ? {} : { snapshot: target.name }),
        node: wish.node,
        name: live.snapshot.name,
        reason: wish.reason,
        ...(wish.runUuid === null ? {} : { run_uuid: wish.runUuid }),
      },
    });
    const nowMs = clock.now();
    const created = await store.create(
      {
        action: action.name,
        target,
        endpoint_id: cluster.endpointIds[0] ?? null,
        cluster: cluster.key,
        vmid: wish.vmid,
        node: wish.node,
        kind: wish.kind,
        name: live.snapshot.name,
        state: 'pending',
        created_at_ms: nowMs,
        updated_at_ms: nowMs,
        expires_at_ms: nowMs + settings.deletionTtlDays * dayMs,
        requested_by: actor.actor,
        reason: wish.reason,
        run_uuid: wish.runUuid,
        snapshot: live.snapshot,
      },
      takenBy(actor, entry, wish.reason),
    );
    if (created === null) {
      const open = await store.findOpen(cluster.key, wish.vmid);
      // The answer to an earlier try of the same run was lost with the connection to the store.
      if (open !== null && wish.runUuid !== null && open.run_uuid === wish.runUuid) {
        await journal.complete(entry, { result: 'skipped', outcome: { deletion_request_id: open.id } });
        return this.marks.put(open, cluster, actor);
      }
      await journal.complete(entry, { result: 'blocked', outcome: { reason: 'already_requested' } });
      throw new IntentRefusal(
        409,
        'already_requested',
        `Request ${open?.id ?? ''} is open for guest ${wish.vmid} of ${cluster.key}: it shall be ${open === null ? 'changed' : actionOf(open).done}. Nothing was asked for.`,
        { deletion_request_id: open?.id ?? null },
      );
    }
    // The request is filed; an entry that stays open says no less about it.
    await journal
      .complete(entry, { result: 'succeeded', outcome: { deletion_request_id: created.id } })
      .catch((error: unknown) =>
        logger.error('a filed deletion request could not be journaled', { request: created.id, error }),
      );
    return this.marks.put(created, cluster, actor);
  }

  /** The second person agrees. Nothing is done by it; a mark that is missing is put on the guest. */
  async approve(id: number, actor: IntentActor, target: DeletionTarget): Promise<DeletionRecord> {
    const { store, clock, journal } = this.#options;
    const record = await this.find(id);
    const cluster = this.clusterOf(record);
    const settings = await this.#options.settings();
    await this.requireWrites(record, cluster, settings, actor, 'deletion_request_approve');
    const begin = () => journal.begin(this.journalAction(record, actor, 'deletion_request_approve'));
    const permission = mayApprove({ ...record, state: 'pending' }, actor, settings);
    if (!permission.allowed) {
      await journal.complete(await begin(), { result: 'blocked', outcome: { reason: permission.code } });
      throw new IntentRefusal(403, permission.code ?? 'forbidden', permission.message ?? 'Not allowed.');
    }
    requireTarget(record, target);
    const state = mayApprove(record, actor, settings);
    if (!state.allowed)
      throw new IntentRefusal(409, state.code ?? 'wrong_state', state.message ?? 'Wrong state.');
    // The same decision again is no second one.
    if (record.state === 'approved') return record;
    await this.requireInTime(record, 'was not decided in time');
    const live = await this.guests.requireSame(record, cluster);
    // What is approved is what was asked for; another wish is another request.
    const changed = this.guests.materialChanges(record, live);
    if (changed.length > 0) {
      await journal.complete(await begin(), {
        result: 'blocked',
        outcome: { reason: 'guest_changed', changed },
      });
      throw new IntentRefusal(
        409,
        'guest_changed',
        `Guest ${record.vmid} of ${record.cluster} has changed since this was asked for (${changed.join(', ')}). Nothing was approved. Compare, reject this request and ask again.`,
        { changed },
      );
    }
    const entry = await begin();
    const nowMs = clock.now();
    const approved = await store.change(
      record,
      {
        state: 'approved',
        authorizer: actor.actor,
        approved_at_ms: nowMs,
        updated_at_ms: nowMs,
        // Who approves looks at the guest now; to act on it there is as much time again as there was to decide.
        expires_at_ms: nowMs + settings.deletionTtlDays * dayMs,
        approved_material: materialOf(live.snapshot),
      },
      takenBy(actor, entry),
    );
    await journal.complete(entry, { result: approved === null ? 'blocked' : 'succeeded' });
    if (approved === null) return this.raced(id);
    // The mark may have failed when it was asked for. It is what tells a container from another under its number.
    return this.marks.put(approved, cluster, actor);
  }

  /** Refuses a request, or takes one's own back. Needs no write switch: it keeps the guest. */
  async reject(id: number, actor: IntentActor, reason: string): Promise<DeletionRecord> {
    const { store, clock, journal } = this.#options;
    const record = await this.find(id);
    const permission = mayReject({ ...record, state: 'pending' }, actor);
    if (!permission.allowed)
      throw new IntentRefusal(403, permission.code ?? 'forbidden', permission.message ?? 'Not allowed.');
    const state = mayReject(record, actor);
    if (!state.allowed)
      throw new IntentRefusal(409, state.code ?? 'wrong_state', state.message ?? 'Wrong state.');
    if (record.state === 'rejected') return record;
    const entry = await journal.begin(
      this.journalAction(record, actor, 'deletion_request_reject', { reason }),
    );
    const nowMs = clock.now();
    const rejected = await store.change(
      record,
      { state: 'rejected', reject_reason: reason, updated_at_ms: nowMs },
      takenBy(actor, entry, reason),
    );
    await journal.complete(entry, { result: rejected === null ? 'blocked' : 'succeeded' });
    return rejected === null ? this.raced(id) : this.marks.takeOff(rejected);
  }

  /**
   * Rejects what nobody decided or executed in time, with the reason `TTL`. The cluster has to confirm the time: a machine that
   * starts with a wrong clock must not end what people wait for.
   */
  async expire(record: DeletionRecord): Promise<void> {
    if ((await this.#isOver(record)) === true) await this.#rejectByTime(record);
  }

  /** 409 when the time of a request is over, which rejects it. @param what happened to it, in words. */
  async requireInTime(record: DeletionRecord, what: string): Promise<void> {
    if (this.#options.clock.now() < record.expires_at_ms) return;
    const isOver = await this.#isOver(record);
    if (isOver === false) return;
    if (isOver === true) await this.#rejectByTime(record);
    throw new IntentRefusal(
      409,
      'expired',
      `Request ${record.id} ${what}${isOver === true ? ' and is rejected (TTL)' : ''}. Nothing was ${actionOf(record).done}. Ask again.`,
    );
  }

  /** Whether the time of a request is over for its cluster as well; `null` when that does not report its time. */
  async #isOver(record: DeletionRecord): Promise<boolean | null> {
    const cluster = this.#options.clusterOf(record.cluster);
    if (cluster === null) return true;
    const timeMs = await timeOfCluster(cluster.api);
    return timeMs === null ? null : timeMs >= record.expires_at_ms - clockSlackMs;
  }

  async #rejectByTime(record: DeletionRecord): Promise<void> {
    const { store, clock, journal } = this.#options;
    const entry = await journal.begin({
      actor: 'proxbox',
      keyId: null,
      action: 'deletion_request_reject',
      cluster: record.cluster,
      target: `${record.kind}/${record.vmid}`,
      details: { deletion_request_id: record.id, reason: 'TTL' },
    });
    const nowMs = clock.now();
    const rejected = await store.change(
      record,
      { state: 'rejected', reject_reason: 'TTL', updated_at_ms: nowMs },
      byItself('TTL', entry),
    );
    await journal.complete(entry, { result: rejected === null ? 'skipped' : 'succeeded' });
    if (rejected !== null) await this.marks.takeOff(rejected);
  }

  /** Returns why an open request rules out an operation, or `null` if none does. */
  approvalBlocker(cluster: string, step: GuardedStep): Promise<Obstacle | null> {
    return neededSnapshotBlocker(this.#options.store, cluster, step);
  }

  /** How the guest differs from when it was asked for. */
  async compare(id: number): Promise<DeletionComparison> {
    const record = await this.find(id);
    return this.guests.compare(record, this.clusterOf(record));
  }

  async find(id: number): Promise<DeletionRecord> {
    const record = await this.#options.store.find(id);
    if (record === null)
      throw new IntentRefusal(404, 'deletion_request_unknown', `There is no deletion request ${id}.`);
    return record;
  }

  clusterOf(record: DeletionRecord): IntentCluster {
    const cluster = this.#options.clusterOf(record.cluster);
    if (cluster === null)
      throw new IntentRefusal(
        403,
        'endpoint_not_found',
        `This server no longer has the cluster ${record.cluster}.`,
      );
    return cluster;
  }

  /** What to say when somebody else changed the request in the same moment. */
  async raced(id: number): Promise<never> {
    const now = await this.find(id);
    throw new IntentRefusal(
      409,
      'wrong_state',
      `Request ${id} was changed in the same moment and is ${now.state} now.`,
    );
  }

  /** The write gate for a step of a request; who was held up by it is on record. */
  async requireWrites(
    record: DeletionRecord,
    cluster: IntentCluster,
    settings: IntentSettings,
    actor: IntentActor,
    action: string,
  ): Promise<void> {
    try {
      requireWrites(settings, cluster);
    } catch (error) {
      if (!(error instanceof IntentRefusal)) throw error;
      const { journal } = this.#options;
      const entry = await journal.begin(this.journalAction(record, actor, action));
      await journal.complete(entry, { result: 'blocked', outcome: { reason: error.reason } });
      throw error;
    }
  }

  /** Announces what is about to be done; 503 when the journal cannot be written, which stops it. */
  async #mustBegin(action: AuditAction): Promise<string> {
    try {
      return await this.#options.journal.begin(action);
    } catch (error) {
      this.#options.logger.error('the audit journal could not be written; nothing was done', {
        action: action.action,
        error,
      });
      throw new IntentRefusal(
        503,
        'journal_unavailable',
        'The audit journal could not be written, so nothing was changed. Ask the administrator of this server.',
      );
    }
  }

  journalAction(
    record: DeletionRecord,
    actor: JournalActor,
    action: string,
    details: Readonly<Record<string, unknown>> = {},
  ): AuditAction {
    return {
      actor: actor.actor,
      keyId: actor.keyId,
      action,
      cluster: record.cluster,
      target: `${record.kind}/${record.vmid}`,
      details: {
        deletion_request_id: record.id,
        action: record.action,
        ...(record.target === null ? {} : { snapshot: record.target.name }),
        node: record.node,
        requested_by: record.requested_by,
        ...details,
      },
    };
  }
}
