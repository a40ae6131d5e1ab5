import { aboutForesight } from '../../../ui/prediction/foresightPage.ts';
import type { Services } from '../../services.ts';
import type { ConsolePages } from '../../webviews/consolePages.ts';
import { knownRecordId } from '../knownRecord.ts';
import { pickBySearch } from '../searchPick.ts';

/** Asks what taking the node it was called on out of service would do, or one that is picked. */
export async function checkMaintenance(
  { model }: Services,
  pages: ConsolePages,
  argument: unknown,
): Promise<void> {
  const called = knownRecordId(model, argument) ?? '';
  const id =
    model.node(called) === undefined
      ? (await pickBySearch(model, 'is:node', 'Take which node out of service?'))?.id
      : called;
  const node = id === undefined ? undefined : model.node(id);
  const clusterId = id === undefined ? undefined : model.clusterIdOf(id);
  if (node === undefined || clusterId === undefined) return;
  const question = { clusterId, nodes: [node.name], mode: 'maintenance' } as const;
  await pages.open('proxbox.whatIf', aboutForesight(question));
}
