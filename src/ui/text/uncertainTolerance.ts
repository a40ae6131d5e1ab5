import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { failureToleranceMessages } from '../../domain/states/failureToleranceMessages.ts';

/**
 * Whether a cluster's failure tolerance is only an estimate while a node is offline or a critical alarm is active. The
 * estimate is less reliable then, so it is shown as a warning.
 */
export function isToleranceUncertain(model: FleetModel, clusterId: string): boolean {
  return (
    model.failureTolerance(clusterId)?.code === failureToleranceMessages.probablyTolerated.code &&
    (model.offlineNodes(clusterId).length > 0 ||
      model.alarms.forCluster(clusterId).some(({ tone }) => tone === 'fail'))
  );
}
