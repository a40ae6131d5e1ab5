import type { Kysely } from 'kysely';

/** Adds the table that ties the run of a recovery to the lost guests. */
export async function recoveryTable(db: Kysely<unknown>): Promise<void> {
  await db.schema
    .createTable('recoveries')
    .addColumn('run_uuid', 'text', (column) => column.primaryKey())
    .addColumn('source', 'text', (column) => column.notNull())
    .addColumn('is_drill', 'integer', (column) => column.notNull())
    .addColumn('plan_json', 'text', (column) => column.notNull())
    .execute();
}
