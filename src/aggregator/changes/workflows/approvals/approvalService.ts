import type { Clock } from '../../../../base/clock.ts';
import type { Logger } from '../../../../base/logger.ts';
import {
  allClusters,
  type ClusterLimit,
  canAccessCluster,
} from '../../../../contract/access/clusterLimit.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type {
  RequestComparison,
  RequestConfirmation,
  RequestPreview,
  VolumeRequestInput,
} from '../../../../contract/intent/approvalRequest.ts';
import type { RiskKind } from '../../../../contract/operate/risks.ts';
import type { AuditAction, AuditJournal } from '../../../store/audit/auditJournal.ts';
import {
  type AnyRequestRecord,
  type ApprovalRequestRecord,
  type ApprovalRequestStore,
  isGuestRequest,
  journalTarget,
} from '../../../store/repositories/approvalRequestRepository.ts';
import type { Previewer } from '../../checks/consequences/proposal.ts';
import { findingsIn } from '../../checks/findings/checkResult.ts';
import { requireAcceptedRisks } from '../../checks/guards/refuseRisks.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { type IntentSettings, type ReadIntentSettings, requireWrites } from '../../facts/intentSettings.ts';
import { readStorageUsers } from './actionEffects.ts';
import { actionOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { canApprove, canReject } from './approvalRules.ts';
import { type ApprovedState, serializeApprovedState } from './approvedState.ts';
import { GuestConfirmations } from './confirmations/guestConfirmations.ts';
import { createRequest, type NewApprovalRequest } from './createRequest.ts';
import { createCopiesRequest, createVolumeRequest, type DrillCopies } from './createVolumeRequest.ts';
import { approvalFingerprint } from './guestSnapshot.ts';
import { actorEntry } from './historyEntries.ts';
import type { JobPlanner } from './jobs/jobRequests.ts';
import { JobRequests } from './jobs/jobRequests.ts';
import { LiveGuests } from './liveGuests.ts';
import { PendingTagManager } from './pendingTagManager.ts';
import type { Precautions } from './precaution.ts';
import { previewRequest } from './previewRequest.ts';
import { expiryTimeMs, RequestExpiry } from './requestExpiry.ts';
import { journalFields, requireTarget } from './requestGuards.ts';
import { requestFindings, requireUnusedVolumes, volumeGaps } from './volumeGuard.ts';
import { compareVolumes, requireDeletableVolume } from './volumes/checkVolumes.ts';

/** Creates, approves and rejects approval requests. */

export interface ApprovalServiceOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly clusterOf: (key: string) => IntentCluster | null;
  readonly planJobChange: JobPlanner;
  readonly preview: Previewer;
  readonly precautions: Precautions;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The actor of an audit log entry. */
export type JournalActor = Pick<AuditAction, 'actor' | 'keyId'>;

/**
 * Manages approval requests up to the decision: one person requests and another decides. It never deletes, rolls back
 * or overwrites a guest; the executor does that.
 */
export class ApprovalService {
  readonly #options: ApprovalServiceOptions;

  readonly guests: LiveGuests;
  readonly pendingTags: PendingTagManager;
  readonly jobs: JobRequests;
  readonly confirmations: GuestConfirmations;
  readonly expiry: RequestExpiry;
  readonly precautions: Precautions;

  constructor(options: ApprovalServiceOptions) {
    this.#options = options;
    this.guests = new LiveGuests(options.store, options.clock, options);
    this.precautions = options.precautions;
    this.pendingTags = new PendingTagManager({ ...options, guests: this.guests });
    this.jobs = new JobRequests(options);
    this.confirmations = new GuestConfirmations(options);
    this.expiry = new RequestExpiry({ ...options, pendingTags: this.pendingTags });
  }

  /** Creates a request; see {@link createRequest}. */
  request(
    cluster: IntentCluster,
    actor: IntentActor,
    request: NewApprovalRequest,
  ): Promise<ApprovalRequestRecord> {
    const { guests, pendingTags } = this;
    return createRequest({ ...this.#options, guests, pendingTags }, cluster, actor, request);
  }

  /** Creates a request to delete volumes; see {@link createVolumeRequest}. */
  requestVolumes(
    cluster: IntentCluster,
    actor: IntentActor,
    input: VolumeRequestInput,
  ): Promise<AnyRequestRecord> {
    return createVolumeRequest(this.#options, cluster, actor, input);
  }

  /** Creates the request that deletes the copies of a drill; see {@link createCopiesRequest}. */
  requestCopies(cluster: IntentCluster, actor: IntentActor, drill: DrillCopies): Promise<void> {
    return createCopiesRequest(this.#options, cluster, actor, drill);
  }

  /** Lists what a request would destroy; see {@link previewRequest}. */
  preview(
    cluster: IntentCluster,
    actor: IntentActor,
    request: Omit<NewApprovalRequest, 'reason' | 'runUuid'>,
  ): Promise<RequestPreview> {
    return previewRequest({ ...this.#options, guests: this.guests }, cluster, actor, request);
  }

  /** Approves a request without executing it, and tags the guest if the tag is missing. */
  async approve(id: number, actor: IntentActor, target: RequestConfirmation): Promise<AnyRequestRecord> {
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
    await this.expiry.requireNotExpired(record, approvalRequestMessages.expiredBeforeApproval({ id }));
    const reviewed = await this.#review(
      record,
      cluster,
      'accept_risks' in target ? target.accept_risks : [],
      begin,
    );
    const entry = await begin();
    const nowMs = clock.now();
    const approved = await store.change(
      record,
      {
        state: 'approved',
        authorizer: actor.actor,
        approver_issuers_json: JSON.stringify(actor.keyIssuers),
        approved_at_ms: nowMs,
        updated_at_ms: nowMs,
        // The approver has just reviewed the guest, so the expiry period starts again.
        expires_at_ms: expiryTimeMs(nowMs, settings),
        approved_material: serializeApprovedState({
          ...reviewed,
          credential: actor.keyFingerprint ?? actor.keyId,
        }),
      },
      actorEntry(actor, entry),
    );
    await journal.complete(entry, { result: approved === null ? 'blocked' : 'succeeded' });
    if (approved === null) return this.throwConflict(id);
    // Tagging may have failed earlier. The tag distinguishes a container from a later one with the same VMID.
    return isGuestRequest(approved) ? this.pendingTags.add(approved, cluster, actor) : approved;
  }

  /** Reads the state that an approval applies to. Throws a 409 if the subject is no longer as it was requested. */
  async #review(
    record: AnyRequestRecord,
    cluster: IntentCluster,
    acceptedRisks: readonly RiskKind[] | undefined,
    begin: () => Promise<string>,
  ): Promise<ApprovedState> {
    const { clock, journal } = this.#options;
    if (!isGuestRequest(record)) {
      if (record.kind === 'job') await this.jobs.requireUnchanged(record, cluster);
      else if (record.kind === 'vmid') await this.confirmations.requireUnchanged(record, cluster);
      else await requireDeletableVolume(record, cluster, clock.now());
      // The request itself has the fingerprints.
      return { fingerprint: '', activity: null };
    }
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
          guest: guestLabel(record),
          cluster: record.cluster,
          keys: changed.join(', '),
        }),
        { changed },
      );
    }
    const subject = { ...record, node: live.node };
    const volumeUse = await this.guests.volumeUse(actionOf(record), subject, cluster);
    const consequence = approvalRequestMessages.notApprovedNow();
    requireUnusedVolumes(volumeUse, cluster, consequence);
    const precaution = await this.precautions.plan(subject, live, cluster);
    // A test restore has created the disks of its copy, so no other guest depends on them.
    if (record.is_test_copy !== 1) {
      const users = (await readStorageUsers(actionOf(record), subject, cluster)) ?? [];
      const findings = [
        ...users,
        ...((await actionOf(record).readRisks?.(subject, live, cluster)) ?? []),
        ...findingsIn(requestFindings(volumeUse, cluster)),
        ...(precaution === null ? [] : [precaution.finding]),
      ];
      requireAcceptedRisks(findings, acceptedRisks ?? [], consequence);
    }
    const activity = await this.guests.readActivity(record, live, cluster);
    return {
      fingerprint: approvalFingerprint(live.snapshot),
      activity,
      volumeGaps: volumeGaps(volumeUse),
      precaution: acceptedRisks?.includes('unproven_backup') ? 'waived' : precaution?.step?.operation,
    };
  }

  /** Rejects or withdraws a request. This works without write access, because it preserves the guest. */
  async reject(id: number, actor: IntentActor, reason: string): Promise<AnyRequestRecord> {
    const { store, clock, journal } = this.#options;
    const record = await this.find(id);
    const settings = await this.#options.settings();
    const permission = canReject({ ...record, state: 'pending' }, actor, settings);
    if (!permission.allowed)
      throw new ChangeRejectedError(
        403,
        permission.code ?? 'forbidden',
        permission.message ?? approvalRequestMessages.notAllowed(),
      );
    const state = canReject(record, actor, settings);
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
    if (rejected === null) return this.throwConflict(id);
    return isGuestRequest(rejected) ? this.pendingTags.remove(rejected) : rejected;
  }

  /** Compares the subject with its state at the time of the request. */
  async compare(id: number): Promise<RequestComparison> {
    const record = await this.find(id);
    const cluster = this.clusterOf(record);
    if (record.kind === 'job') return this.jobs.compare(record, cluster);
    if (record.kind === 'vmid') return this.confirmations.compare(record, cluster);
    return isGuestRequest(record)
      ? this.guests.compare(record, cluster)
      : compareVolumes(record, cluster, this.#options.clock.now());
  }

  /** Returns a request, after withdrawing an approval that has lapsed. Throws a 404 if it is unknown. */
  async find(id: number, limit: ClusterLimit = allClusters): Promise<AnyRequestRecord> {
    const record = await this.#options.store.find(id);
    if (record === null || !canAccessCluster(limit, record.cluster))
      throw new ChangeRejectedError(
        404,
        'deletion_request_unknown',
        approvalRequestMessages.requestUnknown({ id }),
      );
    return this.expiry.withdrawIfLapsed(record);
  }

  clusterOf(record: AnyRequestRecord): IntentCluster {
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
    record: AnyRequestRecord,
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

  journalAction(
    record: AnyRequestRecord,
    actor: JournalActor,
    action: string,
    details: Readonly<Record<string, unknown>> = {},
  ): AuditAction {
    return {
      actor: actor.actor,
      keyId: actor.keyId,
      action,
      cluster: record.cluster,
      target: journalTarget(record),
      details: {
        deletion_request_id: record.id,
        action: record.action,
        ...journalFields(record.target),
        ...(record.volumes && { volumes: record.volumes.map(({ volume }) => volume) }),
        ...(record.kind === 'job' && { change: record.job?.change }),
        ...(record.kind === 'vmid' && { notes: record.confirmation?.preview.notes }),
        node: record.node,
        requested_by: record.requested_by,
        ...details,
      },
    };
  }
}
