import type { RequestAction } from '../../../../../contract/intent/approvalRequest.ts';
import type { AnyRequestRecord } from '../../../../store/repositories/approvalRequestRepository.ts';
import { isGuestRequest } from '../../../../store/repositories/approvalRequestRepository.ts';
import type { PrivilegeRequirement } from '../../../checks/feasibility/privilegeFindings.ts';
import { subjectDeclarations } from '../subjectDeclarations.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';
import { destroyGuest } from './destroyGuest.ts';
import type { GuardedAction } from './guardedAction.ts';
import { overwriteGuest } from './overwriteGuest.ts';
import { removeReplica, repairReplica } from './removeReplica.ts';
import { rollBackGuest } from './rollBackGuest.ts';

/** All actions that require approval. */
export const guardedActions: Readonly<Record<RequestAction, GuardedAction>> = {
  destroy: destroyGuest,
  rollback: rollBackGuest,
  restore: overwriteGuest,
  remove_replication: removeReplica,
  repair_replication: repairReplica,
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

/** Returns the permission needed to create and execute a request. */
export function permissionOf(record: AnyRequestRecord): string {
  return isGuestRequest(record)
    ? actionOf(record).permission(record.kind)
    : subjectDeclarations[record.kind].permission;
}

/** Returns the sentence that reports that a request's action did not take place. */
export function notPerformedText(record: AnyRequestRecord): string {
  return isGuestRequest(record)
    ? actionOf(record).notPerformedText
    : subjectDeclarations[record.kind].messages.notPerformed();
}
