import type { ChoicesBlock } from '../../contract/page.ts';
import { clusterDisplayName, everyCluster } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { listChoice } from './blocks.ts';

/** Lets somebody choose one cluster or all of them. @param chosen console id of the cluster, or {@link everyCluster}. */
export function clusterChoice(model: FleetModel, chosen: string, legend = 'Cluster'): ChoicesBlock {
  const clusters = model
    .clusters()
    .map((entry) => ({ value: entry.id, label: clusterDisplayName(model, entry) }));
  return listChoice('cluster', legend, chosen, [{ value: everyCluster, label: 'All clusters' }, ...clusters]);
}
