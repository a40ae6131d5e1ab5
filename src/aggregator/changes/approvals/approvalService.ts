import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { allClusters, type ClusterLimit, canAccessCluster } from '../../../contract/clusterLimit.ts';
import type {
  ConfirmedTarget,
  RequestAction,
  RequestComparison,
  RequestTarget,
} from '../../../contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { AuditAction, AuditJournal } from '../../audit/auditJournal.ts';
import type { ApprovalRequestRecord, ApprovalRequestStore } from '../../store/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import { readClusterTime } from '../clusterTime.ts';
import type { IntentActor } from '../intentActor.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { type IntentSettings, type ReadIntentSettings, requireWrites } from '../intentSettings.ts';
import { missingPrivilegeFindings } from '../preflight/privilegeFindings.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import type { ActionRequest, ApprovalBlocker } from './actions/guardedAction.ts';
import { actionOf, guardedActions, privilegeRequirementOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { canApprove, canReject } from './approvalRules.ts';
import { approvalFingerprint } from './guestSnapshot.ts';
import { actorEntry, systemEntry } from './historyEntries.ts';
import { sharedKeyRejection } from './keyTrust.ts';
import { guestUnreadable, LiveGuests } from './liveGuests.ts';
import { PendingTagManager } from './pendingTagManager.ts';
import { requirePermission, requireTarget, targetFields } from './requestGuards.ts';
import { type GuardedStep, snapshotInUseBlocker } from './snapshotGuard.ts';

/** Creates, approves, rejects and expires approval requests. */

export interface ApprovalServiceOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly clusterOf: (key: string) => IntentCluster | null;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface NewApprovalRequest extends ActionRequest {
  readonly reason: string | null;
  readonly runUuid: string | null;
  /** Default: `destroy`. */
  readonly action?: RequestAction;
}

/** The actor of an audit log entry. */
export type JournalActor = Pick<AuditAction, 'actor' | 'keyId'>;

const dayMs = 24 * 3600_000;

/** Tolerated difference between the clocks of the aggregator and a cluster. */
const clockToleranceMs = 5 * 60_000;

/**
 * Manages approval requests up to the decision: one person requests and another decides (safety model, invariants 3
 * and 4). It never deletes or rolls back a guest; the executor does that.
 */
export class ApprovalService {
  readonly #options: ApprovalServiceOptions;

  readonly guests: LiveGuests;
  readonly pendingTags: PendingTagManager;

  constructor(options: ApprovalServiceOptions) {
    this.#options = options;
    this.guests = new LiveGuests(options.store, options.clock);
    this.pendingTags = new PendingTagManager({ ...options, guests: this.guests });
  }

  /** Creates a request that records the guest's current state, and tries to tag the guest in Proxmox. */
  async request(
    cluster: IntentCluster,
    actor: IntentActor,
    request: NewApprovalRequest,
  ): Promise<ApprovalRequestRecord> {
    const { store, clock, journal, logger } = this.#options;
    const settings = await this.#options.settings();
    requireWrites(settings, cluster);
    const action = guardedActions[request.action ?? 'destroy'];
    requirePermission(actor, action.permission(request.kind));
    const keyRejection = sharedKeyRejection(actor, settings);
    if (keyRejection !== null) throw keyRejection;
    const live = await this.guests.read(cluster, request);
    if (live === null)
      throw new ChangeRejectedError(
        409,
        'guest_missing',
        `${approvalRequestMessages.guestMissing({ vmid: request.vmid, cluster: cluster.key })} ${approvalRequestMessages.notCreated()}`,
      );
    if (live.snapshot.kind !== request.kind || live.node !== request.node)
      throw new ChangeRejectedError(
        409,
        'target_mismatch',
        [
          approvalRequestMessages.guestMismatch({
            vmid: request.vmid,
            cluster: cluster.key,
            actualKind: live.snapshot.kind,
            actualNode: live.node,
            kind: request.kind,
            node: request.node,
          }),
          approvalRequestMessages.notCreated(),
        ].join(' '),
      );
    let target: RequestTarget | null;
    let blocker: ApprovalBlocker | null;
    try {
      target = await action.findTarget(cluster, request, live);
      const { vmid, kind, node } = request;
      blocker = await action.requestBlocker(
        { cluster: cluster.key, vmid, kind, node, target },
        live,
        cluster,
      );
      const [missingPrivilege] = await missingPrivilegeFindings(
        [privilegeRequirementOf(action, vmid)],
        new ClusterProbe(cluster.api),
      );
      blocker ??= missingPrivilege ?? null;
    } catch (error) {
      throw error instanceof HttpFailure ? guestUnreadable(cluster, request.vmid, error) : error;
    }
    if (blocker !== null)
      throw new ChangeRejectedError(
        409,
        blocker.code,
        `${blocker.message} ${approvalRequestMessages.notCreated()}`,
      );
    const entry = await this.#beginAuditEntry({
      actor: actor.actor,
      keyId: actor.keyId,
      action: 'deletion_request_create',
      cluster: cluster.key,
      target: `${request.kind}/${request.vmid}`,
      details: {
        action: action.name,
        ...targetFields(target),
        node: request.node,
        name: live.snapshot.name,
        reason: request.reason,
        ...(request.runUuid === null ? {} : { run_uuid: request.runUuid }),
      },
    });
    const nowMs = clock.now();
    const created = await store.create(
      {
        action: action.name,
        target,
        endpoint_id: cluster.endpointIds[0] ?? null,
        cluster: cluster.key,
        vmid: request.vmid,
        node: request.node,
        kind: request.kind,
        name: live.snapshot.name,
        state: 'pending',
        created_at_ms: nowMs,
        updated_at_ms: nowMs,
        expires_at_ms: nowMs + settings.requestTtlDays * dayMs,
        requested_by: actor.actor,
        reason: request.reason,
        run_uuid: request.runUuid,
        snapshot: live.snapshot,
      },
      actorEntry(actor, entry, request.reason),
    );
    if (created === null) {
      const open = await store.findOpen(cluster.key, request.vmid);
      // An earlier attempt of the same run created the request, but lost the connection to the store.
      if (open !== null && request.runUuid !== null && open.run_uuid === request.runUuid) {
        await journal.complete(entry, { result: 'skipped', outcome: { deletion_request_id: open.id } });
        return this.pendingTags.add(open, cluster, actor);
      }
      await journal.complete(entry, { result: 'blocked', outcome: { reason: 'already_requested' } });
      const guest = { vmid: request.vmid, cluster: cluster.key };
      const conflict =
        open === null
          ? approvalRequestMessages.otherRequestOpen(guest)
          : approvalRequestMessages.alreadyRequested({ ...guest, action: actionOf(open).label, id: open.id });
      throw new ChangeRejectedError(
        409,
        'already_requested',
        `${conflict} ${approvalRequestMessages.notCreated()}`,
        { deletion_request_id: open?.id ?? null },
      );
    }
    // The request exists, so an audit log entry that stays open must not fail the call.
    await journal
      .complete(entry, { result: 'succeeded', outcome: { deletion_request_id: created.id } })
      .catch((error: unknown) =>
        logger.error('could not record a new approval request in the audit journal', {
          request: created.id,
          error,
        }),
      );
    return this.pendingTags.add(created, cluster, actor);
  }

  /** Approves a request without executing it, and tags the guest if the tag is missing. */
  async approve(id: number, actor: IntentActor, target: ConfirmedTarget): Promise<ApprovalRequestRecord> {
    const { store, clock, journal } = this.#options;
    const record = await this.find(id);
    const cluster = this.clusterOf(record);
    const settings = await this.#options.settings();
    await this.requireWrites(record, cluster, settings, actor, 'deletion_request_approve');
    const begin = () => journal.begin(this.journalAction(record, actor, 'deletion_request_approve'));
    const permission = canApprove({ ...record, state: 'pending' }, actor, settings);
    if (!permission.allowed) {
      await journal.complete(await begin(), { result: 'blocked', outcome: { reason: permission.code } });
      throw new ChangeRejectedError(
        403,
        permission.code ?? 'forbidden',
        permission.message ?? approvalRequestMessages.notAllowed(),
      );
    }
    requireTarget(record, target);
    const state = canApprove(record, actor, settings);
    if (!state.allowed)
      throw new ChangeRejectedError(
        409,
        state.code ?? 'wrong_state',
        state.message ?? approvalRequestMessages.invalidState(),
      );
    // Approving again has no effect.
    if (record.state === 'approved') return record;
    await this.requireNotExpired(record, approvalRequestMessages.expiredUndecided({ id }));
    const live = await this.guests.requireSameGuest(record, cluster);
    // An approval applies only to the guest as it was requested.
    const changed = this.guests.significantChanges(record, live);
    if (changed.length > 0) {
      await journal.complete(await begin(), {
        result: 'blocked',
        outcome: { reason: 'guest_changed', changed },
      });
      throw new ChangeRejectedError(
        409,
        'guest_changed',
        approvalRequestMessages.changedSinceRequest({
          vmid: record.vmid,
          cluster: record.cluster,
          keys: changed.join(', '),
        }),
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
        // The approver has just reviewed the guest, so the expiry period starts again.
        expires_at_ms: nowMs + settings.requestTtlDays * dayMs,
        approved_material: approvalFingerprint(live.snapshot),
      },
      actorEntry(actor, entry),
    );
    await journal.complete(entry, { result: approved === null ? 'blocked' : 'succeeded' });
    if (approved === null) return this.throwConflict(id);
    // Tagging may have failed earlier. The tag distinguishes a container from a later one with the same VMID.
    return this.pendingTags.add(approved, cluster, actor);
  }

  /** Rejects or withdraws a request. This works without write access, because it preserves the guest. */
  async reject(id: number, actor: IntentActor, reason: string): Promise<ApprovalRequestRecord> {
    const { store, clock, journal } = this.#options;
    const record = await this.find(id);
    const permission = canReject({ ...record, state: 'pending' }, actor);
    if (!permission.allowed)
      throw new ChangeRejectedError(
        403,
        permission.code ?? 'forbidden',
        permission.message ?? approvalRequestMessages.notAllowed(),
      );
    const state = canReject(record, actor);
    if (!state.allowed)
      throw new ChangeRejectedError(
        409,
        state.code ?? 'wrong_state',
        state.message ?? approvalRequestMessages.invalidState(),
      );
    if (record.state === 'rejected') return record;
    const entry = await journal.begin(
      this.journalAction(record, actor, 'deletion_request_reject', { reason }),
    );
    const nowMs = clock.now();
    const rejected = await store.change(
      record,
      { state: 'rejected', reject_reason: reason, updated_at_ms: nowMs },
      actorEntry(actor, entry, reason),
    );
    await journal.complete(entry, { result: rejected === null ? 'blocked' : 'succeeded' });
    return rejected === null ? this.throwConflict(id) : this.pendingTags.remove(rejected);
  }

  /**
   * Rejects an expired request with the reason `TTL`. The cluster must confirm the time, so that an aggregator that
   * starts with a wrong clock does not reject valid requests.
   */
  async expire(record: ApprovalRequestRecord): Promise<void> {
    if ((await this.#isExpired(record)) === true) await this.#rejectExpired(record);
  }

  /** Rejects an expired request and throws a 409 that starts with `expiredText`. Does nothing for a valid request. */
  async requireNotExpired(record: ApprovalRequestRecord, expiredText: string): Promise<void> {
    if (this.#options.clock.now() < record.expires_at_ms) return;
    const isExpired = await this.#isExpired(record);
    if (isExpired === false) return;
    if (isExpired === true) await this.#rejectExpired(record);
    throw new ChangeRejectedError(
      409,
      'expired',
      [
        expiredText,
        ...(isExpired === true ? [approvalRequestMessages.rejectedOnExpiry()] : []),
        actionOf(record).notPerformedText,
        approvalRequestMessages.createNewRequest(),
      ].join(' '),
    );
  }

  /**
   * Returns whether a request has also expired by the cluster's clock; `null` when the cluster does not report its
   * time.
   */
  async #isExpired(record: ApprovalRequestRecord): Promise<boolean | null> {
    const cluster = this.#options.clusterOf(record.cluster);
    if (cluster === null) return true;
    const timeMs = await readClusterTime(cluster.api);
    return timeMs === null ? null : timeMs >= record.expires_at_ms - clockToleranceMs;
  }

  async #rejectExpired(record: ApprovalRequestRecord): Promise<void> {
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
      systemEntry('TTL', entry),
    );
    await journal.complete(entry, { result: rejected === null ? 'skipped' : 'succeeded' });
    if (rejected !== null) await this.pendingTags.remove(rejected);
  }

  /** Returns why an open request rules out an operation, or `null` if none does. */
  approvalBlocker(cluster: string, step: GuardedStep): Promise<ApprovalBlocker | null> {
    return snapshotInUseBlocker(this.#options.store, cluster, step);
  }

  /** Compares the guest with its state at the time of the request. */
  async compare(id: number): Promise<RequestComparison> {
    const record = await this.find(id);
    return this.guests.compare(record, this.clusterOf(record));
  }

  async find(id: number, limit: ClusterLimit = allClusters): Promise<ApprovalRequestRecord> {
    const record = await this.#options.store.find(id);
    if (record === null || !canAccessCluster(limit, record.cluster))
      throw new ChangeRejectedError(
        404,
        'deletion_request_unknown',
        approvalRequestMessages.requestUnknown({ id }),
      );
    return record;
  }

  clusterOf(record: ApprovalRequestRecord): IntentCluster {
    const cluster = this.#options.clusterOf(record.cluster);
    if (cluster === null)
      throw new ChangeRejectedError(
        403,
        'endpoint_not_found',
        changeServiceMessages.clusterRemoved({ cluster: record.cluster }),
      );
    return cluster;
  }

  /** Throws the 409 for a request that was changed concurrently. */
  async throwConflict(id: number): Promise<never> {
    const current = await this.find(id);
    throw new ChangeRejectedError(
      409,
      'wrong_state',
      approvalRequestMessages.concurrentChange({ id, state: current.state }),
    );
  }

  /** Requires write access for a step of a request, and records a blocked attempt in the audit log. */
  async requireWrites(
    record: ApprovalRequestRecord,
    cluster: IntentCluster,
    settings: IntentSettings,
    actor: IntentActor,
    action: string,
  ): Promise<void> {
    try {
      requireWrites(settings, cluster);
    } catch (error) {
      if (!(error instanceof ChangeRejectedError)) throw error;
      const { journal } = this.#options;
      const entry = await journal.begin(this.journalAction(record, actor, action));
      await journal.complete(entry, { result: 'blocked', outcome: { reason: error.reason } });
      throw error;
    }
  }

  /** Starts an audit log entry. Throws a 503, which prevents the action, when the log cannot be written. */
  async #beginAuditEntry(action: AuditAction): Promise<string> {
    try {
      return await this.#options.journal.begin(action);
    } catch (error) {
      this.#options.logger.error('could not write the audit journal; nothing was changed', {
        action: action.action,
        error,
      });
      throw new ChangeRejectedError(503, 'journal_unavailable', changeServiceMessages.auditLogUnavailable());
    }
  }

  journalAction(
    record: ApprovalRequestRecord,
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
        ...targetFields(record.target),
        node: record.node,
        requested_by: record.requested_by,
        ...details,
      },
    };
  }
}
