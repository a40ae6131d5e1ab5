import type { RequestAction } from '../../../../contract/intent/approvalRequest.ts';
import type { PrivilegeRequirement } from '../../preflight/privilegeFindings.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';
import { destroyGuest } from './destroyGuest.ts';
import type { GuardedAction } from './guardedAction.ts';
import { overwriteGuest } from './overwriteGuest.ts';
import { rollBackGuest } from './rollBackGuest.ts';

/** All actions that require approval. */
export const guardedActions: Readonly<Record<RequestAction, GuardedAction>> = {
  destroy: destroyGuest,
  rollback: rollBackGuest,
  restore: overwriteGuest,
};

/** Returns the privileges that the cluster's API token needs for an action. */
export function privilegeRequirementOf(
  { privileges, label }: GuardedAction,
  vmid: number,
): PrivilegeRequirement {
  return {
    privileges,
    paths: [`/vms/${vmid}`],
    purpose: approvedActionMessages.privilegePurpose({ action: label, vmid }),
  };
}

/** Returns the action of a request. */
export function actionOf({ action }: { readonly action: RequestAction }): GuardedAction {
  return guardedActions[action];
}
