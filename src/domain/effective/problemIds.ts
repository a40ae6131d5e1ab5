import { toneRank } from '../../contract/stateView.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { displayedHealth } from './displayedState.ts';
import { downGuests } from './downGuests.ts';

/** Returns the records of a cluster that are not shown as healthy. The cost does not depend on its number of guests. */
export function problemIds(model: FleetModel, clusterId: string): ReadonlySet<string> {
  const { ids, problems } = model.index(clusterId);
  const related = [...ids.node, ...ids.storage, ...downGuests(model, clusterId).keys()].filter(
    (id) => toneRank[displayedHealth(model, id)?.state.tone ?? 'neutral'] >= toneRank.warn,
  );
  return related.length === 0 ? problems : new Set([...problems, ...related]);
}
