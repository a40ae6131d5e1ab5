import type { Kysely } from 'kysely';
import { parseJson } from '../../../base/parseJson.ts';
import type { StoreSchema } from '../database/schema.ts';

/** Removes secrets from the texts that users have entered. */

/** Returns a text without its secrets. */
export type RedactText = (text: string) => string;

/** Redacts every string in a JSON document. */
export function redactJson(json: string, redact: RedactText): string {
  const parsed = parseJson(json);
  return parsed == null
    ? redact(json)
    : JSON.stringify(parsed, (_name, value) => (typeof value === 'string' ? redact(value) : value));
}

/** Redacts what releases before 0.4.0 stored in clear text. It writes only the rows that contain a secret. */
export async function redactStoredTexts(db: Kysely<StoreSchema>, redact: RedactText): Promise<void> {
  for (const table of ['acknowledgements', 'silences', 'off_marks'] as const)
    for (const { comment } of await db.selectFrom(table).select('comment').distinct().execute())
      if (comment !== null && redact(comment) !== comment)
        await db.updateTable(table).set('comment', redact(comment)).where('comment', '=', comment).execute();

  const items = await db
    .selectFrom('intent_run_items')
    .select(['run_uuid', 'item_index', 'options_json'])
    .where('ended_at_ms', 'is not', null)
    .where((eb) => eb('options_json', 'like', '%"description"%').or('options_json', 'like', '%"comment"%'))
    .execute();
  for (const { options_json: stored, ...key } of items) {
    const options_json = stored && redactJson(stored, redact);
    if (options_json !== stored)
      await db
        .updateTable('intent_run_items')
        .set({ options_json })
        .where((eb) => eb.and(key))
        .execute();
  }
}
