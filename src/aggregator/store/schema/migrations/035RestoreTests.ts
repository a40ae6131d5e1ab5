import type { Kysely } from 'kysely';

/** Stores the last test restore of each guest. */
export async function restoreTests({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('restore_tests')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('vmid', 'bigint', (column) => column.notNull())
    .addColumn('step_id', 'text', (column) => column.notNull())
    .addColumn('result_json', 'text', (column) => column.notNull())
    .addPrimaryKeyConstraint('restore_tests_pk', ['cluster', 'vmid'])
    .execute();
}
