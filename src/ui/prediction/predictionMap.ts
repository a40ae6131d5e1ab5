import type { MapBlock } from '../../contract/pages/clusterMap.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { clusterMap, whatIfLabel } from '../map/clusterMap.ts';
import type { NodeChange } from '../map/mapChanges.ts';
import { predictionPageMessages as messages } from './predictionPageMessages.ts';
import type { PredictionMode, PredictionReport } from './predictionReport.ts';

/**
 * Draws a prediction on the cluster map. Each node has the button that adds it to the scenario or removes it.
 *
 * @param added the new guests of each node.
 */
export function predictionMap(
  model: FleetModel,
  entry: ClusterEntry,
  { nodes: selected, mode }: { readonly nodes: readonly string[]; readonly mode: PredictionMode },
  { columns, outcomes, offlineNodes }: PredictionReport,
  added: ReadonlyMap<string, NonNullable<NodeChange['added']>>,
): MapBlock {
  const toChange = ({ node, state, isPredicted, load }: PredictionReport['columns'][number]): NodeChange => {
    const guests = added.get(node);
    return { load, ...(isPredicted && { state }), ...(guests && { added: guests }) };
  };
  const labelOf = (node: string): string | null => {
    if (mode === 'maintenance') return selected.includes(node) ? null : messages.checkThisNode();
    // An offline node is part of every prediction.
    if (offlineNodes.includes(node)) return null;
    return selected.includes(node) ? messages.undo() : whatIfLabel(model, entry.id);
  };
  const map = clusterMap(model, entry, {
    isPrediction: true,
    guests: new Map(outcomes.map((outcome) => [Number(outcome.id.split(':')[1]), outcome])),
    nodes: new Map(columns.map((column) => [column.node, toChange(column)])),
    button(node): ActionButton | null {
      const label = labelOf(node);
      return label === null ? null : { label, action: { kind: 'input', name: 'node', value: node } };
    },
  });
  // A drain may be running, also from another window, so this page cannot say that nothing has been changed.
  return mode === 'maintenance'
    ? { ...map, predictionLabel: messages.drainPrediction({ node: nameText(selected[0] ?? '') }) }
    : map;
}
