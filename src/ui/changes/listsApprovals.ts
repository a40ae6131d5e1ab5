import type { ChangesSnapshot } from './changesPoller.ts';

/** Whether Approvals has anything to show. History suffices for what one person has requested, approved and completed. */
export function listsApprovals(snapshots: readonly ChangesSnapshot[]): boolean {
  return snapshots.some(({ requests }) =>
    requests.some((request) => request.state !== 'succeeded' || request.authorizer !== request.requested_by),
  );
}
