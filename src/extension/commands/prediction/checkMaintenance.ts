import { predictionPageKey } from '../../../ui/prediction/predictionPage.ts';
import type { Services } from '../../services.ts';
import type { PageManager } from '../../webviews/pageManager.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickBySearch } from '../searchPick.ts';

/** Opens the maintenance readiness check for the selected node. Prompts for a node if none is selected. */
export async function checkMaintenance(
  { model }: Services,
  pages: PageManager,
  argument: unknown,
): Promise<void> {
  const commandTarget = knownRecordId(model, argument) ?? '';
  const id =
    model.node(commandTarget) === undefined
      ? (await pickBySearch(model, 'is:node', editorCommandMessages.selectMaintenanceNode()))?.id
      : commandTarget;
  const node = id === undefined ? undefined : model.node(id);
  const clusterId = id === undefined ? undefined : model.clusterIdOf(id);
  if (node === undefined || clusterId === undefined) return;
  const request = { clusterId, nodes: [node.name], mode: 'maintenance' } as const;
  await pages.open('proxbox.whatIf', predictionPageKey(request));
}
