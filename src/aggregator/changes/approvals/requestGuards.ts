import { permissionParams } from '../../../contract/access/permissionMessages.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { ConfirmedTarget, RequestTarget } from '../../../contract/intent/approvalRequest.ts';
import type { ApprovalRequestRecord } from '../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import type { IntentActor } from '../intentActor.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';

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

/** Returns the snapshot or backup name of a request, in the form used by confirmations and the audit journal. */
export function targetFields(target: RequestTarget | null): Pick<ConfirmedTarget, 'snapshot' | 'backup'> {
  if (target === null) return {};
  return target.backup === undefined ? { snapshot: target.name } : { backup: target.name };
}

/** Throws a 409 when the target that the caller confirmed differs from the target of the request. */
export function requireTarget(record: ApprovalRequestRecord, target: ConfirmedTarget): void {
  const { snapshot, backup } = targetFields(record.target);
  const isSameAction =
    (target.action ?? 'destroy') === record.action &&
    target.snapshot === snapshot &&
    target.backup === backup;
  if (
    isSameAction &&
    target.vmid === record.vmid &&
    target.node === record.node &&
    target.kind === record.kind
  )
    return;
  throw new ChangeRejectedError(
    409,
    'target_mismatch',
    approvalRequestMessages.targetMismatch({
      id: record.id,
      expected: describeTarget({ ...record, snapshot, backup }),
      actual: describeTarget(target),
    }),
  );
}

function describeTarget({ action = 'destroy', snapshot, backup, kind, vmid, node }: ConfirmedTarget): string {
  const guest = { guest: guestLabel({ kind, vmid }), node };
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
