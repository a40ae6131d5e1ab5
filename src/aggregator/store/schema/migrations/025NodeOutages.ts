import type { Kysely } from 'kysely';

/** Creates the table of the reboots and shutdowns that have passed their safety check. */
export async function nodeOutageTable({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('node_outages')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('seq', 'integer', (column) => column.notNull())
    .addColumn('run_uuid', 'text', (column) => column.notNull())
    .addColumn('item_index', 'integer', (column) => column.notNull())
    .addPrimaryKeyConstraint('node_outages_pk', ['cluster', 'seq'])
    .execute();
}
