import type { RunItem } from '../../contract/intent/run.ts';
import type { StateView } from '../../contract/stateView.ts';
import { lastKnownState } from '../../domain/states/states.ts';
import type { DeskPicture } from './changesPoller.ts';
import { deletionState } from './deletionStates.ts';
import { runItemState } from './runStates.ts';

/** Requests of a server as they were read last; `failure` says that this is a memory. */
export type KnownRequests = Pick<DeskPicture, 'requests' | 'failure'>;

/** How a change of a run stands now. */
export interface ItemStanding {
  readonly state: StateView;
  /** What was said about it; `null` when nothing was. */
  readonly message: string | null;
  /** Its task in Proxmox. */
  readonly upid: string | null;
}

/**
 * How a change of a run stands now. What needs a second person goes on in its request when the run is long over, so that request
 * tells.
 *
 * @param known requests of the run's server; `null` while they are not read
 * @param sinceMs when it began, console clock
 */
export function itemStanding(
  item: RunItem,
  known: KnownRequests | null,
  sinceMs: number | null = null,
): ItemStanding {
  const request = known?.requests.find(({ id }) => id === item.deletion_request_id);
  if (known === null || request === undefined)
    return { state: runItemState(item, sinceMs), message: item.message, upid: item.proxmox_upid };
  const state = deletionState(request);
  return {
    state: known.failure === null ? state : lastKnownState(state),
    message: request.error ?? request.warning,
    upid: request.upid,
  };
}
