import type { Cell } from '../../contract/pages/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { haFieldMessages } from './haFieldMessages.ts';

/** Returns the number of guests on a node. It is shown as a minimum if the token cannot see all guests. */
export function guestCountCell(model: FleetModel, clusterId: string, node: string): Cell {
  const count = model.index(clusterId).guestCountOn(node);
  const cluster = model.cluster(clusterId);
  const hint = cluster === undefined ? null : explainHiddenData(cluster, 'guests');
  if (hint === null) return { text: String(count), sort: count };
  return {
    text: count === 0 ? commonMessages.unknown() : haFieldMessages.atLeast({ count }),
    hint,
    sort: count,
  };
}
