import type { Kysely } from 'kysely';

/** Stores the last known settings of each guest, so that the history can show their old values. */
export async function guestSettings({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('guest_settings')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('vmid', 'bigint', (column) => column.notNull())
    .addColumn('seq', 'integer', (column) => column.notNull())
    .addColumn('read_at_ms', 'bigint', (column) => column.notNull())
    .addColumn('settings_json', 'text', (column) => column.notNull())
    .addColumn('sources_json', 'text', (column) => column.notNull())
    .addPrimaryKeyConstraint('guest_settings_pk', ['cluster', 'vmid'])
    .execute();
}
