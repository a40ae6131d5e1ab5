import type { Kysely } from 'kysely';

/** Creates the single-row table that the health check overwrites to test that the database is writable. */
export async function writeProbeTable({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('write_probe')
    .addColumn('id', 'integer', (column) => column.primaryKey())
    .addColumn('filler', 'text', (column) => column.notNull())
    .execute();
}
