import { isUnsupportedRoute } from '../../../client/apiCaller.ts';
import type { IntentClient } from '../../../client/intentClient.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import type { SuppressionOptions } from './promptForSuppressionOptions.ts';

/** Request helpers for the commands that acknowledge and silence alarms. */

/**
 * Sends a request to the server of a cluster.
 *
 * @throws UserFacingError if it fails.
 */
export async function callClusterServer(
  context: FlowContext,
  { connection: { id, name } }: Pick<ClusterEntry, 'connection'>,
  send: (client: IntentClient) => Promise<unknown>,
): Promise<void> {
  const server = context.server(id);
  const connection = nameText(name);
  if (server === undefined) throw new UserFacingError(messages.notConnected({ connection }));
  try {
    await send(server.intent);
  } catch (error) {
    throw new UserFacingError(
      isUnsupportedRoute(error) ? messages.notSupported({ connection }) : formatIntentError(error, name),
    );
  }
}

/** Converts a local time to the clock of a connection's server. */
export function toServerTime(context: FlowContext, connectionId: string, localMs: number): number {
  const { model } = context;
  return Math.round(localMs - model.clockOffsetMs(connectionId));
}

/**
 * Converts a duration and a comment to request fields. Empty fields are omitted, because older servers reject them.
 *
 * @param startMs when the duration starts, on the local clock.
 */
export function toSuppressionFields(
  context: FlowContext,
  connectionId: string,
  { comment, durationMs }: SuppressionOptions,
  startMs: number = context.clock.now(),
): { comment?: string; expiresAtMs?: number } {
  return {
    ...(comment === null ? {} : { comment }),
    ...(durationMs === null
      ? {}
      : { expiresAtMs: toServerTime(context, connectionId, startMs + durationMs) }),
  };
}
