import { isRecord, parseJson } from '../base/parseJson.ts';
import { signInRequiredReason } from '../contract/access/signInRoutes.ts';
import { fleetError } from '../contract/model/createFleetError.ts';
import type { FleetError, FleetErrorCode } from '../contract/model/fleetError.ts';
import { HttpFailure } from '../http/httpFailure.ts';
import { httpMessages } from '../http/httpMessages.ts';
import { clientMessages } from './clientMessages.ts';
import type { HttpReply } from './httpClient.ts';
import { retryAfterSeconds } from './retryAfter.ts';

/** Converts failed requests to the aggregator into `FleetError` values. */

export { fleetError } from '../contract/model/createFleetError.ts';

/** A failed request to the aggregator, with its details as a `FleetError`. */
export class ClientError extends Error {
  readonly fleetError: FleetError;

  constructor(fleetError: FleetError) {
    super(fleetError.message);
    this.name = 'ClientError';
    this.fleetError = fleetError;
  }
}

/** Converts any error to a `FleetError`. */
export function toFleetError(error: unknown): FleetError {
  if (error instanceof ClientError) return error.fleetError;
  if (error instanceof HttpFailure) {
    return fleetError(error.code, error.message, {
      httpStatus: error.httpStatus,
      endpoint: error.endpoint,
      retryAfterSeconds: error.retryAfterSeconds,
      certificate: error.certificate,
      expectedFingerprint: error.expectedFingerprint,
    });
  }
  return fleetError('internal', error instanceof Error ? error.message : clientMessages.unexpectedError());
}

/** The longest Retry-After of a rate limit. A lockout uses five minutes. */
const maxRateLimitSeconds = 60;

/** Returns the error for an HTTP response, or `null` if its status is 200. */
export function errorFromResponse(
  reply: Omit<HttpReply, 'body'> & { readonly body?: string },
  endpoint: string,
): FleetError | null {
  const { status } = reply;
  if (status === 200) return null;
  const body = parseBody(reply.body ?? '');
  const text = errorBodyText(body) ?? `HTTP ${status}`;
  const details = { httpStatus: status, endpoint, retryAfterSeconds: retryAfterSeconds(reply.headers) };
  if (status >= 300 && status < 400)
    return fleetError('redirected', httpMessages.redirected({ status }), details);
  if (status === 401 && body?.reason === signInRequiredReason) return fleetError('signedOut', text, details);
  if (status === 400 && isPlainHttpOnTlsPort(reply.body ?? ''))
    return fleetError('plainToTlsPort', httpMessages.httpsExpected(), details);
  return fleetError(
    isForwardedError(body) || isMissingObject(status, body)
      ? 'httpError'
      : errorCodeFor(status, text, details.retryAfterSeconds),
    text,
    details,
  );
}

function errorCodeFor(status: number, text: string, waitSeconds: number | null): FleetErrorCode {
  if (status === 401) return 'unauthorized';
  if (status === 403) return 'forbidden';
  if (status === 404) return 'unsupported';
  if (status !== 429) return 'httpError';
  // Our aggregator checks the key before it applies the lockout, so this response means that the key is wrong.
  if (aggregatorLockoutPattern.test(text)) return 'unauthorized';
  return /failed/i.test(text) || (waitSeconds ?? 0) > maxRateLimitSeconds ? 'lockedOut' : 'rateLimited';
}

/** The message that every release of our aggregator sends after too many wrong keys. */
const aggregatorLockoutPattern = /^Too many failed attempts\. Try again in \d+ s\.$/;

/**
 * Returns whether the status comes from Proxmox rather than from the server itself. proxbox-api forwards 401, 403 and
 * 404 with an object as `detail`. For its own errors, `detail` is a string.
 */
function isForwardedError(body: Readonly<Record<string, unknown>> | null): boolean {
  return isRecord(body?.detail) && typeof body.detail.reason === 'string';
}

/** Returns whether a 404 is about an object, such as a cluster, rather than about the route. */
function isMissingObject(status: number, body: Readonly<Record<string, unknown>> | null): boolean {
  return status === 404 && body !== null && 'python_exception' in body;
}

/** Detects nginx's error page for plain HTTP on a TLS port, or the JSON that newer images send instead. */
function isPlainHttpOnTlsPort(body: string): boolean {
  return /plain HTTP request was sent to HTTPS port/i.test(body) || body.includes('plain_http_on_https_port');
}

/** Combines the `message` and `detail` of a JSON error body. */
function errorBodyText(body: Readonly<Record<string, unknown>> | null): string | null {
  if (body === null) return null;
  const message = typeof body.message === 'string' ? body.message : null;
  const { detail } = body;
  const reason = isRecord(detail) ? formatUpstreamReason(detail) : typeof detail === 'string' ? detail : '';
  return reason === '' ? message : message === null ? reason : `${message} ${reason}`;
}

/** Formats the reason of a forwarded error: "(proxmox session acquisition failed, Proxmox returned HTTP 401)". */
function formatUpstreamReason({
  reason,
  upstream_status: status,
}: Readonly<Record<string, unknown>>): string {
  if (typeof reason !== 'string') return '';
  const text = reason.replaceAll('_', ' ');
  return typeof status === 'number' ? clientMessages.upstreamReason({ reason: text, status }) : `(${text})`;
}

function parseBody(text: string): Readonly<Record<string, unknown>> | null {
  const value: unknown = parseJson(text);
  return isRecord(value) ? value : null;
}
