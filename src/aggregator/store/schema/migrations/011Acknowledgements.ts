import type { Kysely } from 'kysely';

/** Who has taken notice of which alarm. */
export async function acknowledgementTable({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('acknowledgements')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('alarm', 'text', (column) => column.notNull())
    .addColumn('actor', 'text', (column) => column.notNull())
    .addColumn('at_ms', 'bigint', (column) => column.notNull())
    .addColumn('guests_json', 'text', (column) => column.notNull())
    .addPrimaryKeyConstraint('acknowledgements_pk', ['cluster', 'alarm'])
    .execute();
}
