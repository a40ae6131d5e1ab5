import { plainText } from '../../../base/text.ts';
import { intentSentence } from '../../../ui/changes/intentErrors.ts';
import type { WriteViews } from '../../deletion/writeViews.ts';
import { showError, showInfo } from '../../messages.ts';
import { OperatorError } from '../commandRegistry.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';

/** Verifies the hash chain of each server's audit journal and shows the results. */
export async function verifyJournal({ poller, services }: WriteViews): Promise<void> {
  const offered = poller.snapshots.filter(({ isOffered }) => isOffered === true);
  if (offered.length === 0) throw new OperatorError(editorCommandMessages.noJournalServer());
  for (const { connectionId, connectionName } of offered) {
    const intent = services.registry.active.get(connectionId)?.intent;
    if (intent === undefined) continue;
    const name = plainText(connectionName, 60);
    try {
      const { intact, rows, message } = await intent.verifyAudit();
      if (intact)
        void showInfo(
          rows == null
            ? editorCommandMessages.journalIntactUncounted({ name })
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
      throw new OperatorError(intentSentence(error, connectionName));
    }
  }
}
