import { nodePageMessages } from '../../../ui/node/nodePageMessages.ts';
import { tabInput } from '../../../ui/pages/blocks.ts';
import type { Services } from '../../services.ts';
import type { PageManager } from '../../webviews/pageManager.ts';
import { rowIdOf } from '../commandRegistry.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickBySearch } from '../searchPick.ts';

/**
 * Opens the page of a node, or of the node that hosts a guest. Prompts for a node otherwise.
 *
 * @param mode the name of a tab, or `preview` to replace the previous preview page.
 */
export async function openNode(
  { model }: Services,
  pages: PageManager,
  argument: unknown,
  mode: unknown,
): Promise<void> {
  const commandTarget = knownRecordId(model, argument) ?? rowIdOf(argument) ?? '';
  const host = model.guest(commandTarget)?.node ?? model.resource(commandTarget)?.node ?? null;
  const clusterId = model.clusterIdOf(commandTarget);
  const hostId = host === null || clusterId === undefined ? undefined : model.nodeId(clusterId, host);
  const id = commandTarget.startsWith('node:')
    ? commandTarget
    : (hostId ?? (await pickBySearch(model, 'is:node', nodePageMessages.selectNode()))?.id);
  if (id === undefined) return;
  const page = await pages.open('proxbox.node', id, { isPreview: mode === 'preview' });
  if (typeof mode === 'string') await page.handle({ kind: 'input', name: tabInput, value: mode });
}
