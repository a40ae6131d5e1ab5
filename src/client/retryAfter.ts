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

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

const time = String.raw`(?<hour>[01]\d|2[0-3]):(?<minute>[0-5]\d):(?<second>[0-5]\d|60)`;
const month = `(?<month>${months.join('|')})`;

/** `Fri, 02 Jan 2026 10:00:00 GMT`, `Friday, 02-Jan-26 10:00:00 GMT` and `Fri Jan  2 10:00:00 2026`. */
const dateFormats = [
  String.raw`^[A-Za-z]{3}, (?<day>\d\d?) ${month} (?<year>\d{4}) ${time} (?:GMT|UTC|\+0000)$`,
  String.raw`^[A-Za-z]{6,9}, (?<day>\d\d)-${month}-(?<year>\d\d) ${time} GMT$`,
  String.raw`^[A-Za-z]{3} ${month} {1,2}(?<day>\d\d?) ${time} (?<year>\d{4})$`,
].map((pattern) => new RegExp(pattern));

/**
 * Parses any of the three HTTP date formats (RFC 9110, 5.6.7) to epoch milliseconds, or returns `null`. All three are
 * in UTC, including the one without a zone, which `Date.parse` would treat as local time.
 */
function parseHttpDate(text: string): number | null {
  const parts = dateFormats
    .map((pattern) => pattern.exec(text.trim())?.groups)
    .find((groups) => groups !== undefined);
  if (parts === undefined) return null;
  const year = Number(parts.year);
  const century = year >= 100 ? 0 : year < 70 ? 2000 : 1900;
  const dayAndTime = [parts.day, parts.hour, parts.minute, parts.second].map(Number);
  return Date.UTC(century + year, months.indexOf(parts.month ?? ''), ...dayAndTime);
}
