import type { FleetModel } from '../fleet/fleetModel.ts';
import type { ModelChange } from '../model/modelChange.ts';

/**
 * Returns the changed clusters whose background results may be missing. A connection that is replaced loses them, even if
 * its records return unchanged within one batch. A cluster whose evaluation has failed waits for a relevant change.
 */
export function clustersToRecheck(model: FleetModel, change: ModelChange): string[] {
  return model
    .clusterIds()
    .filter((id) => change.changed.has(id) && model.errors.firstErrorMessage(id) === null);
}
