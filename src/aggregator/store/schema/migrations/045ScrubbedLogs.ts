import { type Kysely, sql } from 'kysely';
import * as z from 'zod';
import { parseJson } from '../../../../base/parseJson.ts';
import { redacted, redactText } from '../../../../base/redact.ts';
import { redactFreeText } from '../../../../base/redactFreeText.ts';
import { redactUrls } from '../../../../base/redactUrls.ts';
import { joinFailedCommands, withoutCommandLines } from '../../../../base/withoutCommandLines.ts';

/** The tables that can quote a log or the result of a task, each with its key and those columns. */
const tables: Readonly<Record<string, readonly [key: readonly string[], columns: readonly string[]]>> = {
  alarm_occurrences: [['id'], ['alarm_json', 'evidence_json']],
  alarm_rule_states: [['cluster'], ['state_json']],
  backup_inventories: [['subject'], ['value_json']],
  deletion_history: [['request_id', 'seq'], ['note']],
  deletion_requests: [['id'], ['error', 'warning', 'volumes_json', 'snapshot_json', 'target_json']],
  guest_backups: [
    ['cluster', 'vmid'],
    ['record_json', 'inspection_json'],
  ],
  intent_run_events: [['run_uuid', 'seq'], ['data_json']],
  intent_run_items: [['run_uuid', 'item_index'], ['message']],
  intent_runs: [['run_uuid'], ['pause_reason']],
  notification_incidents: [['channel', 'incident'], ['incident_json']],
  notification_missed_outages: [['channel', 'alarm'], ['outage_json']],
  notification_outbox: [['channel', 'seq'], ['entry_json']],
  restore_tests: [['cluster', 'vmid'], ['result_json']],
  rolling_updates: [['run_uuid'], ['state_json']],
  timeline_events: [['id'], ['to_state']],
};

const rowsPerQuery = 500;

type Row = Readonly<Record<string, unknown>>;

/**
 * Removes the command lines that releases up to 0.8.0 stored with logs and task results, and the further words of
 * passphrases that 0.9.0 kept. The journal stays as it is, because its hashes prove that no row was changed.
 */
export async function scrubbedLogs(db: Kysely<unknown>): Promise<void> {
  for (const [table, [key, columns]] of Object.entries(tables)) {
    const keyList = sql.join(key.map((name) => sql.ref(name)));
    const keyOf = (row: Row) => sql.join(key.map((name) => row[name]));
    for (let last: Row | undefined, isDone = false; !isDone; ) {
      const after = last === undefined ? sql`` : sql`where (${keyList}) > (${keyOf(last)})`;
      const { rows }: { rows: Row[] } = await sql<Row>`select * from ${sql.table(table)} ${after}
        order by ${keyList} limit ${sql.lit(rowsPerQuery)}`.execute(db);
      for (const row of rows)
        for (const column of columns) {
          const stored = row[column];
          if (typeof stored !== 'string') continue;
          const text = column.endsWith('_json') ? scrubJson(stored) : scrubText(stored, row);
          if (text !== stored)
            await sql`update ${sql.table(table)} set ${sql.ref(column)} = ${text}
              where (${keyList}) = (${keyOf(row)})`.execute(db);
        }
      last = rows.at(-1);
      isDone = rows.length < rowsPerQuery;
    }
  }
}

/** Most stored strings are no log, such as IDs and commands for the user. Only one that had a secret is searched for more. */
function scrubText(text: string, owner?: Row): string {
  if (!text.includes(' ')) return text;
  const isDownload = String(owner?.upid ?? owner?.lane).includes(':download:');
  const reduced = withoutCommandLines(isDownload ? redactUrls(text) : text);
  return reduced.includes(redacted) ? redactText(reduced) : reduced;
}

const textsSchema = z.array(z.string());
const quotesSchema = z.array(z.object({ atMs: z.number(), text: z.string() }));

/** Returns a damaged or clean document byte for byte. */
function scrubJson(json: string): string {
  const parsed = parseJson(json);
  if (parsed == null) return json;
  const scrubbed = JSON.stringify(scrubValue(parsed, '', {}));
  return scrubbed === JSON.stringify(parsed) ? json : scrubbed;
}

function scrubValue(value: unknown, name: string, owner: Row): unknown {
  if (typeof value === 'string')
    return /^(?:description|comment|notes)$/.test(name) ? redactFreeText(value) : scrubText(value, owner);
  if (typeof value !== 'object' || value === null) return value;
  if (!Array.isArray(value)) {
    const fields: Row = { ...value };
    return Object.fromEntries(
      Object.entries(fields).map(([key, inner]) => [key, scrubValue(inner, key, fields)]),
    );
  }
  if (name === 'lines' && quotesSchema.safeParse(value).success) return scrubQuotes(value);
  const texts = name === 'lines' || name === 'evidence' ? textsSchema.safeParse(value).data : undefined;
  if (texts !== undefined && name === 'evidence') return scrubFormatted(joinFailedCommands(texts));
  return (texts ? joinFailedCommands(texts) : value).map((item) => scrubValue(item, '', owner));
}

/** The evidence of an unsent message is already formatted, with an indentation, a time and a count. */
function scrubFormatted(lines: readonly string[]): string[] {
  const quotes = lines.map((line) => {
    const [prefix = '', time = Number.NaN] = /^ *(\d\d:\d\d:\d\d )?/.exec(line) ?? [];
    const count = / \(\d+ similar lines\)$/.exec(line)?.[0] ?? '';
    return { atMs: time, prefix, count, text: line.slice(prefix.length, line.length - count.length) };
  });
  return scrubQuotes(quotes).map(({ prefix, text, count }) => `${prefix}${text}${count}`);
}

/** The further lines of a message were stored separately, with its time and without a program. */
function scrubQuotes<Quote extends { readonly atMs: number | string; readonly text: string }>(
  quotes: readonly Quote[],
): Quote[] {
  let command: Quote | undefined;
  return quotes.map((quote) => {
    if (quote.atMs === command?.atMs && !/^(?:[^\s[]+\[\d+\]|kernel): /.test(quote.text))
      return { ...quote, text: redacted };
    command = withoutCommandLines(quote.text) === quote.text ? undefined : quote;
    return { ...quote, text: scrubText(quote.text) };
  });
}
