import { csvCell } from '../../../base/csv.ts';
import type { AuditRow } from '../database/schema.ts';
import { withoutStoredCommands } from './scrub.ts';

/** Exports the audit log as JSON or CSV. */

type Pages = AsyncIterable<readonly AuditRow[]>;

const columns = [
  'seq',
  'entry_id',
  'phase',
  'at',
  'actor',
  'key_id',
  'action',
  'target',
  'cluster',
  'result',
  'message',
  'details',
  'prev_hash',
  'hash',
] as const;

/** Exports journal rows as a JSON array with one row per line. Times are in epoch seconds. */
export async function* exportJson(pages: Pages): AsyncGenerator<string> {
  yield '[';
  let isFirst = true;
  for await (const rows of pages) {
    const lines = rows.map((row) => JSON.stringify(toRecord(row)));
    yield `${isFirst ? '\n' : ',\n'}${lines.join(',\n')}`;
    isFirst = false;
  }
  yield '\n]\n';
}

/** Exports journal rows as CSV (RFC 4180) with a header line. */
export async function* exportCsv(pages: Pages): AsyncGenerator<string> {
  yield `${columns.join(',')}\r\n`;
  for await (const rows of pages) {
    yield rows
      .map((row) => {
        const record = toRecord(row);
        return `${columns.map((name) => csvCell(record[name])).join(',')}\r\n`;
      })
      .join('');
  }
}

/** Removes the command lines that rows up to 0.8.0 have in their results. */
export function withoutCommands(rows: readonly AuditRow[]): AuditRow[] {
  return rows.map((row) =>
    row.phase === 'begin'
      ? row
      : {
          ...row,
          message: withoutStoredCommands(row.message),
          details_json: JSON.stringify(withoutStoredCommands(JSON.parse(row.details_json))),
        },
  );
}

function toRecord({ at_ms, details_json, ...row }: AuditRow) {
  return { ...row, at: at_ms / 1000, details: JSON.parse(details_json) as unknown };
}
