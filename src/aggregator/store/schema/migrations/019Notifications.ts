import type { Kysely } from 'kysely';

/** Creates the tables for the lease, open incidents and outbox of each notification channel. */
export async function notificationTables({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('notification_channels')
    .addColumn('channel', 'text', (column) => column.primaryKey())
    .addColumn('lease_owner', 'text')
    .addColumn('lease_expires_at_ms', 'bigint')
    .addColumn('saved_at_ms', 'bigint')
    .addColumn('failure_json', 'text')
    .execute();
  await schema
    .createTable('notification_incidents')
    .addColumn('channel', 'text', (column) => column.notNull())
    .addColumn('incident', 'text', (column) => column.notNull())
    .addColumn('incident_json', 'text', (column) => column.notNull())
    .addPrimaryKeyConstraint('notification_incidents_pk', ['channel', 'incident'])
    .execute();
  await schema
    .createTable('notification_outbox')
    .addColumn('channel', 'text', (column) => column.notNull())
    .addColumn('seq', 'bigint', (column) => column.notNull())
    .addColumn('entry_json', 'text', (column) => column.notNull())
    .addPrimaryKeyConstraint('notification_outbox_pk', ['channel', 'seq'])
    .execute();
}
