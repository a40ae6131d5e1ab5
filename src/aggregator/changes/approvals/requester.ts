import { type DelegatedActor, parseDelegatedActor } from '../../../contract/intent/delegatedActor.ts';
import { isSameActor } from '../../actorNames.ts';
import type { ApprovalRequestRecord } from '../../store/approvalRequestRepository.ts';

/** Determines who counts as the requester of an approval request, for the two-person rule. */

/** The fields of a request that identify its requester. */
export type RequestOrigin = Pick<ApprovalRequestRecord, 'requested_by' | 'run_uuid'>;

/** Returns the name under which an approval in a trusted NetBox is recorded. */
export function netboxApproverName(keyActor: string): string {
  return `${keyActor} - approved there`;
}

/**
 * Whether an actor is the requester. For a request from NetBox, both its user and its key are. The user is compared
 * without a domain, which single sign-on often adds on only one side.
 */
export function isRequester(actor: string, request: RequestOrigin): boolean {
  const { user, keyActor } = delegationOf(request) ?? { user: null, keyActor: request.requested_by };
  return (
    isSameActor(actor, keyActor) || (user !== null && isSameActor(withoutDomain(actor), withoutDomain(user)))
  );
}

/** Whether an approver cannot be told apart from the requester, because only NetBox knows who that is. */
export function isRequesterUnknown(approver: string, request: RequestOrigin): boolean {
  const delegation = delegationOf(request);
  return delegation?.user === null && approver !== netboxApproverName(delegation.keyActor);
}

function delegationOf({ requested_by: name, run_uuid: run }: RequestOrigin): DelegatedActor | null {
  // Release 0.3.0 recorded only the key for a deletion by a merge.
  const isFromMerge = /^[\da-f-]{36}\.delete-\d+$/.test(run ?? '');
  return parseDelegatedActor(name) ?? (isFromMerge ? { user: null, keyActor: name } : null);
}

function withoutDomain(name: string): string {
  return name.replace(/@\S+$/, '');
}
