import type { Kysely } from 'kysely';

/** Creates the table with the last known backups of each cluster and backup server. */
export async function backupInventoryTable({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('backup_inventories')
    .addColumn('subject', 'text', (column) => column.primaryKey())
    .addColumn('read_at_ms', 'bigint', (column) => column.notNull())
    .addColumn('value_json', 'text', (column) => column.notNull())
    .execute();
}
