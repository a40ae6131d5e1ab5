import type * as z from 'zod';
import { plainText } from '../base/text.ts';
import { type Route, routePath } from '../contract/routes.ts';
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

type AnyRoute = Route<z.ZodType, z.ZodType, z.ZodType, z.ZodType>;

interface CallOptions {
  readonly params?: Readonly<Record<string, string | number>>;
  readonly query?: Readonly<Record<string, string | number | undefined>>;
  readonly body?: unknown;
  readonly timeoutMs?: number;
}

/** Returns whether an error means that the server lacks a route, because it is older or the feature is disabled. */
export function isUnsupportedRoute(error: unknown): boolean {
  if (error instanceof ServerRejectionError) return error.status === 404;
  return toFleetError(error).code === 'unsupported';
}

/** Calls the routes of the HTTP contract. See {@link createApiCaller}. */
interface ApiCaller {
  /** Returns the raw response body. */
  callText(route: AnyRoute, options: CallOptions): Promise<string>;
  call<Reply extends z.ZodType>(
    route: Route<z.ZodType, z.ZodType, Reply, z.ZodType>,
    options?: CallOptions,
  ): Promise<z.output<Reply>>;
}

/**
 * Returns functions that call one server's routes. They reject with {@link ServerRejectionError} if the server
 * rejects the request, and with `ClientError` if it is unreachable or its response is invalid.
 *
 * @param client returns the current HTTP client, which is replaced after a key change or a restart.
 */
export function createApiCaller(client: () => Promise<HttpClient>): ApiCaller {
  const callText = async (route: AnyRoute, options: CallOptions): Promise<string> => {
    if (route.method === 'DELETE') throw new Error('this client does not support DELETE routes');
    const http = await client();
    const reply = await http.request({
      method: route.method,
      path: routePath(route.path, options.params),
      query: toQueryParams(options.query),
      timeoutMs: options.timeoutMs ?? shortTimeoutMs,
      ...(options.body === undefined ? {} : { body: JSON.stringify(options.body) }),
    });
    if (reply.status < 200 || reply.status > 299) throw toRequestError(reply);
    return reply.body;
  };
  const call = async <Reply extends z.ZodType>(
    route: Route<z.ZodType, z.ZodType, Reply, z.ZodType>,
    options: CallOptions = {},
  ): Promise<z.output<Reply>> => parse(route.reply, await callText(route, options));
  return { call, callText };
}

function toQueryParams(query: CallOptions['query'] = {}): Record<string, string> {
  return Object.fromEntries(
    Object.entries(query).flatMap(([name, value]) =>
      value === undefined || value === '' ? [] : [[name, String(value)]],
    ),
  );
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
  const failure = errorFromResponse(reply, '');
  return new ClientError(
    failure ?? fleetError('unexpectedShape', clientMessages.unexpectedStatus({ status })),
  );
}

/**
 * Parses an error body: `{reason, detail}` for a rejection, `{detail: […]}` for a validation error, or `{message,
 * detail}` for a server error.
 */
function parseErrorBody(body: string): { readonly reason: string | null; readonly detail: string } | null {
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch {
    return null;
  }
  if (typeof value !== 'object' || value === null) return null;
  const { reason, detail, message } = value as Readonly<Record<string, unknown>>;
  const code = typeof reason === 'string' ? reason : null;
  if (typeof detail === 'string' && code !== null) return { reason: code, detail };
  if (typeof message === 'string')
    return { reason: null, detail: typeof detail === 'string' ? `${message}. ${detail}` : `${message}.` };
  if (!Array.isArray(detail)) return null;
  const issues = detail.flatMap((problem: unknown): string[] => {
    if (typeof problem !== 'object' || problem === null) return [];
    const { loc, msg } = problem as Readonly<Record<string, unknown>>;
    const fieldPath = Array.isArray(loc) ? loc.slice(1).join('.') : '';
    return typeof msg === 'string' ? [fieldPath === '' ? msg : `${fieldPath}: ${msg}`] : [];
  });
  return issues.length === 0 ? null : { reason: 'request_invalid', detail: issues.join('; ') };
}
