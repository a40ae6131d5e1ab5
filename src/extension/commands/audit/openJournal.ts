import * as vscode from 'vscode';
import type { ChangesFeature } from '../../changes/changesFeature.ts';
import { journalUri } from '../../changes/journalDocument.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';
import { pickServer } from '../pickServer.ts';

/**
 * Opens the latest entries of a server's audit journal as a read-only document, and reloads it if it is already open.
 */
export async function openJournal(changes: ChangesFeature): Promise<void> {
  const server = await pickServer(await changes.load(), editorCommandMessages.selectJournalToOpen());
  if (server === undefined) return;
  const uri = journalUri(server.connectionId);
  changes.refreshDocument(uri);
  await vscode.window.showTextDocument(uri, { preview: true });
}
