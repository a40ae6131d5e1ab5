import { plainText } from '../../../base/text.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { callServer, pickServer } from '../pickServer.ts';
import { saveExport } from '../saveExport.ts';

/** Exports a server's whole audit journal, including its hash chain, as JSON or CSV. */
export async function exportJournal(context: FlowContext): Promise<void> {
  const server = await pickServer(context, commandMessages.selectJournalToExport());
  if (server === undefined) return;
  const name = plainText(server.name, 60);
  await saveExport(context, {
    title: commandMessages.exportJournalTitle({ name }),
    progressTitle: commandMessages.exportingJournal({ name }),
    savedMessage: (file) => commandMessages.journalSaved({ name, file }),
    fileName: `${server.connectionId}-audit.json`,
    read: (format) => callServer(server, (intent) => intent.exportAudit(format)),
  });
}
