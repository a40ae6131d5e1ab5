import { parseHttpDate } from './httpDate.ts';

/** Parses the `Retry-After` header. */

/** The maximum accepted Retry-After, in seconds. It equals the lockout time of proxbox-api. */
export const maxRetryAfterSeconds = 300;

type Headers = Readonly<Record<string, string | undefined>>;

/**
 * Parses the `Retry-After` header to seconds. A date is relative to the response's `Date` header (see {@link
 * withDateHeader}). Returns `null` if the header is invalid. The result is capped at
 * {@link maxRetryAfterSeconds}, so that a bad value cannot stop polling.
 */
export function retryAfterSeconds(headers: Headers): number | null {
  const text = headers['retry-after']?.trim() ?? '';
  if (/^\d+$/.test(text)) return Math.min(Number(text), maxRetryAfterSeconds);
  const retryAtMs = parseHttpDate(text);
  const sentMs = parseHttpDate(headers.date ?? '');
  if (retryAtMs === null || sentMs === null) return null;
  return Math.min(Math.max(0, (retryAtMs - sentMs) / 1000), maxRetryAfterSeconds);
}

/** Adds the time of receipt as the `Date` header if the server sent no valid one (RFC 9110, 6.6.1). */
export function withDateHeader(headers: Headers, receivedMs: number): Headers {
  return parseHttpDate(headers.date ?? '') === null
    ? { ...headers, date: new Date(receivedMs).toUTCString() }
    : headers;
}
