import type { Kysely } from 'kysely';

/** Marks the deletion requests that test restores create for their copies. */
export async function testCopyRequests({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .alterTable('deletion_requests')
    .addColumn('is_test_copy', 'integer', (column) => column.notNull().defaultTo(0))
    .execute();
}
