import { plainText } from '../../base/text.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { Cell } from '../../contract/panels.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { differsFromWanted, wantedWord } from '../../domain/states/haResourceStates.ts';
import { reportedFailback } from '../../ha/prediction/reportedFailback.ts';
import { countCell, flagCell } from '../table/tableCells.ts';

/** What is configured of an HA resource, in the words that its row, its page and its hover share. */
export interface ResourceWords {
  readonly wanted: Cell;
  readonly restarts: Cell;
  readonly moves: Cell;
  readonly failback: Cell;
}

/** @param clusterId `null` while its cluster is not known. */
export function resourceWords(
  model: FleetModel,
  clusterId: string | null,
  resource: HaResource,
): ResourceWords {
  return {
    wanted: wantedCell(resource),
    restarts: countCell(resource.maxRestart),
    moves: countCell(resource.maxRelocate),
    failback: failbackCell(model, clusterId, resource),
  };
}

function wantedCell(resource: HaResource): Cell {
  const wanted = wantedWord(resource);
  const hint = 'What somebody configured, not what is happening.';
  if (wanted === null) return { text: 'not reported', hint, sort: -1 };
  return {
    text: `${plainText(wanted, 40)}${differsFromWanted(resource) === true ? ' · differs' : ''}`,
    hint,
  };
}

/** Whether it goes back to a better node by itself. On Proxmox VE 8 its group says so, which is asked for it here. */
function failbackCell(model: FleetModel, clusterId: string | null, resource: HaResource): Cell {
  if (clusterId === null) return flagCell(resource.failback);
  if (resource.group === null && model.cluster(clusterId)?.placementModel === 'groups')
    return { text: '–', hint: 'It has no group, so no node is better than another.' };
  const groups = [...model.index(clusterId).ids.group].flatMap((id) => model.group(id) ?? []);
  return flagCell(reportedFailback(resource, groups));
}
