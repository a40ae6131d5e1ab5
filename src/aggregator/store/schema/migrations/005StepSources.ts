import type { Kysely } from 'kysely';

/** What a step of a deletion request came from: its journal entry, and who made the key that it was taken with. */
export async function stepSources({ schema }: Kysely<unknown>): Promise<void> {
  for (const column of ['audit_entry_id', 'key_made_by'])
    await schema.alterTable('deletion_history').addColumn(column, 'text').execute();
}
