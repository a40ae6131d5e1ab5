import { plainText } from '../../base/text.ts';
import type { IntentClient } from '../../client/intentClient.ts';
import { formatIntentError } from '../changes/intentErrors.ts';
import { UserFacingError } from '../host/userFacingError.ts';
import { commandMessages } from './commandMessages.ts';
import type { FlowContext } from './flowContext.ts';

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
  context: FlowContext,
  placeHolder: string,
): Promise<PickedServer | undefined> {
  const { poller } = context;
  const servers = poller.snapshots.flatMap(
    ({ connectionId, connectionName, supportsChanges }): PickedServer[] => {
      const intent = context.server(connectionId)?.intent;
      return supportsChanges === true && intent !== undefined
        ? [{ connectionId, name: connectionName, intent }]
        : [];
    },
  );
  if (servers.length === 0) throw new UserFacingError(commandMessages.noJournalServer());
  if (servers.length === 1) return servers[0];
  const chosen = await context.host.pick(
    servers.map((server) => ({ label: plainText(server.name, 60), server })),
    { placeHolder },
  );
  return chosen?.server;
}

/** Calls the aggregator, and converts any failure into a user-facing error that names it. */
export async function callServer<T>(
  { intent, name }: Pick<PickedServer, 'intent' | 'name'>,
  call: (intent: IntentClient) => Promise<T>,
): Promise<T> {
  try {
    return await call(intent);
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, name));
  }
}
