import type { DeletionTarget, RequestAction } from '../../../contract/intent/deletionRequest.ts';
import type { DeletionRecord } from '../../store/deletionRepository.ts';
import type { IntentActor } from '../intentActor.ts';
import { IntentRefusal } from '../intentRefusal.ts';

/** 403 when a permission is missing. */
export function requirePermission(actor: IntentActor, permission: string): void {
  if (!actor.has(permission))
    throw new IntentRefusal(
      403,
      'permission_missing',
      `Your key lacks the permission ${permission}. An administrator can give it.`,
    );
}

/** 403 for a key that has none of these; one that has some is told per step what it may not do. */
export function requireOneOf(actor: IntentActor, permissions: readonly string[]): void {
  if (permissions.length > 0 && !permissions.some((permission) => actor.has(permission)))
    requirePermission(actor, [...new Set(permissions)].join(', '));
}

/** 409 when what the caller repeats is not what the request is about. */
export function requireTarget(record: DeletionRecord, target: DeletionTarget): void {
  const isSameAct = (target.action ?? 'destroy') === record.action && target.snapshot === record.target?.name;
  if (isSameAct && target.vmid === record.vmid && target.node === record.node && target.kind === record.kind)
    return;
  throw new IntentRefusal(
    409,
    'target_mismatch',
    `Request ${record.id} is about ${described(record.action, record.target?.name)} ${record.kind} ${record.vmid} on ${record.node}, not ${described(target.action, target.snapshot)} ${target.kind} ${target.vmid} on ${target.node}. Nothing was changed.`,
  );
}

function described(action: RequestAction = 'destroy', snapshot: string | undefined = undefined): string {
  return snapshot === undefined ? `${action} of` : `${action} to ${snapshot} of`;
}
