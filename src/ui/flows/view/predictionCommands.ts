import { UserFacingError } from '../../host/userFacingError.ts';
import { predictionPageKey } from '../../prediction/predictionPage.ts';
import { knownRecordId, rowIdsOf } from '../commandArguments.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';

/** Opens the What If page for a failure of the selected nodes. Prompts for nodes if none are selected. */
export async function openWhatIf(context: FlowContext, argument: unknown, selection: unknown): Promise<void> {
  const { model } = context;
  const commandTarget = knownRecordId(model, argument);
  const rows = [...rowIdsOf(argument, selection), ...(commandTarget === null ? [] : [commandTarget])];
  const ids = new Set(
    rows.some((id) => model.node(id) !== undefined) ? rows : await pickNodes(context, commandTarget),
  );
  const [first] = [...ids].filter((id) => model.node(id) !== undefined);
  const clusterId = first === undefined ? undefined : model.clusterIdOf(first);
  if (clusterId === undefined) return;
  const nodes = [...ids]
    .filter((id) => model.clusterIdOf(id) === clusterId)
    .flatMap((id) => model.node(id)?.name ?? []);
  await context.host.openPage('proxbox.whatIf', predictionPageKey({ clusterId, nodes, mode: 'failure' }));
}

/** Prompts for several nodes of the given cluster or, without a cluster, for one node of any cluster. */
async function pickNodes(context: FlowContext, commandTarget: string | null): Promise<readonly string[]> {
  const { model } = context;
  const clusterId = commandTarget === null ? undefined : model.clusterIdOf(commandTarget);
  if (clusterId === undefined) {
    const placeholder = commandMessages.selectFailingNode();
    const hit = await pickBySearch(context, 'is:node', placeholder);
    return hit === undefined ? [] : [hit.id];
  }
  const nodes = [...model.index(clusterId).ids.node];
  if (nodes.length === 0)
    throw new UserFacingError(
      commandMessages.nodesNotLoaded({ cluster: model.cluster(clusterId)?.name ?? clusterId }),
    );
  const chosen = await context.host.pickMany(
    nodes.map((id) => ({ id, label: model.node(id)?.name ?? id })),
    { placeHolder: commandMessages.selectFailingNodes() },
  );
  return (chosen ?? []).map(({ id }) => id);
}

/** Opens the maintenance readiness check for the selected node. Prompts for a node if none is selected. */
export async function checkMaintenance(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const commandTarget = knownRecordId(model, argument) ?? '';
  const id =
    model.node(commandTarget) === undefined
      ? (await pickBySearch(context, 'is:node', commandMessages.selectMaintenanceNode()))?.id
      : commandTarget;
  const node = id === undefined ? undefined : model.node(id);
  const clusterId = id === undefined ? undefined : model.clusterIdOf(id);
  if (node === undefined || clusterId === undefined) return;
  const request = { clusterId, nodes: [node.name], mode: 'maintenance' } as const;
  await context.host.openPage('proxbox.whatIf', predictionPageKey(request));
}
