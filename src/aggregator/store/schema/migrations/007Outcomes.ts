import type { Kysely } from 'kysely';

/** How changes and destroys ended, as the guest showed it. Rows from before have none. */
export async function outcomeColumns({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('intent_run_items').addColumn('outcome', 'text').execute();
  for (const column of ['outcome', 'warning'])
    await schema.alterTable('deletion_requests').addColumn(column, 'text').execute();
}
