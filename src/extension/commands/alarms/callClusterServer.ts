import { systemClock } from '../../../base/clock.ts';
import { isUnsupportedRoute } from '../../../client/apiCaller.ts';
import type { IntentClient } from '../../../client/intentClient.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { formatIntentError } from '../../../ui/changes/intentErrors.ts';
import { silenceUiMessages as messages } from '../../../ui/silences/silenceUiMessages.ts';
import type { Services } from '../../services.ts';
import { UserFacingError } from '../commandRegistry.ts';
import type { SuppressionOptions } from './promptForSuppressionOptions.ts';

/** Request helpers for the commands that acknowledge and silence alarms. */

/**
 * Sends a request to the server of a cluster.
 *
 * @throws UserFacingError if it fails.
 */
export async function callClusterServer(
  { registry }: Services,
  { connection: { id, name } }: Pick<ClusterEntry, 'connection'>,
  send: (client: IntentClient) => Promise<unknown>,
): Promise<void> {
  const server = registry.active.get(id);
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
export function toServerTime({ model }: Services, connectionId: string, localMs: number): number {
  return Math.round(localMs - model.clockOffsetMs(connectionId));
}

/**
 * Converts a duration and a comment to request fields. Empty fields are omitted, because older servers reject them.
 *
 * @param startMs when the duration starts, on the local clock.
 */
export function toSuppressionFields(
  services: Services,
  connectionId: string,
  { comment, durationMs }: SuppressionOptions,
  startMs: number = systemClock.now(),
): { comment?: string; expiresAtMs?: number } {
  return {
    ...(comment === null ? {} : { comment }),
    ...(durationMs === null
      ? {}
      : { expiresAtMs: toServerTime(services, connectionId, startMs + durationMs) }),
  };
}
