import type { Kysely } from 'kysely';

/** The clusters that a key is limited to. Existing keys get `NULL`, which allows all clusters. */
export async function keyClusters({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('keys').addColumn('clusters_json', 'text').execute();
}
