import type * as z from 'zod';
import { plainText } from '../../base/text.ts';
import { type Route, routePath } from '../../contract/routes.ts';
import { parseWire } from '../../contract/wireNames.ts';
import { isJsonObject } from '../../pve/values.ts';
import { CommandError } from '../commandLine.ts';
import { type ServerConnection, ServerUnreachableError } from '../serverConnection.ts';
import { serverConnectionMessages } from '../serverConnectionMessages.ts';
import { rollingCliMessages as messages } from './rollingCliMessages.ts';

/** The HTTP client of the `rolling-update` command. */

/** The request timeout. It is long because a preview reads every guest's configuration. */
const requestTimeoutMs = 60_000;

interface CallOptions {
  readonly runUuid?: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

/**
 * Calls a rolling update route. Rejects with `ServerUnreachableError` if the aggregator is down or overloaded, and
 * with another `CommandError` if it rejects the request.
 */
export type RollingApi = <Reply extends z.ZodType>(
  route: Route<z.ZodType, z.ZodType, Reply, z.ZodType>,
  options?: CallOptions,
) => Promise<z.output<Reply>>;

export function createRollingApi(connection: ServerConnection): RollingApi {
  const server = connection.origin;
  return async (route, { runUuid, query, body } = {}) => {
    const path = routePath(route.path, runUuid === undefined ? {} : { run_uuid: runUuid });
    const search = query === undefined ? '' : `?${new URLSearchParams(query)}`;
    const reply = await connection.request(
      route.method === 'GET' ? 'GET' : 'POST',
      path + search,
      requestTimeoutMs,
      body,
    );
    const { status, json } = reply;
    if (status >= 500 || status === 429) throw new ServerUnreachableError(connection.rejectionText(reply));
    if (status >= 300) {
      if (isJsonObject(json) && typeof json.reason === 'string' && typeof json.detail === 'string')
        throw new CommandError(plainText(json.detail, 1_000));
      const isMissingRoute = status === 404 && !(isJsonObject(json) && 'message' in json);
      throw new CommandError(
        isMissingRoute ? messages.notSupported({ server }) : connection.rejectionText(reply),
      );
    }
    const parsed = parseWire(route.reply, json);
    if (!parsed.success) throw new CommandError(serverConnectionMessages.invalidReply({ server }));
    return parsed.data;
  };
}
