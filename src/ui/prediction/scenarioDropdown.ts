import { compareNatural } from '../../base/text.ts';
import type { ChoicesBlock } from '../../contract/pages/page.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText, storageLabel } from '../../domain/text/labels.ts';
import { dropdown } from '../pages/blocks.ts';
import {
  dataLossPageKey,
  type LossParams,
  type PredictionParams,
  predictionPageKey,
} from './scenarioKeys.ts';
import { scenarioMessages } from './scenarioMessages.ts';

/** The name of the input that selects a scenario. Its value is the key of the page that shows it. */
export const scenarioInput = 'target';

/** Returns the dropdown with everything that What If can assume about a cluster. */
export function scenarioDropdown(
  model: FleetModel,
  clusterId: string,
  selected: PredictionParams | LossParams,
): ChoicesBlock {
  const record = model.cluster(clusterId);
  const { node: nodeIds = [], storage: storageIds = [] } =
    record === undefined ? {} : model.index(clusterId).ids;
  const storages = [...storageIds]
    .flatMap((id) => model.storage(id) ?? [])
    .sort((a, b) => Number(a.node !== null) - Number(b.node !== null) || compareNatural(a.id, b.id));
  const isStandalone = record?.mode === 'standalone';
  const nodes = isStandalone
    ? []
    : [...nodeIds].flatMap((id) => model.node(id)?.name ?? []).sort(compareNatural);
  const scenarios: (PredictionParams | LossParams)[] = [
    ...(isStandalone ? [] : [{ clusterId, nodes: [], mode: 'failure' } as const]),
    ...nodes.map((node) => ({ clusterId, nodes: [node], mode: 'maintenance' }) as const),
    { clusterId },
    ...nodes.map((node) => ({ clusterId, node })),
    ...(record?.backups?.servers ?? []).map((server) => ({ clusterId, server })),
    ...storages.map(({ name, node }) => ({ clusterId, storage: name, node: node ?? undefined })),
    selected,
  ];
  const options = new Map(scenarios.map((scenario) => [labelOf(scenario, isStandalone), keyOf(scenario)]));
  return dropdown(
    scenarioInput,
    scenarioMessages.scenario(),
    keyOf(selected),
    [...options].map(([label, value]) => ({ value, label })),
  );
}

function keyOf(scenario: PredictionParams | LossParams): string {
  return 'mode' in scenario ? predictionPageKey(scenario) : dataLossPageKey(scenario);
}

function labelOf(scenario: PredictionParams | LossParams, isStandalone: boolean): string {
  if ('mode' in scenario)
    return scenario.mode === 'failure'
      ? scenarioMessages.failure()
      : scenarioMessages.maintenance({ node: nameText(scenario.nodes[0] ?? '') });
  const { storage, node = null, server } = scenario;
  if (server !== undefined) return scenarioMessages.server({ server: nameText(server) });
  if (storage !== undefined)
    return scenarioMessages.storage({ storage: storageLabel({ name: storage, node }) });
  if (node !== null) return scenarioMessages.node({ node: nameText(node) });
  return isStandalone ? scenarioMessages.wholeNode() : scenarioMessages.wholeCluster();
}
