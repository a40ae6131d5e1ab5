import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { Tally } from '../../domain/model/health.ts';
import { RevisionCache } from '../../domain/model/revisionCache.ts';
import { displayedHealth } from '../text/displayedState.ts';
import { guestInRow, primaryRecord, rowOf } from './guestPairs.ts';

/** The guest of each record with a problem. It is cached because every node's row looks at all of them. */
const guestIdCaches = new RevisionCache<Map<string, string>>();

/** Counts the guests that have a problem, or whose HA resource has one. The cost grows with the cluster's problems. */
export function countGuestProblems(
  model: FleetModel,
  clusterId: string,
  guestIds: ReadonlySet<string>,
): Tally {
  const index = model.index(clusterId);
  const guestIdCache = guestIdCaches.get(index, '', () => new Map());
  const affected = new Set<string>();
  for (const id of index.problems) {
    const guestId = guestIdCache.get(id) ?? guestInRow(model, id) ?? '';
    guestIdCache.set(id, guestId);
    if (guestIds.has(guestId)) affected.add(guestId);
  }
  const tally = new Tally();
  for (const guestId of affected) {
    const health = displayedHealth(model, primaryRecord(model, rowOf(model, guestId)));
    if (health !== undefined) tally.add(health);
  }
  return tally;
}
