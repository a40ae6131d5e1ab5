import type { NodeDepartureTracker, TrackedDepartures } from './nodeDepartures.ts';
import { stableAfterMs } from './nodeDepartures.ts';
import type { NodeOutageTracker, SavedOutageState } from './nodeOutages.ts';

/** Saves and restores a node's outage and flapping history, which the alarm rules need after a restart. */

/** A node's outage and flapping history as plain data. It cannot be read again from Proxmox. */
export interface SavedNodeState extends SavedOutageState {
  readonly departures: TrackedDepartures | null;
}

/** A saved state, with the time at which it was saved and the guests that were running then. */
export interface RestoredNodeState extends SavedNodeState {
  readonly savedAtMs: number;
  /** The VMIDs of the cluster's guests that were running. */
  readonly runningVmids: ReadonlySet<number>;
}

interface NodeTrackers {
  readonly outages: NodeOutageTracker;
  readonly departures: NodeDepartureTracker;
}

/** Returns the state of a node for saving. */
export function saveNodeState(
  { outages, departures }: NodeTrackers,
  id: string,
  nowMs: number,
): SavedNodeState {
  return { ...outages.save(id, nowMs), departures: departures.get(id, nowMs) ?? null };
}

/** Restores the state of a node before it is first observed. An old state is used only if the node is still offline. */
export function restoreNodeState(
  { outages, departures }: NodeTrackers,
  id: string,
  saved: RestoredNodeState,
  { isOffline, nowMs }: { readonly isOffline: boolean; readonly nowMs: number },
): void {
  const isSameOutage = isOffline && saved.outage !== null;
  if (!isSameOutage && Math.abs(nowMs - saved.savedAtMs) >= stableAfterMs) return;
  outages.restore(id, saved);
  if (saved.departures !== null) departures.restore(id, saved.departures);
}
