import type { Kysely } from 'kysely';

/** Adds comments and expiry times to acknowledgements, and creates the tables for silences and off marks. */
export async function silenceTables({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('acknowledgements').addColumn('severity', 'text').execute();
  await schema.alterTable('acknowledgements').addColumn('comment', 'text').execute();
  await schema.alterTable('acknowledgements').addColumn('expires_at_ms', 'bigint').execute();
  await schema
    .createTable('silences')
    .addColumn('id', 'text', (column) => column.primaryKey())
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('node', 'text')
    .addColumn('vmid', 'integer')
    .addColumn('storage', 'text')
    .addColumn('kind', 'text')
    .addColumn('actor', 'text', (column) => column.notNull())
    .addColumn('at_ms', 'bigint', (column) => column.notNull())
    .addColumn('comment', 'text')
    .addColumn('starts_at_ms', 'bigint', (column) => column.notNull())
    .addColumn('expires_at_ms', 'bigint')
    .execute();
  await schema
    .createTable('off_marks')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('type', 'text', (column) => column.notNull())
    .addColumn('name', 'text', (column) => column.notNull())
    .addColumn('actor', 'text', (column) => column.notNull())
    .addColumn('at_ms', 'bigint', (column) => column.notNull())
    .addColumn('comment', 'text')
    .addColumn('expires_at_ms', 'bigint')
    .addPrimaryKeyConstraint('off_marks_pk', ['cluster', 'type', 'name'])
    .execute();
}
