import { guestLabel } from '../../../../contract/guestName.ts';
import type { RequestAction, RequestTarget } from '../../../../contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { missingPrivilegeFindings } from '../../checks/feasibility/privilegeFindings.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import type { ActionRequest, ApprovalBlocker } from './actions/guardedAction.ts';
import { actionOf, guardedActions, privilegeRequirementOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { actorEntry } from './historyEntries.ts';
import { guestUnreadable, type LiveGuests } from './liveGuests.ts';
import {
  beginAuditEntry,
  completeAuditEntry,
  type NewRequestOptions,
  pendingFields,
  requireRequester,
} from './newRequest.ts';
import type { PendingTagManager } from './pendingTagManager.ts';
import { journalFields } from './requestGuards.ts';
import { requireUnusedVolumes } from './volumeGuard.ts';

/** Checks and stores a new approval request. */

export interface CreateRequestOptions extends NewRequestOptions {
  readonly guests: LiveGuests;
  readonly pendingTags: PendingTagManager;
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
  const action = guardedActions[request.action ?? 'destroy'];
  const settings = await requireRequester(options, cluster, actor, action.permission(request.kind));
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
      action.privileges.length === 0 ? [] : [privilegeRequirementOf(action, vmid)],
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
  const { store, clock, journal, pendingTags } = options;
  const { settings, action, live, target, volumeUse } = await checkNewRequest(
    options,
    cluster,
    actor,
    request,
  );
  requireUnusedVolumes(volumeUse, cluster, approvalRequestMessages.notCreated());
  const entry = await beginAuditEntry(options, {
    actor: actor.actor,
    keyId: actor.keyId,
    action: 'deletion_request_create',
    cluster: cluster.key,
    target: `${request.kind}/${request.vmid}`,
    details: {
      action: action.name,
      ...journalFields(target),
      node: request.node,
      name: live.snapshot.name,
      reason: request.reason,
      ...(request.runUuid === null ? {} : { run_uuid: request.runUuid }),
    },
  });
  const created = await store.create(
    {
      action: action.name,
      target,
      vmid: request.vmid,
      node: request.node,
      kind: request.kind,
      name: live.snapshot.name,
      ...pendingFields(cluster, actor, settings, clock.now()),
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
  await completeAuditEntry(options, entry, created.id);
  return pendingTags.add(created, cluster, actor);
}
