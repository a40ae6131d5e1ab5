import { plainText } from '../../base/text.ts';
import { formatIntentError } from '../changes/intentErrors.ts';
import { UserFacingError } from '../host/userFacingError.ts';
import { commandMessages } from './commandMessages.ts';
import type { FlowContext } from './flowContext.ts';
import { callServer, pickServer } from './pickServer.ts';
import { saveExport } from './saveExport.ts';

/** Verifies the hash chain of each server's audit journal and shows the results. */
export async function verifyJournal(context: FlowContext): Promise<void> {
  const { poller } = context;
  const journalServers = poller.snapshots.filter(({ supportsChanges }) => supportsChanges === true);
  if (journalServers.length === 0) throw new UserFacingError(commandMessages.noJournalServer());
  for (const { connectionId, connectionName } of journalServers) {
    const intent = context.server(connectionId)?.intent;
    if (intent === undefined) continue;
    const name = plainText(connectionName, 60);
    try {
      const { intact, rows, message } = await intent.verifyAudit();
      if (intact)
        void context.host.notify(
          'info',
          rows == null
            ? commandMessages.journalIntactWithoutCount({ name })
            : commandMessages.journalIntact({ name, count: rows }),
        );
      else
        void context.host.notify(
          'error',
          commandMessages.journalModified({
            name,
            details: plainText(message ?? commandMessages.journalModifiedLocationUnknown(), 300),
          }),
        );
    } catch (error) {
      throw new UserFacingError(formatIntentError(error, connectionName));
    }
  }
}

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

/**
 * Opens the latest entries of a server's audit journal as a read-only document, and reloads it if it is already open.
 */
export async function openJournal(context: FlowContext): Promise<void> {
  const server = await pickServer(context, commandMessages.selectJournalToOpen());
  if (server === undefined) return;
  await context.host.showText({ kind: 'journal', connectionId: server.connectionId });
}
