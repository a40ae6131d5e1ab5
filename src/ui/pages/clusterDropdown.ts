import type { ChoicesBlock } from '../../contract/pages/page.ts';
import { allClusters, clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { dropdown } from './blocks.ts';

/**
 * Creates a dropdown for selecting one cluster or all clusters.
 *
 * @param selected the id of the cluster, or {@link allClusters}.
 */
export function clusterDropdown(
  model: FleetModel,
  selected: string,
  legend = commonMessages.cluster(),
): ChoicesBlock {
  const clusters = model
    .clusters()
    .map((entry) => ({ value: entry.id, label: clusterDisplayName(model, entry) }));
  const block = dropdown('cluster', legend, selected, [
    { value: allClusters, label: commonMessages.allClusters() },
    ...clusters,
  ]);
  const isRedundant = clusters.length === 1 && block.options.some(({ isSelected }) => isSelected);
  return isRedundant ? { ...block, isRedundant } : block;
}
