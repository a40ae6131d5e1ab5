import { permissionParams } from '../../../../contract/access/permissionMessages.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type {
  ConfirmedTarget,
  RequestConfirmation,
  RequestTarget,
} from '../../../../contract/intent/approvalRequest.ts';
import { isReplicaAction } from '../../../../contract/intent/replicaActions.ts';
import { namedConfirmation } from '../../../../contract/intent/requestSubjects.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { isGuestRequest } from '../../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { confirmationMessages } from './confirmations/confirmationMessages.ts';
import { jobRequestMessages } from './jobs/jobRequestMessages.ts';
import { copyRequestMessages, volumeRequestMessages } from './volumes/volumeRequestMessages.ts';

/** Validates the caller's permissions and the confirmed target of an approval request. */

/** Throws a 403 when the actor lacks the permission. */
export function requirePermission(actor: IntentActor, permission: string): void {
  requireOneOf(actor, [permission]);
}

/**
 * Throws a 403 when the actor has none of the permissions. With only some of them, the affected steps fail
 * individually.
 */
export function requireOneOf(actor: IntentActor, permissions: readonly string[]): void {
  const [first] = permissions;
  if (first === undefined || permissions.some((permission) => actor.has(permission))) return;
  const detail = changeServiceMessages.permissionMissing(permissionParams(first));
  throw new ChangeRejectedError(403, 'permission_missing', detail, {
    permissions: [...new Set(permissions)],
  });
}

/** Returns the snapshot or backup name of a request, in the form used by confirmations. */
function targetFields(target: RequestTarget | null): Pick<ConfirmedTarget, 'snapshot' | 'backup'> {
  if (target === null || target.replicas !== undefined) return {};
  return target.backup === undefined ? { snapshot: target.name } : { backup: target.name };
}

/** Returns what the audit journal records about the target of a request. */
export function journalFields(target: RequestTarget | null): object {
  if (target?.keep_replicas) return { keep_replicas: true };
  const replicas = target?.replicas?.map(({ job, target: node, volumes }) => ({ job, node, volumes }));
  return replicas === undefined ? targetFields(target) : { replicas };
}

/** Throws a 409 when the target that the caller confirmed differs from the target of the request. */
export function requireTarget(record: AnyRequestRecord, target: RequestConfirmation): void {
  const expected: RequestConfirmation = !isGuestRequest(record)
    ? namedConfirmation(record.action, record.name)
    : {
        action: record.action,
        vmid: record.vmid,
        node: record.node,
        kind: record.kind,
        ...targetFields(record.target),
      };
  if (keyOf(expected) === keyOf(target)) return;
  throw new ChangeRejectedError(
    409,
    'target_mismatch',
    approvalRequestMessages.targetMismatch({
      id: record.id,
      expected: describeTarget(expected),
      actual: describeTarget(target),
    }),
  );
}

function keyOf(target: RequestConfirmation): string {
  const fields = ['action', 'storage', 'drill', 'job', 'guest', 'vmid', 'node', 'kind', 'snapshot', 'backup'];
  return JSON.stringify({ ...target, action: target.action ?? 'destroy' }, fields);
}

function describeTarget(target: RequestConfirmation): string {
  if (target.action === 'delete_volumes') return volumeRequestMessages.target(target);
  if (target.action === 'set_retention') return jobRequestMessages.target(target);
  if (target.action === 'confirm_guest') return confirmationMessages.target(target);
  if (target.action === 'delete_copies') return copyRequestMessages.target(target);
  const { action = 'destroy', snapshot, backup, kind, vmid, node } = target;
  const guest = { guest: guestLabel({ kind, vmid }), node };
  if (isReplicaAction(action)) return approvalRequestMessages.replicaTarget({ ...guest, action });
  if (action === 'restore')
    return backup === undefined
      ? approvalRequestMessages.restoreTargetWithoutBackup(guest)
      : approvalRequestMessages.restoreTarget({ ...guest, backup });
  if (snapshot === undefined)
    return action === 'destroy'
      ? approvalRequestMessages.deletionTarget(guest)
      : approvalRequestMessages.rollbackTargetWithoutSnapshot(guest);
  return (
    action === 'destroy'
      ? approvalRequestMessages.deletionTargetWithSnapshot
      : approvalRequestMessages.rollbackTarget
  )({ ...guest, snapshot });
}
