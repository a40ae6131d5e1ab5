import { GuestExport } from '../../../ui/guestTable/guestExport.ts';
import { guestTableMessages } from '../../../ui/guestTable/guestTableMessages.ts';
import { saveExport } from '../saveExport.ts';

/** Exports the rows of the guest table to a file. */
export async function exportGuests(argument: unknown): Promise<void> {
  if (!(argument instanceof GuestExport)) return;
  await saveExport({
    title: guestTableMessages.exportTitle(),
    progressTitle: guestTableMessages.exporting(),
    savedMessage: (file) => guestTableMessages.exported({ file }),
    fileName: 'guests.csv',
    read: (format) => argument.read(format),
  });
}
