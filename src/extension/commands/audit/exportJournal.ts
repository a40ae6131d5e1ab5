import { plainText } from '../../../base/text.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';
import { callServer, pickServer } from '../pickServer.ts';
import { saveExport } from '../saveExport.ts';

/** Exports a server's whole audit journal, including its hash chain, as JSON or CSV. */
export async function exportJournal(views: ChangeViews): Promise<void> {
  const server = await pickServer(views, editorCommandMessages.selectJournalToExport());
  if (server === undefined) return;
  const name = plainText(server.name, 60);
  await saveExport({
    title: editorCommandMessages.exportJournalTitle({ name }),
    progressTitle: editorCommandMessages.exportingJournal({ name }),
    savedMessage: (file) => editorCommandMessages.journalSaved({ name, file }),
    fileName: `${server.connectionId}-audit.json`,
    read: (format) => callServer(server, (intent) => intent.exportAudit(format)),
  });
}
