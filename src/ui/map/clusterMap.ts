import { compareNatural } from '../../base/text.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { isCrowded, type MapBlock, type MapNode } from '../../contract/pages/clusterMap.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nodeRowLabel } from '../../domain/states/nodeStates.ts';
import { notReportedState, withLabel } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import type { MapChanges } from './mapChanges.ts';
import { arrivalsByNode, nodeGuests } from './mapGuests.ts';
import { nodeMemory } from './mapMemory.ts';
import { mapMessages } from './mapMessages.ts';

/**
 * Builds the map of a cluster: its current state, with some changes drawn on top.
 * A failover, What If and previews differ only in the changes that they draw on it.
 */
export function clusterMap(
  model: FleetModel,
  entry: ClusterEntry,
  changes: MapChanges,
  isCompact = false,
): MapBlock {
  const nodes = [...model.index(entry.id).ids.node]
    .flatMap((id) => model.node(id) ?? [])
    .sort((a, b) => compareNatural(a.name, b.name));
  const arrivals = arrivalsByNode(model, entry.id, changes);
  const toMapNode = (node: ClusterNode): MapNode => {
    const id = model.nodeId(entry.id, node.name);
    const change = changes.nodes?.get(node.name);
    const state = displayedState(model, id) ?? notReportedState();
    return {
      id,
      name: nameText(node.name),
      menuTags: menuTags(model, id),
      state: change?.state ?? withHealthyTone(withLabel(state, nodeRowLabel(node, state))),
      isPredicted: change?.state !== undefined,
      memory: nodeMemory(model, entry, node, change),
      button: changes.button?.(node.name) ?? null,
      ...nodeGuests(
        model,
        entry.id,
        node.name,
        changes,
        arrivals.get(node.name) ?? [],
        isCompact ? Number.POSITIVE_INFINITY : nodes.length,
      ),
    };
  };
  return {
    kind: 'map',
    caption: mapMessages.caption({ cluster: clusterDisplayName(model, entry) }),
    predictionLabel: changes.isPrediction ? mapMessages.prediction() : null,
    isCompact: isCompact || isCrowded(nodes.length),
    nodes: nodes.map(toMapNode),
  };
}

/** Returns the label of the button that assumes a node's failure. It must fit next to the node's name. */
export function whatIfLabel(model: FleetModel, clusterId: string): string {
  return isCrowded(model.index(clusterId).ids.node.size) ? mapMessages.whatIf() : mapMessages.whatIfItFails();
}
