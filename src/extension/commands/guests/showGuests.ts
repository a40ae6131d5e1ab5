import { guestsPageSchema } from '../../../ui/guestTable/guestsPage.ts';
import type { Services } from '../../services.ts';
import type { PageManager } from '../../webviews/pageManager.ts';
import { knownRecordId } from '../knownRecord.ts';

/** Opens the Guests page for the cluster or node that the command was invoked on, or with the view in its argument. */
export async function showGuests({ model }: Services, pages: PageManager, argument: unknown): Promise<void> {
  const id = knownRecordId(model, argument);
  const node = id === null ? undefined : model.node(id);
  const params = guestsPageSchema.safeParse(
    id === null
      ? argument
      : { clusterId: model.clusterIdOf(id), query: node === undefined ? '' : `node:${node.name}` },
  );
  await pages.open('proxbox.guests', JSON.stringify(params.data ?? {}));
}
