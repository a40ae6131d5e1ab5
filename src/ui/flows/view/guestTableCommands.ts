import { GuestExport } from '../../guestTable/guestExport.ts';
import { guestsPageSchema } from '../../guestTable/guestsPage.ts';
import { guestTableMessages } from '../../guestTable/guestTableMessages.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { saveExport } from '../saveExport.ts';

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

/** Exports the rows of the guest table to a file. */
export async function exportGuests(context: FlowContext, argument: unknown): Promise<void> {
  if (!(argument instanceof GuestExport)) return;
  await saveExport(context, {
    title: guestTableMessages.exportTitle(),
    progressTitle: guestTableMessages.exporting(),
    savedMessage: (file) => guestTableMessages.exported({ file }),
    fileName: 'guests.csv',
    read: (format) => argument.read(format),
  });
}
