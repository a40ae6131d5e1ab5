import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { csvCell } from '../../../base/csv.ts';
import type { HistoryEntry } from '../../../contract/model/history.ts';

const pageSize = 1_000;

const columns = [
  'time',
  'notBefore',
  'end',
  'cluster',
  'kind',
  'subject',
  'vmid',
  'name',
  'from',
  'fromNode',
  'to',
  'node',
  'detail',
  'user',
  'id',
] as const;

/** The columns of an exported history. Those of the timeline are released, so they stay the same. */
const historyColumns = [...columns, 'actor', 'settings', 'result', 'message'] as const;

/** Returns a page of entries, and the position of the next one. */
type ReadPage<Position> = (
  before: Position | null,
  limit: number,
) => Promise<{ readonly events: readonly HistoryEntry[]; readonly next: Position | null }>;

/** Exports the timeline or the history, newest first, as JSON or as CSV (RFC 4180) with a header and ISO times in UTC. */
export async function* exportEvents<Position>(
  readPage: ReadPage<Position>,
  list: 'timeline' | 'history',
  format: 'json' | 'csv',
): AsyncGenerator<string> {
  const isCsv = format === 'csv';
  const names = list === 'history' ? historyColumns : columns;
  let isFirst = true;
  // The header is sent with the first page, so that a store failure is detected before anything is sent.
  let text = isCsv ? `${names.join(',')}\r\n` : '[';
  for (let before: Position | null = null; ; ) {
    const { events, next }: Awaited<ReturnType<typeof readPage>> = await readPage(before, pageSize);
    for (const event of events) {
      text += isCsv ? csvLine(event, names) : `${isFirst ? '\n' : ',\n'}${JSON.stringify(event)}`;
      isFirst = false;
    }
    yield text;
    text = '';
    if (next === null) break;
    before = next;
    // SQLite is synchronous, so a long timeline would otherwise block all other requests.
    await yieldToEventLoop();
  }
  if (!isCsv) yield '\n]\n';
}

function csvLine(event: HistoryEntry, names: readonly (typeof historyColumns)[number][]): string {
  const { atMs, afterMs, endMs, settings, ...rest } = event;
  const times = { time: iso(atMs), notBefore: iso(afterMs), end: iso(endMs) };
  const record = { ...rest, ...times, settings: settings && JSON.stringify(settings) };
  return `${names.map((name) => csvCell(record[name] ?? null)).join(',')}\r\n`;
}

function iso(ms: number | null): string | null {
  if (ms === null || !Number.isFinite(ms) || Math.abs(ms) > 8.64e15) return null;
  return new Date(ms).toISOString();
}
