import { type Kysely, sql } from 'kysely';

/** Creates the table of rolling updates. */
export async function rollingUpdateTable({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('rolling_updates')
    .addColumn('run_uuid', 'text', (column) => column.primaryKey())
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('request_hash', 'text', (column) => column.notNull())
    .addColumn('state_json', 'text', (column) => column.notNull())
    .addColumn('version', 'integer', (column) => column.notNull())
    .addColumn('lease_owner', 'text')
    .addColumn('lease_expires_at_ms', 'bigint', (column) => column.notNull())
    .addColumn('created_at_ms', 'bigint', (column) => column.notNull())
    .addColumn('ended_at_ms', 'bigint')
    .execute();
  // A cluster has one unfinished run, however many aggregators share the store.
  await schema
    .createIndex('rolling_updates_active')
    .unique()
    .on('rolling_updates')
    .column('cluster')
    .where(sql.ref('ended_at_ms'), 'is', null)
    .execute();
}
