import { parseHttpDate } from './httpDate.ts';

/** Longest wait that a server may ask for, seconds: the time for which the published one locks an address out. */
export const longestRetryAfterS = 300;

type Headers = Readonly<Record<string, string | undefined>>;

/**
 * Seconds until another try makes sense, by the `Retry-After` header: whole seconds, or a date, which counts from the
 * reply's `Date`, see {@link withDate}. `null` for anything else. Never more than {@link longestRetryAfterS}, so that a slip of
 * the server does not end the reading.
 */
export function retryAfterS(headers: Headers): number | null {
  const text = headers['retry-after']?.trim() ?? '';
  if (/^\d+$/.test(text)) return Math.min(Number(text), longestRetryAfterS);
  const untilMs = parseHttpDate(text);
  const sentMs = parseHttpDate(headers.date ?? '');
  if (untilMs === null || sentMs === null) return null;
  return Math.min(Math.max(0, (untilMs - sentMs) / 1000), longestRetryAfterS);
}

/** Headers of a reply, dated with the moment it came where the server gave no date that can be read (RFC 9110, 6.6.1). */
export function withDate(headers: Headers, receivedMs: number): Headers {
  return parseHttpDate(headers.date ?? '') === null
    ? { ...headers, date: new Date(receivedMs).toUTCString() }
    : headers;
}
