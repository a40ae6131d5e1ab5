import type { Cell } from '../../contract/panels.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { whyHidden } from '../../ha/checks/hiddenParts.ts';

/** How many guests are on a node, as far as the token may see them. */
export function guestCountCell(model: FleetModel, clusterId: string, node: string): Cell {
  const count = model.index(clusterId).guestsOn(node).size;
  const cluster = model.cluster(clusterId);
  const hint = cluster === undefined ? null : whyHidden(cluster, 'guests');
  if (hint === null) return { text: String(count), sort: count };
  return { text: count === 0 ? 'not reported' : `${count} or more`, hint, sort: count };
}
