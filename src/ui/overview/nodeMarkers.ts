import { compareNatural } from '../../base/text.ts';
import type { StatusMarker } from '../../contract/pages/page.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { notReportedState } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { overviewMessages } from './overviewMessages.ts';

/** Returns one status marker per node, sorted by name. */
export function nodeStatusMarkers(model: FleetModel, clusterId: string): StatusMarker[] {
  return nodesOf(model, clusterId)
    .sort((a, b) => compareNatural(a.name, b.name))
    .map(({ id, name }) => nodeStatusMarker(model, id, name));
}

/** Returns the nodes of a cluster, in no particular order. */
export function nodesOf(model: FleetModel, clusterId: string): { id: string; name: string }[] {
  return [...model.index(clusterId).ids.node].map((id) => ({ id, name: model.node(id)?.name ?? '' }));
}

function nodeStatusMarker(model: FleetModel, id: string, name: string): StatusMarker {
  const { tone, label } = displayedState(model, id) ?? notReportedState();
  return {
    tone: tone === 'neutral' ? 'ok' : tone,
    hint: overviewMessages.nodeState({ node: nameText(name), state: label }),
    action: { kind: 'open', id },
  };
}
