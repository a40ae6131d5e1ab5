import type { Kysely } from 'kysely';

/** What a verb was given besides its guest, to go on with it after a restart; and that a run waits for a while. */
export async function verbOptions({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('intent_run_items').addColumn('options_json', 'text').execute();
  await schema
    .alterTable('intent_runs')
    .addColumn('is_paused', 'integer', (column) => column.notNull().defaultTo(0))
    .execute();
}
