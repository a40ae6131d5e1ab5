import type { Kysely } from 'kysely';

/** Adds the column that restricts an API key to specific clusters. Existing keys get `NULL`, which allows all. */
export async function keyClusters({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('keys').addColumn('clusters_json', 'text').execute();
}
