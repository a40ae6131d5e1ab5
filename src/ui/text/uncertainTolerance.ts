import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { failureToleranceMessages } from '../../domain/states/failureToleranceMessages.ts';

/**
 * Whether a cluster's failure tolerance is an estimate during an outage. The prediction's missing inputs are then
 * likely to matter, so the result is shown as a warning.
 */
export function isToleranceUncertain(model: FleetModel, clusterId: string): boolean {
  return (
    model.failureTolerance(clusterId)?.code === failureToleranceMessages.probablyTolerated.code &&
    (model.offlineNodes(clusterId).length > 0 ||
      model.alarms.forCluster(clusterId).some(({ tone }) => tone === 'fail'))
  );
}
