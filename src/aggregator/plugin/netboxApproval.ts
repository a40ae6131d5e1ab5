import type { IntentSettings } from '../changes/facts/intentSettings.ts';
import { mayBeRequester, type RequestOrigin } from '../changes/workflows/approvals/requester.ts';
import { isSameUserName } from '../identity/samePerson.ts';
import type { NetBoxDeletionRequest } from './changes/netboxVms.ts';
import { pluginBackendMessages as messages } from './pluginBackendMessages.ts';

/** Decides whether a deletion request that was read from NetBox is an approval by a second person. */

/** Whether NetBox shows a request as approved. The plugin sets `executing` before it calls the aggregator. */
export function isApprovedInNetBox(deletion: NetBoxDeletionRequest | null): boolean {
  return deletion?.state === 'approved' || deletion?.state === 'executing';
}

/**
 * Returns why NetBox's request does not approve ours, or `null` if it does.
 *
 * @param deletion `null` if it could not be read.
 */
export function findApprovalGap(
  deletion: NetBoxDeletionRequest | null,
  request: RequestOrigin,
  { selfApprovalAllowed, people }: IntentSettings,
): string | null {
  if (deletion === null) return messages.approvalUnread();
  if (!isApprovedInNetBox(deletion))
    return messages.notApprovedInNetBox({ state: deletion.state ?? 'unknown' });
  const { requesterId, requester, authors, authorizerId, authorizer } = deletion;
  if (requesterId === null || authorizerId === null) return messages.usersMissing();
  if (selfApprovalAllowed) return null;
  if (requesterId === authorizerId) return messages.approvedByRequester();
  // Authors are known only by name, so the IDs do not show that the approver is none of them.
  if (authorizer === null)
    return authors.every((name) => name === requester) ? null : messages.approverUnknown();
  return authors.some((name) => isSameUserName(name, authorizer)) ||
    mayBeRequester(authorizer, request, people)
    ? messages.approvedByRequester()
    : null;
}
