import { displayedState } from '../../domain/effective/displayedState.ts';
import { downGuests } from '../../domain/effective/downGuests.ts';
import { hasLostQuorum } from '../../domain/effective/quorumLoss.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { guestInRow, primaryRecord, rowOf } from './guestPairs.ts';
import { treeMessages } from './treeMessages.ts';

/** Supports grouping guests by state in the tree when the displayed state differs from the reported one. */

/**
 * Returns the state group of each guest whose row shows an outage or an HA problem instead of its reported state, by
 * guest id. While the cluster has quorum, the cost grows only with its problems.
 */
export function displayedStateGroups(model: FleetModel, clusterId: string): ReadonlyMap<string, string> {
  const index = model.index(clusterId);
  const candidates = hasLostQuorum(model, clusterId)
    ? index.ids.guest
    : [
        ...downGuests(model, clusterId).keys(),
        ...[...index.problems].flatMap((id) => guestInRow(model, id) ?? []),
      ];
  const groups = new Map<string, string>();
  for (const guestId of candidates) {
    const label = index.fields(guestId)?.template === false ? displayedLabel(model, guestId) : undefined;
    if (label !== undefined) groups.set(guestId, label);
  }
  return groups;
}

function displayedLabel(model: FleetModel, guestId: string): string | undefined {
  const recordId = primaryRecord(model, rowOf(model, guestId));
  const state = displayedState(model, recordId);
  if (state === undefined) return undefined;
  if (state.label !== model.state(recordId)?.label) return state.label;
  if (recordId === guestId) return undefined;
  return isProblemTone(state.tone) ? treeMessages.haState({ state: state.label }) : undefined;
}
