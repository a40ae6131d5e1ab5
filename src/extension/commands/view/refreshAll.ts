import * as vscode from 'vscode';
import { toFleetError } from '../../../client/clientError.ts';
import { explainFleetError } from '../../../domain/text/errorText.ts';
import { asFleetConnection } from '../../../ui/asFleetConnection.ts';
import type { Services } from '../../services.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';

/** Refreshes all connections, and reports any failures in a single message. Failed connections keep their last data. */
export async function refreshAll(services: Services): Promise<void> {
  const failures = await vscode.window.withProgress({ location: { viewId: 'proxbox.clusters' } }, () =>
    Promise.all(
      services.model.connections.map(async (entry) => {
        try {
          await asFleetConnection(entry).refresh();
          return null;
        } catch (error) {
          const text = explainFleetError(toFleetError(error), { connectionName: entry.name });
          return editorCommandMessages.refreshFailed({
            name: text.source,
            reason: text.summary,
            nextStep: text.nextStep,
          });
        }
      }),
    ),
  );
  const errors = failures.filter((failure) => failure !== null);
  if (errors.length > 0) throw new UserFacingError(errors.join(' '));
}
