import type { Kysely } from 'kysely';

/** Creates the table of named leases. */
export async function leaseTable({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('leases')
    .addColumn('name', 'text', (column) => column.primaryKey())
    .addColumn('lease_owner', 'text', (column) => column.notNull())
    .addColumn('lease_expires_at_ms', 'bigint', (column) => column.notNull())
    .execute();
}
