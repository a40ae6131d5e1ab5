import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { drainProgress } from '../../ha/prediction/drainProgress.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';

/** Returns the progress of each drain in a cluster, by node name. */
export function drainProgressByNode(snapshot: ClusterSnapshot): ReadonlyMap<string, DrainProgress> {
  return new Map(
    snapshot.nodes
      .filter((node) => isInMaintenance(node) === true)
      .map(({ name }) => [name, drainProgress(snapshot, name)]),
  );
}
