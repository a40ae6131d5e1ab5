import type { FleetModel } from './fleetModel.ts';

/** Returns whether a cluster lists an RBD or CephFS storage. Older servers report no health for it. */
export function hasCephStorage(model: FleetModel, clusterId: string): boolean {
  return [...model.index(clusterId).ids.storage].some((id) =>
    ['rbd', 'cephfs'].includes(model.storage(id)?.type ?? ''),
  );
}
