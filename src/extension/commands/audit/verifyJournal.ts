import { plainText } from '../../../base/text.ts';
import { formatIntentError } from '../../../ui/changes/intentErrors.ts';
import type { ChangeViews } from '../../changes/changeViews.ts';
import { showError, showInfo } from '../../dialogs.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';

/** Verifies the hash chain of each server's audit journal and shows the results. */
export async function verifyJournal({ poller, services }: ChangeViews): Promise<void> {
  const journalServers = poller.snapshots.filter(({ supportsChanges }) => supportsChanges === true);
  if (journalServers.length === 0) throw new UserFacingError(editorCommandMessages.noJournalServer());
  for (const { connectionId, connectionName } of journalServers) {
    const intent = services.registry.active.get(connectionId)?.intent;
    if (intent === undefined) continue;
    const name = plainText(connectionName, 60);
    try {
      const { intact, rows, message } = await intent.verifyAudit();
      if (intact)
        void showInfo(
          rows == null
            ? editorCommandMessages.journalIntactWithoutCount({ name })
            : editorCommandMessages.journalIntact({ name, count: rows }),
        );
      else
        void showError(
          editorCommandMessages.journalModified({
            name,
            details: plainText(message ?? editorCommandMessages.journalModifiedLocationUnknown(), 300),
          }),
        );
    } catch (error) {
      throw new UserFacingError(formatIntentError(error, connectionName));
    }
  }
}
