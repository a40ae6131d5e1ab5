import { groupBy } from '../base/groupBy.ts';
import { redactText } from '../base/redact.ts';
import { plainText, plainTextWithEnd } from '../base/text.ts';
import { withoutCommandLines } from '../base/withoutCommandLines.ts';

/**
 * Parses the response of `/nodes/{node}/journal`: a cursor, one text for each entry, and another cursor. An entry has the
 * node's local time without a year or a zone. Only the cursors have epoch times.
 */

/** A line of a node's journal. It is redacted, and has no command lines and no control characters. */
export interface JournalLine {
  /** In epoch milliseconds on the node's clock, rounded down to seconds; `null` if the line has no time. */
  readonly atMs: number | null;
  /** The program that wrote it, such as `kernel`. Empty for the further lines of a message, which could imitate any. */
  readonly program: string;
  readonly pid: number | null;
  readonly message: string;
  /** The whole line, as the node has printed it. */
  readonly text: string;
  /** The unredacted message, if a command line was removed. It can name the subject of the line. Never publish it. */
  readonly privateMessage?: string;
}

/** The line between two boots. It also follows the last line if the next entry belongs to another boot. */
export const rebootMarker = '-- Reboot --';

const maxLineLength = 1_000;
const maxSearchLength = 4 * maxLineLength;
const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
const headPattern = /^(\w{3}) ([ \d]\d) (\d\d):(\d\d):(\d\d) \S* (?:([^\s[]{1,100}?)(?:\[(\d+)\])?: )?/;
const hourMs = 3_600_000;
const zoneStepMs = hourMs / 4;

/** Whether a row is one of the cursors that precede and follow the entries. */
export function isJournalCursor(row: string): boolean {
  return /^s=[\da-f]+;i=[\da-f]+;/.test(row);
}

/** Returns the offset of the node's time zone from UTC at the first entry, in milliseconds; `null` if it is not evident. */
export function journalZoneMs([cursor = '', first = '']: readonly string[]): number | null {
  const atMs = Number.parseInt(/;t=([\da-f]+)/.exec(cursor)?.[1] ?? '', 16) / 1000;
  const localMs = isJournalCursor(cursor) && atMs > 0 ? localTimeOf(first, atMs) : null;
  if (localMs === null) return null;
  const zoneMs = Math.round((localMs - atMs) / zoneStepMs) * zoneStepMs + 0;
  return Math.abs(zoneMs) <= 14 * hourMs && Math.abs(localMs - atMs - zoneMs) < 2_000 ? zoneMs : null;
}

/**
 * Returns the lines of a response, oldest first.
 *
 * @param untilMs a time that no entry has reached. It determines the year, and reveals a change of daylight saving time.
 */
export function parseJournal(rows: readonly string[], untilMs: number, zoneMs: number): JournalLine[] {
  let previousMs = Number.NEGATIVE_INFINITY;
  let shiftMs = 0;
  const entries = rows
    .filter((row) => !isJournalCursor(row))
    .map((row) => {
      const localMs = localTimeOf(row, untilMs + zoneMs);
      // A clock that was stepped back leaves entries that are slightly too late.
      if (localMs !== null && localMs - zoneMs + shiftMs >= untilMs + 60_000) shiftMs = -hourMs;
      else if (
        localMs !== null &&
        localMs - zoneMs < previousMs - hourMs / 2 &&
        localMs - zoneMs + hourMs < untilMs
      )
        shiftMs = hourMs;
      const atMs = localMs === null ? null : localMs - zoneMs + shiftMs;
      previousMs = atMs ?? previousMs;
      const [first = '', ...others] = row.split('\n');
      // The indentation keeps a message from forging an entry or a reboot.
      return { atMs, lines: [first, ...others.filter((text) => text !== '').map((text) => `  ${text}`)] };
    });
  return toLogLines(entries).map(({ entry: { atMs, lines }, text, hadCommandLine }) => {
    const [head = '', , , , , , program = '', pid] = headPattern.exec(text) ?? [];
    return {
      atMs,
      program,
      pid: pid === undefined ? null : Number(pid),
      message: text.slice(head.length),
      text,
      ...(hadCommandLine && { privateMessage: lines.join(' ').slice(head.length, maxSearchLength) }),
    };
  });
}

/** Returns the lines of journal entries that may be published. A command line can span the lines of its entry. */
export function toLogLines<Entry extends { readonly lines: readonly string[] }>(
  entries: readonly Entry[],
): { readonly entry: Entry; readonly text: string; readonly hadCommandLine: boolean }[] {
  // The keys are removed first, because a command line can contain the marker that begins one.
  const kept = withoutPrivateKeys(entries.flatMap((entry) => entry.lines.map((text) => ({ entry, text }))));
  return [...groupBy(kept, ({ entry }) => entry)].flatMap(([entry, lines]) => {
    const whole = lines.map(({ text }) => text).join('\n');
    const reduced = withoutCommandLines(whole);
    return reduced.split('\n').map((line, index) => ({
      entry,
      text: redactLine(line),
      hadCommandLine: index === 0 && reduced !== whole,
    }));
  });
}

/** Returns the local time of an entry as if it were UTC, in the last year that does not put it well after `latestMs`. */
function localTimeOf(row: string, latestMs: number): number | null {
  const [, name = '', ...parts] = headPattern.exec(row.slice(0, 300)) ?? [];
  const [day, hours, minutes, seconds] = parts.map(Number);
  const month = months.indexOf(name);
  if (month < 0) return null;
  const year = new Date(latestMs).getUTCFullYear();
  return (
    [year + 1, year, year - 1]
      .map((each) => Date.UTC(each, month, day, hours, minutes, seconds))
      .find((localMs) => localMs <= latestMs + 24 * hourMs) ?? null
  );
}

/** Removes the lines of private keys, which cannot be recognized one at a time. The log may start inside a key. */
export function withoutPrivateKeys<Line extends { readonly text: string }>(lines: readonly Line[]): Line[] {
  const findKeyMarker = (line: string) =>
    /-----(BEGIN|END) [A-Z ]*PRIVATE KEY-----(?!.*-----END )/.exec(line)?.[1];
  const markers = lines.map(({ text }) =>
    text.includes('PRIVATE KEY') ? findKeyMarker(text.slice(0, maxSearchLength)) : undefined,
  );
  let isInKey = markers.find((marker) => marker !== undefined) === 'END';
  return lines.filter(({ text }, index) => {
    const marker = markers[index];
    if (marker !== undefined) isInKey = marker === 'BEGIN';
    // Other services keep logging in between, and the end marker may be missing.
    return marker !== undefined || !isInKey || !/(?:^|: +|^ +)[A-Za-z\d+/=]+$/.test(text.slice(-200));
  });
}

/** Returns what may be published of an error, or of a line of a task's log. */
export function toLogLine(line: string): string {
  return redactLine(withoutCommandLines(line));
}

/** Redacts before truncating, because a truncated secret may no longer be recognized. An end that was not searched is omitted. */
function redactLine(line: string): string {
  const shorten = line.length > maxSearchLength ? plainText : plainTextWithEnd;
  return shorten(redactText(line.slice(0, maxSearchLength)).replaceAll('\t', ' '), maxLineLength);
}
