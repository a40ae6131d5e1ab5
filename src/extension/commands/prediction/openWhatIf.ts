import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { predictionPageKey } from '../../../ui/prediction/predictionPage.ts';
import { showMultiQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import type { PageManager } from '../../webviews/pageManager.ts';
import { rowIdsOf, UserFacingError } from '../commandRegistry.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickBySearch } from '../searchPick.ts';

/** Opens the What If page for a failure of the selected nodes. Prompts for nodes if none are selected. */
export async function openWhatIf(
  { model }: Services,
  pages: PageManager,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const commandTarget = knownRecordId(model, argument);
  const rows = [...rowIdsOf(argument, selection), ...(commandTarget === null ? [] : [commandTarget])];
  const ids = new Set(
    rows.some((id) => model.node(id) !== undefined) ? rows : await pickNodes(model, commandTarget),
  );
  const [first] = [...ids].filter((id) => model.node(id) !== undefined);
  const clusterId = first === undefined ? undefined : model.clusterIdOf(first);
  if (clusterId === undefined) return;
  const nodes = [...ids]
    .filter((id) => model.clusterIdOf(id) === clusterId)
    .flatMap((id) => model.node(id)?.name ?? []);
  await pages.open('proxbox.whatIf', predictionPageKey({ clusterId, nodes, mode: 'failure' }));
}

/** Prompts for several nodes of the given cluster or, without a cluster, for one node of any cluster. */
async function pickNodes(model: FleetModel, commandTarget: string | null): Promise<readonly string[]> {
  const clusterId = commandTarget === null ? undefined : model.clusterIdOf(commandTarget);
  if (clusterId === undefined) {
    const placeholder = editorCommandMessages.selectFailingNode();
    const hit = await pickBySearch(model, 'is:node', placeholder);
    return hit === undefined ? [] : [hit.id];
  }
  const nodes = [...model.index(clusterId).ids.node];
  if (nodes.length === 0)
    throw new UserFacingError(
      editorCommandMessages.nodesNotLoaded({ cluster: model.cluster(clusterId)?.name ?? clusterId }),
    );
  const chosen = await showMultiQuickPick(
    nodes.map((id) => ({ id, label: model.node(id)?.name ?? id })),
    { placeHolder: editorCommandMessages.selectFailingNodes() },
  );
  return (chosen ?? []).map(({ id }) => id);
}
