import { compareNatural } from '../base/text.ts';
import type { ClusterNode } from '../contract/model/node.ts';
import type { FleetModel } from '../domain/fleet/fleetModel.ts';
import { isNodeOffline } from '../domain/states/nodeStates.ts';

/** Returns the nodes of a cluster that are known to be online, sorted by name. */
export function onlineNodes(model: FleetModel, clusterId: string): ClusterNode[] {
  return [...model.index(clusterId).ids.node]
    .flatMap((id) => model.node(id) ?? [])
    .filter((node) => isNodeOffline(node) === false)
    .sort((a, b) => compareNatural(a.name, b.name));
}
