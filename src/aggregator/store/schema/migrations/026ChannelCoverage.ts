import type { Kysely } from 'kysely';

/** Records which clusters the sender of a channel monitors, and which ones only a standby monitors. */
export async function channelCoverage({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('notification_channels').addColumn('clusters_json', 'text').execute();
  await schema
    .createTable('notification_gaps')
    .addColumn('channel', 'text', (column) => column.notNull())
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('lease_expires_at_ms', 'bigint', (column) => column.notNull())
    .addPrimaryKeyConstraint('notification_gaps_pk', ['channel', 'cluster'])
    .execute();
}
