import { predictionPageKey, whatIfPageKey } from '../../prediction/predictionPage.ts';
import { knownRecordId, rowIdsOf } from '../commandArguments.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';

/**
 * Opens the What If page for a failure of the selected nodes. For another record, the user selects nodes on the map
 * of its cluster. Without a record, it prompts for a node.
 */
export async function openWhatIf(context: FlowContext, argument: unknown, selection: unknown): Promise<void> {
  const { model } = context;
  const target =
    knownRecordId(model, argument) ??
    (await pickBySearch(context, 'is:node', commandMessages.selectFailingNode()))?.id;
  const pageKey =
    target === undefined ? null : whatIfPageKey(model, [target, ...rowIdsOf(argument, selection)]);
  if (pageKey !== null) await context.host.openPage('proxbox.whatIf', pageKey);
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
