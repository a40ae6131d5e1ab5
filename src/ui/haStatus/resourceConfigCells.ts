import { plainText } from '../../base/text.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { Cell } from '../../contract/pages/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { differsFromRequested, requestedStateOf } from '../../domain/states/haResourceStates.ts';
import { reportedFailback } from '../../ha/prediction/reportedFailback.ts';
import { countCell, flagCell } from '../table/tableCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { haFieldMessages } from './haFieldMessages.ts';

/** The configuration of an HA resource, formatted for its table row, its guest page and its tooltip. */
export interface ResourceConfigCells {
  readonly requestState: Cell;
  readonly maxRestart: Cell;
  readonly maxRelocate: Cell;
  readonly failback: Cell;
}

/**
 * Formats the configuration of an HA resource.
 *
 * @param clusterId `null` if its cluster is unknown.
 */
export function resourceConfigCells(
  model: FleetModel,
  clusterId: string | null,
  resource: HaResource,
): ResourceConfigCells {
  return {
    requestState: requestStateCell(resource),
    maxRestart: countCell(resource.maxRestart),
    maxRelocate: countCell(resource.maxRelocate),
    failback: failbackCell(model, clusterId, resource),
  };
}

function requestStateCell(resource: HaResource): Cell {
  const requestState = requestedStateOf(resource);
  const hint = haFieldMessages.requestStateHint();
  if (requestState === null) return { text: commonMessages.unknown(), hint, sort: -1 };
  const state = plainText(requestState, 40);
  return {
    text: differsFromRequested(resource) === true ? haFieldMessages.requestStateDiffers({ state }) : state,
    hint,
  };
}

/** Returns the failback setting. On Proxmox VE 8, it comes from the resource's group. */
function failbackCell(model: FleetModel, clusterId: string | null, resource: HaResource): Cell {
  if (clusterId === null) return flagCell(resource.failback);
  if (resource.group === null && model.cluster(clusterId)?.placementModel === 'groups')
    return { text: '–', hint: haFieldMessages.failbackWithoutGroup() };
  const groups = [...model.index(clusterId).ids.group].flatMap((id) => model.group(id) ?? []);
  return flagCell(reportedFailback(resource, groups));
}
