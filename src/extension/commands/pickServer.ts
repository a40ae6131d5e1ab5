import { plainText } from '../../base/text.ts';
import type { IntentClient } from '../../client/intentClient.ts';
import { formatIntentError } from '../../ui/changes/intentErrors.ts';
import type { ChangeViews } from '../changes/changeViews.ts';
import { showQuickPick } from '../quickPick.ts';
import { UserFacingError } from './commandRegistry.ts';
import { editorCommandMessages } from './editorCommandMessages.ts';

/** Selects and calls an aggregator that supports changes. */

/** A connected aggregator that supports changes, and its client. */
export interface PickedServer {
  readonly connectionId: string;
  /** The configured name. Sanitize it before display. */
  readonly name: string;
  readonly intent: IntentClient;
}

/** Returns the only aggregator that supports changes, or prompts for one. Returns `undefined` if the user cancels. */
export async function pickServer(
  { poller, services }: ChangeViews,
  placeHolder: string,
): Promise<PickedServer | undefined> {
  const servers = poller.snapshots.flatMap(
    ({ connectionId, connectionName, supportsChanges }): PickedServer[] => {
      const intent = services.registry.active.get(connectionId)?.intent;
      return supportsChanges === true && intent !== undefined
        ? [{ connectionId, name: connectionName, intent }]
        : [];
    },
  );
  if (servers.length === 0) throw new UserFacingError(editorCommandMessages.noJournalServer());
  if (servers.length === 1) return servers[0];
  const chosen = await showQuickPick(
    servers.map((server) => ({ label: plainText(server.name, 60), server })),
    { placeHolder },
  );
  return chosen?.server;
}

/** Calls the aggregator, and converts any failure into a user-facing error that names it. */
export async function callServer<T>(
  { intent, name }: PickedServer,
  call: (intent: IntentClient) => Promise<T>,
): Promise<T> {
  try {
    return await call(intent);
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, name));
  }
}
