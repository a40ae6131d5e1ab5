import type { RunItem } from '../../contract/intent/run.ts';
import type { StateView } from '../../contract/stateView.ts';
import { lastKnownState } from '../../domain/states/states.ts';
import { approvalRequestState } from './approvalRequestStates.ts';
import type { ChangesSnapshot } from './changesPoller.ts';
import { runItemState } from './runStates.ts';

/** Combines a run item with its approval request to get the item's current status. */

/** The last polled approval requests of a server. They are stale if `failure` is set. */
export type PolledRequests = Pick<ChangesSnapshot, 'requests' | 'failure'>;

/** The current status of one item of a run. */
export interface ItemStatus {
  readonly state: StateView;
  /** The server's message about the item, if any. */
  readonly message: string | null;
  /** The ID of the item's Proxmox task. */
  readonly upid: string | null;
}

/**
 * Returns the current status of a run item. An item that requires approval continues as a request after the run has
 * finished, so the request's state takes precedence.
 *
 * @param polled the requests of the run's server; `null` until they are loaded
 * @param sinceMs the item's start, in local time
 */
export function itemStatus(
  item: RunItem,
  polled: PolledRequests | null,
  sinceMs: number | null = null,
): ItemStatus {
  const request = polled?.requests.find(({ id }) => id === item.deletion_request_id);
  // A test's own result matters more than the deletion of its copy.
  const isCleanedUp = request?.is_test_copy === true && request.state === 'succeeded';
  if (polled === null || request === undefined || isCleanedUp)
    return { state: runItemState(item, sinceMs), message: item.message, upid: item.proxmox_upid };
  const state = approvalRequestState(request);
  return {
    state: polled.failure === null ? state : lastKnownState(state),
    message: request.error ?? request.warning,
    upid: request.upid,
  };
}
