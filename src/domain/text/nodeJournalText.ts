import { formatUtcOffset } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { maxJournalTimeMs, type NodeJournal, secondsAfterMoment } from '../../contract/model/nodeJournal.ts';
import { nameText } from './labels.ts';
import { nodeJournalMessages as messages } from './nodeJournalMessages.ts';

/** Formats a node's journal as text, and parses the times that select a part of it. */

const unitsMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Formats a time in a zone: "2026-03-01 14:05:30". */
export function formatInZone(atMs: number, utcOffsetMinutes: number): string {
  return new Date(atMs + utcOffsetMinutes * 60_000).toISOString().slice(0, 19).replace('T', ' ');
}

/** Returns why a journal could not be read, or `null` if it was. */
export function journalErrorText({
  node: name,
  error,
  missingPrivilege,
}: Pick<NodeJournal, 'node' | 'error' | 'missingPrivilege'>): string | null {
  const node = nameText(name);
  if (missingPrivilege !== null)
    return messages.needsPrivilege({ node, privilege: plainText(missingPrivilege, 40) });
  return error && messages.failed({ node, error: plainText(error.message) });
}

/** Returns the lines of a journal, with a remark that starts with `#` at its moment and wherever lines are missing. */
export function journalLines(journal: NodeJournal): string[] {
  const { atMs, before, after, utcOffsetMinutes: zone } = journal;
  const remark = (text: string): string => `# ${text}`;
  // The server already sanitizes the lines, but no control character may reach a document or a terminal.
  const texts = (lines: NodeJournal['before']): string[] => lines.map(({ text }) => plainText(text, 2_000));
  if (atMs === null) return before.length === 0 ? [remark(messages.empty())] : texts(before);
  const seconds = secondsAfterMoment;
  return [
    ...(before.length === 0 ? [remark(messages.nothingBefore())] : texts(before)),
    remark(messages.moment({ time: `${formatInZone(atMs, zone ?? 0)} ${formatUtcOffset(zone ?? 0)}` })),
    ...(journal.hasGap ? [remark(messages.gap({ seconds }))] : []),
    ...(after.length === 0 ? [remark(messages.nothingAfter({ seconds }))] : texts(after)),
  ];
}

/** Formats a journal as a document. */
export function journalDocument(journal: NodeJournal, cluster: string): string {
  const { node, utcOffsetMinutes: zone, hasEarlier } = journal;
  const error = journalErrorText(journal);
  const header = joinSentences(
    messages.header({ node: nameText(node), cluster: plainText(cluster, 80) }),
    zone === null ? null : messages.zone({ zone: formatUtcOffset(zone) }),
    hasEarlier ? messages.earlierOmitted() : null,
  );
  return `${[`# ${header}`, '', ...(error === null ? journalLines(journal) : [`# ${error}`])].join('\n')}\n`;
}

/**
 * Parses an age such as `2h`, the last occurrence of a time of day, or a date with an optional time and zone. Without a
 * zone, the time is local. Returns epoch milliseconds, or `null` if the text is none of these.
 */
export function parseMoment(input: string, nowMs: number): number | null {
  const text = input.trim();
  const [, count, unit = ''] = /^(\d{1,6})([smhd])$/.exec(text) ?? [];
  const atMs = count === undefined ? parseTime(text, nowMs) : nowMs - Number(count) * (unitsMs[unit] ?? 0);
  return atMs >= 1 && atMs <= maxJournalTimeMs ? Math.floor(atMs) : null;
}

function parseTime(text: string, nowMs: number): number {
  const [, hours, minutes, seconds = '0'] = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text) ?? [];
  if (hours !== undefined) {
    const date = new Date(nowMs);
    date.setHours(Number(hours), Number(minutes), Number(seconds), 0);
    return date.getTime() > nowMs ? date.setDate(date.getDate() - 1) : date.getTime();
  }
  const [, day, time = '00:00', zone = ''] =
    /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::\d\d(?:\.\d{1,3})?)?)(Z|[+-]\d\d:\d\d)?)?$/.exec(text) ?? [];
  // `Date` would accept February 30.
  const isDay = day !== undefined && new Date(`${day}T00:00Z`).getUTCDate() === Number(day.slice(8));
  return isDay ? new Date(`${day}T${time}${zone}`).getTime() : Number.NaN;
}
