import * as vscode from 'vscode';
import { journalText } from '../../ui/activity/journalText.ts';
import { formatIntentError } from '../../ui/changes/intentErrors.ts';
import { journalScheme } from '../documentSchemes.ts';
import type { Services } from '../services.ts';
import { virtualDocumentMessages } from '../virtualDocumentMessages.ts';

/** The read-only document that shows an aggregator's audit journal. */

/** Older entries are available through the export. */
const maxEntries = 500;

/** Returns the URI of a connection's audit journal. */
export function journalUri(connectionId: string): vscode.Uri {
  return vscode.Uri.from({
    scheme: journalScheme,
    path: `/${connectionId} audit journal`,
    query: connectionId,
  });
}

/** Fetches the document's content. On failure, the content is the error message. */
export async function readJournal(services: Services, { query: connectionId }: vscode.Uri): Promise<string> {
  await services.registry.ready;
  const active = services.registry.active.get(connectionId);
  if (active === undefined) return `${virtualDocumentMessages.connectionDisabled()}\n`;
  const { intent, setting } = active;
  try {
    const { rows, nextBefore } = await intent.audit({ limit: maxEntries });
    return journalText({ connectionName: setting.name, entries: rows, isTruncated: nextBefore !== null });
  } catch (error) {
    return `${formatIntentError(error, setting.name)}\n`;
  }
}
