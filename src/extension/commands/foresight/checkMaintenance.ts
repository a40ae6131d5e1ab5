import { predictionPageKey } from '../../../ui/prediction/foresightPage.ts';
import type { Services } from '../../services.ts';
import type { ConsolePages } from '../../webviews/consolePages.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickBySearch } from '../searchPick.ts';

/** Opens the maintenance readiness check for the selected node. Prompts for a node if none is selected. */
export async function checkMaintenance(
  { model }: Services,
  pages: ConsolePages,
  argument: unknown,
): Promise<void> {
  const called = knownRecordId(model, argument) ?? '';
  const id =
    model.node(called) === undefined
      ? (await pickBySearch(model, 'is:node', editorCommandMessages.selectMaintenanceNode()))?.id
      : called;
  const node = id === undefined ? undefined : model.node(id);
  const clusterId = id === undefined ? undefined : model.clusterIdOf(id);
  if (node === undefined || clusterId === undefined) return;
  const question = { clusterId, nodes: [node.name], mode: 'maintenance' } as const;
  await pages.open('proxbox.whatIf', predictionPageKey(question));
}
