import { nodePageMessages } from '../../node/nodePageMessages.ts';
import { tabInput } from '../../pages/blocks.ts';
import { knownRecordId, rowIdOf } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';

/**
 * Opens the page of a node, or of the node that hosts a guest. Prompts for a node otherwise.
 *
 * @param mode the name of a tab, or `preview` to replace the previous preview page.
 */
export async function openNode(context: FlowContext, argument: unknown, mode: unknown): Promise<void> {
  const { model } = context;
  const commandTarget = knownRecordId(model, argument) ?? rowIdOf(argument) ?? '';
  const host = model.guest(commandTarget)?.node ?? model.resource(commandTarget)?.node ?? null;
  const clusterId = model.clusterIdOf(commandTarget);
  const hostId = host === null || clusterId === undefined ? undefined : model.nodeId(clusterId, host);
  const id = commandTarget.startsWith('node:')
    ? commandTarget
    : (hostId ?? (await pickBySearch(context, 'is:node', nodePageMessages.selectNode()))?.id);
  if (id === undefined) return;
  const page = await context.host.openPage('proxbox.node', id, { isPreview: mode === 'preview' });
  if (typeof mode === 'string') await page.handle({ kind: 'input', name: tabInput, value: mode });
}
