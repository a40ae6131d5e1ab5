import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/logger.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { RequestAction, RequestTarget } from '../../../contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { AuditAction, AuditJournal } from '../../store/audit/auditJournal.ts';
import type {
  ApprovalRequestRecord,
  ApprovalRequestStore,
} from '../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import type { IntentActor } from '../intentActor.ts';
import { type ReadIntentSettings, requireWrites } from '../intentSettings.ts';
import { missingPrivilegeFindings } from '../preflight/privilegeFindings.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import type { ActionRequest, ApprovalBlocker } from './actions/guardedAction.ts';
import { actionOf, guardedActions, privilegeRequirementOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { actorEntry } from './historyEntries.ts';
import { sharedKeyRejection } from './keyTrust.ts';
import { guestUnreadable, type LiveGuests } from './liveGuests.ts';
import type { PendingTagManager } from './pendingTagManager.ts';
import { expiryTimeMs } from './requestExpiry.ts';
import { requirePermission, targetFields } from './requestGuards.ts';
import { requireUnusedVolumes } from './volumeGuard.ts';

/** Checks and stores a new approval request. */

export interface CreateRequestOptions {
  readonly store: ApprovalRequestStore;
  readonly journal: AuditJournal;
  readonly settings: ReadIntentSettings;
  readonly guests: LiveGuests;
  readonly pendingTags: PendingTagManager;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface NewApprovalRequest extends ActionRequest {
  readonly reason: string | null;
  readonly runUuid: string | null;
  /** Only a test restore sets this, never a client. */
  readonly isTestCopy?: boolean;
  /** Default: `destroy`. */
  readonly action?: RequestAction;
}

/** Reads the guest and the target of a new request. Throws a `ChangeRejectedError` if it must not be created. */
export async function checkNewRequest(
  options: Pick<CreateRequestOptions, 'settings' | 'guests'>,
  cluster: IntentCluster,
  actor: IntentActor,
  request: Omit<NewApprovalRequest, 'reason' | 'runUuid'>,
) {
  const { guests } = options;
  const settings = await options.settings();
  requireWrites(settings, cluster);
  const action = guardedActions[request.action ?? 'destroy'];
  requirePermission(actor, action.permission(request.kind));
  const keyRejection = sharedKeyRejection(actor, settings);
  if (keyRejection !== null) throw keyRejection;
  const live = await guests.read(cluster, request);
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
          guest: guestLabel({ vmid: request.vmid }),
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
    blocker = await action.requestBlocker({ cluster: cluster.key, vmid, kind, node, target }, live, cluster);
    const [missingPrivilege] = await missingPrivilegeFindings(
      [privilegeRequirementOf(action, vmid)],
      new ClusterProbe(cluster.api),
    );
    blocker ??= missingPrivilege ?? null;
  } catch (error) {
    throw error instanceof HttpFailure ? guestUnreadable(cluster, request, error) : error;
  }
  if (blocker !== null)
    throw new ChangeRejectedError(
      409,
      blocker.code,
      `${blocker.message} ${approvalRequestMessages.notCreated()}`,
    );
  const volumeUse = await guests.volumeUse(action, { ...request, cluster: cluster.key, target }, cluster);
  return { settings, action, live, target, volumeUse };
}

/** Creates a request that records the guest's current state, and tries to tag the guest in Proxmox. */
export async function createRequest(
  options: CreateRequestOptions,
  cluster: IntentCluster,
  actor: IntentActor,
  request: NewApprovalRequest,
): Promise<ApprovalRequestRecord> {
  const { store, clock, journal, logger, pendingTags } = options;
  const { settings, action, live, target, volumeUse } = await checkNewRequest(
    options,
    cluster,
    actor,
    request,
  );
  requireUnusedVolumes(volumeUse, approvalRequestMessages.notCreated());
  const entry = await beginAuditEntry(options, {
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
      expires_at_ms: expiryTimeMs(nowMs, settings),
      requested_by: actor.actor,
      key_issuers_json: JSON.stringify(actor.keyIssuers),
      reason: request.reason,
      run_uuid: request.runUuid,
      is_test_copy: request.isTestCopy === true ? 1 : 0,
      snapshot: live.snapshot,
    },
    actorEntry(actor, entry, request.reason),
  );
  if (created === null) {
    const open = await store.findOpen(cluster.key, request.vmid);
    // An earlier attempt of the same run created the request, but lost the connection to the store.
    if (open !== null && request.runUuid !== null && open.run_uuid === request.runUuid) {
      await journal.complete(entry, { result: 'skipped', outcome: { deletion_request_id: open.id } });
      return pendingTags.add(open, cluster, actor);
    }
    await journal.complete(entry, { result: 'blocked', outcome: { reason: 'already_requested' } });
    const guest = { guest: guestLabel(open ?? request), cluster: cluster.key };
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
  // The request has been created, so the call must succeed even if the audit log entry cannot be completed.
  await journal
    .complete(entry, { result: 'succeeded', outcome: { deletion_request_id: created.id } })
    .catch((error: unknown) =>
      logger.error('could not record a new approval request in the audit journal', {
        request: created.id,
        error,
      }),
    );
  return pendingTags.add(created, cluster, actor);
}

/** Starts an audit log entry. Throws a 503, which prevents the action, when the log cannot be written. */
async function beginAuditEntry(
  { journal, logger }: CreateRequestOptions,
  action: AuditAction,
): Promise<string> {
  try {
    return await journal.begin(action);
  } catch (error) {
    logger.error('could not write the audit journal; nothing was changed', {
      action: action.action,
      error,
    });
    throw new ChangeRejectedError(503, 'journal_unavailable', changeServiceMessages.auditLogUnavailable());
  }
}
