import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickServer } from '../pickServer.ts';

/**
 * Opens the latest entries of a server's audit journal as a read-only document, and reloads it if it is already open.
 */
export async function openJournal(context: FlowContext): Promise<void> {
  const server = await pickServer(context, commandMessages.selectJournalToOpen());
  if (server === undefined) return;
  await context.host.showText({ kind: 'journal', connectionId: server.connectionId });
}
