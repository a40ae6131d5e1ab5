import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { csvCell } from '../../../base/csv.ts';
import type { FleetEvent } from '../../../contract/model/fleetEvent.ts';
import type { HistoryFilter, HistoryPosition, HistoryStore } from '../../store/records/historyStore.ts';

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

/** Exports timeline events, newest first, as JSON or as CSV (RFC 4180) with a header and ISO times in UTC. */
export async function* exportEvents(
  store: HistoryStore,
  filter: HistoryFilter,
  format: 'json' | 'csv',
): AsyncGenerator<string> {
  const isCsv = format === 'csv';
  let isFirst = true;
  // The header is sent with the first page, so that a store failure is detected before anything is sent.
  let text = isCsv ? `${columns.join(',')}\r\n` : '[';
  for (let before: HistoryPosition | null = null; ; ) {
    const { events, next }: Awaited<ReturnType<HistoryStore['page']>> = await store.page(
      filter,
      before,
      pageSize,
    );
    for (const event of events) {
      text += isCsv ? csvLine(event) : `${isFirst ? '\n' : ',\n'}${JSON.stringify(event)}`;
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

function csvLine(event: FleetEvent): string {
  const { atMs, afterMs, endMs, ...rest } = event;
  const record = { ...rest, time: iso(atMs), notBefore: iso(afterMs), end: iso(endMs) };
  return `${columns.map((name) => csvCell(record[name])).join(',')}\r\n`;
}

function iso(ms: number | null): string | null {
  if (ms === null || !Number.isFinite(ms) || Math.abs(ms) > 8.64e15) return null;
  return new Date(ms).toISOString();
}
