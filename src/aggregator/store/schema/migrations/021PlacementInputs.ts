import type { Kysely } from 'kysely';

/** Creates the table that caches HA guest requirements and node capabilities across restarts. */
export async function placementInputTable({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('placement_inputs')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('subject', 'text', (column) => column.notNull())
    .addColumn('read_at_ms', 'bigint', (column) => column.notNull())
    .addColumn('value_json', 'text', (column) => column.notNull())
    .addPrimaryKeyConstraint('placement_inputs_pk', ['cluster', 'subject'])
    .execute();
  await schema.createIndex('placement_inputs_age').on('placement_inputs').column('read_at_ms').execute();
}
