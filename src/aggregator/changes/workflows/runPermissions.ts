import { isOperationName, operations } from '../../../contract/operate/operations.ts';
import type { RunItemRecord, RunWithItems } from '../../store/repositories/runRepository.ts';
import { type IntentActor, permissionFor } from '../facts/intentActor.ts';
import { requirePermission } from './approvals/requestGuards.ts';

/** Checks whether a user may control an existing run. */

/** Throws a 403 unless the actor started the run, is an administrator, or has the permissions of all its steps. */
export function requireRunPermissions(actor: IntentActor, { run, items }: RunWithItems): void {
  if (run.actor === actor.actor || actor.has('admin')) return;
  for (const permission of items.length === 0 ? ['admin'] : items.map(permissionOf))
    requirePermission(actor, permission);
}

function permissionOf({ op, kind }: RunItemRecord): string {
  return isOperationName(op) ? operations[op].permission : permissionFor(op, kind === 'lxc' ? 'lxc' : 'qemu');
}
