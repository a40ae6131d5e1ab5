import { toFleetError } from '../../../client/clientError.ts';
import { explainFleetError } from '../../../domain/text/errorText.ts';
import { asFleetConnection } from '../../asFleetConnection.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { commandMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';

/** Refreshes all connections, and reports any failures in a single message. Failed connections keep their last data. */
export async function refreshAll(context: FlowContext): Promise<void> {
  const failures = await Promise.all(
    context.model.connections.map(async (entry) => {
      try {
        await asFleetConnection(entry).refresh();
        return null;
      } catch (error) {
        const text = explainFleetError(toFleetError(error), { connectionName: entry.name });
        return commandMessages.refreshFailed({
          name: text.source,
          reason: text.summary,
          nextStep: text.nextStep,
        });
      }
    }),
  );
  const errors = failures.filter((failure) => failure !== null);
  if (errors.length > 0) throw new UserFacingError(errors.join(' '));
}
