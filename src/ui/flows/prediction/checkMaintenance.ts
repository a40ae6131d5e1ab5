import { predictionPageKey } from '../../prediction/predictionPage.ts';
import { knownRecordId } from '../commandArguments.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';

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
