import type { ApprovalRequest } from '../../contract/intent/approvalRequest.ts';
import type { ChangesSnapshot } from './changesPoller.ts';

/** Whether Approvals has anything to show. History suffices for what one person has requested, approved and completed. */
export function listsApprovals(snapshots: readonly ChangesSnapshot[]): boolean {
  const isOwnBusiness = ({ state, at_once, authorizer, requested_by }: ApprovalRequest): boolean =>
    state === 'succeeded' ? authorizer === requested_by : at_once === true && state !== 'failed';
  return snapshots.some(({ requests }) => !requests.every(isOwnBusiness));
}
