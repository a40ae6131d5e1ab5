import type * as z from 'zod';
import { plainText } from '../base/text.ts';
import { parseErrorBody } from '../contract/http/errorBody.ts';
import { metaRoutes } from '../contract/http/metaRoutes.ts';
import {
  type AnyRoute,
  type CallOptions,
  type RouteCaller,
  toRouteRequest,
} from '../contract/http/routeCall.ts';
import { hasServerFeature, type ServerFeature } from '../contract/http/serverFeatures.ts';
import { parseWire } from '../contract/wireNames.ts';
import { httpMessages } from '../http/httpMessages.ts';
import { ClientError, errorFromResponse, fleetError, toFleetError } from './clientError.ts';
import { clientMessages } from './clientMessages.ts';
import type { HttpClient, HttpReply } from './httpClient.ts';

/** Typed calls to the aggregator's routes, and the parsing of their error responses. */

/**
 * The server rejected a request. `reason` is a stable code, or `null` if the server sent none. The message is for
 * display.
 */
export class ServerRejectionError extends Error {
  readonly status: number;
  readonly reason: string | null;

  constructor(status: number, reason: string | null, message: string) {
    super(message);
    this.name = 'ServerRejectionError';
    this.status = status;
    this.reason = reason;
  }
}

/** Timeouts in milliseconds: the short one for database reads, the long one for requests that make many Proxmox calls. */
const shortTimeoutMs = 15_000;
export const longTimeoutMs = 60_000;

/** Returns whether an error means that the server lacks a route, because it is older or the feature is disabled. */
export function isUnsupportedRoute(error: unknown): boolean {
  if (error instanceof ServerRejectionError) return error.status === 404;
  return toFleetError(error).code === 'unsupported';
}

/** Asks an aggregator for its version, and returns whether it has a feature. */
export async function readServerFeature(call: RouteCaller, feature: ServerFeature): Promise<boolean> {
  return hasServerFeature((await call(metaRoutes.version)).version, feature);
}

/** Calls the routes of the HTTP contract. See {@link createApiCaller}. */
export interface ApiCaller {
  readonly call: RouteCaller;
  /** Returns the raw response body. */
  callText<Called extends AnyRoute>(route: Called, options?: CallOptions<Called>): Promise<string>;
}

/**
 * Returns functions that call one server's routes. They reject with {@link ServerRejectionError} if the server
 * rejects the request, and with `ClientError` if it is unreachable or its response is invalid.
 *
 * @param client returns the current HTTP client, which is replaced after a key change or a restart.
 * @param toError converts an error response. With {@link toClientError}, every failure is a `ClientError`.
 */
export function createApiCaller(client: () => Promise<HttpClient>, toError = toRequestError): ApiCaller {
  const callText: ApiCaller['callText'] = async (route, options = {}) => {
    const reply = await (await client()).request({
      ...toRouteRequest(route, options),
      ...(options.bytes && { bytes: options.bytes }),
      timeoutMs: options.timeoutMs ?? shortTimeoutMs,
    });
    if (reply.status < 200 || reply.status > 299) throw toError(reply);
    return reply.status === 204 ? 'null' : reply.body;
  };
  return {
    callText,
    call: async (route, options) =>
      parse<(typeof route)['reply']>(route.reply, await callText(route, options)),
  };
}

/** Parses a JSON response with a schema. Throws `ClientError` if it does not match. */
export function parse<Schema extends z.ZodType>(schema: Schema, text: string): z.output<Schema> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new ClientError(fleetError('unexpectedShape', httpMessages.invalidJson()));
  }
  const parsed = parseWire(schema, value);
  if (parsed.success) return parsed.data;
  throw new ClientError(fleetError('unexpectedShape', clientMessages.unexpectedFormat()));
}

/**
 * Converts an error response to a rejection with a message, or to a `ClientError` for a missing route or a server
 * problem.
 */
function toRequestError(reply: HttpReply): Error {
  const { status, body } = reply;
  const errorBody = parseErrorBody(body);
  if (errorBody !== null && status >= 400 && status !== 401 && status !== 429)
    return new ServerRejectionError(status, errorBody.reason, plainText(errorBody.detail, 600));
  return toClientError(reply);
}

/** Converts an error response to a `ClientError`, with the code `unsupported` if the route does not exist. */
export function toClientError(reply: HttpReply): ClientError {
  const { status } = reply;
  const failure = errorFromResponse(reply, '');
  return new ClientError(
    failure ?? fleetError('unexpectedShape', clientMessages.unexpectedStatus({ status })),
  );
}
