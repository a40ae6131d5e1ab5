import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { Tally } from '../../domain/model/health.ts';
import { displayedHealth } from '../text/displayedState.ts';
import { guestInRow, primaryRecord, rowOf } from './guestPairs.ts';

/** Counts the guests that have a problem, or whose HA resource has one. The cost grows with the cluster's problems. */
export function countGuestProblems(
  model: FleetModel,
  clusterId: string,
  guestIds: ReadonlySet<string>,
): Tally {
  const index = model.index(clusterId);
  const affected = [...index.problems].flatMap((id) => guestInRow(model, id) ?? []);
  const tally = new Tally();
  for (const guestId of new Set(affected)) {
    const health = guestIds.has(guestId)
      ? displayedHealth(model, primaryRecord(model, rowOf(model, guestId)))
      : undefined;
    if (health !== undefined) tally.add(health);
  }
  return tally;
}
