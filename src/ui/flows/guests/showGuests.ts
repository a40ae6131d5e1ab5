import { guestsPageSchema } from '../../guestTable/guestsPage.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';

/** Opens the Guests page for the cluster or node that the command was invoked on, or with the view in its argument. */
export async function showGuests(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const id = knownRecordId(model, argument);
  const node = id === null ? undefined : model.node(id);
  const params = guestsPageSchema.safeParse(
    id === null
      ? argument
      : { clusterId: model.clusterIdOf(id), query: node === undefined ? '' : `node:${node.name}` },
  );
  await context.host.openPage('proxbox.guests', JSON.stringify(params.data ?? {}));
}
