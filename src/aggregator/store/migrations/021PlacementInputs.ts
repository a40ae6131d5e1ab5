import type { Kysely } from 'kysely';

/** The last known requirements of HA guests and capabilities of nodes. */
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
