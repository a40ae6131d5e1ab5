import { GuestExport } from '../../guestTable/guestExport.ts';
import { guestTableMessages } from '../../guestTable/guestTableMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { saveExport } from '../saveExport.ts';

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
