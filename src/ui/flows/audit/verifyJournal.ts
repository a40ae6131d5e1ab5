import { plainText } from '../../../base/text.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';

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
