import type { Kysely } from 'kysely';

/** Records which outages the sender of a channel has handled, and which ones it may have missed. */
export async function missedOutages({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('notification_channels').addColumn('handled_outages_json', 'text').execute();
  await schema
    .createTable('notification_missed_outages')
    .addColumn('channel', 'text', (column) => column.notNull())
    .addColumn('alarm', 'text', (column) => column.notNull())
    .addColumn('last_read_at_ms', 'bigint', (column) => column.notNull())
    .addColumn('outage_json', 'text', (column) => column.notNull())
    .addPrimaryKeyConstraint('notification_missed_outages_pk', ['channel', 'alarm'])
    .execute();
}
