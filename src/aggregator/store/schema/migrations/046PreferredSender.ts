import type { Kysely } from 'kysely';

/** Adds the process that takes a channel back from any other one. */
export async function preferredSender(db: Kysely<unknown>): Promise<void> {
  await db.schema.alterTable('notification_channels').addColumn('preferred_owner', 'text').execute();
}
