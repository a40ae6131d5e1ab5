import type { Kysely } from 'kysely';

/** Creates the table that records nodes running an outdated kernel, which is used to detect pinned kernels. */
export async function kernelObservationTable({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('kernel_observations')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('node', 'text', (column) => column.notNull())
    .addColumn('running_kernel', 'text', (column) => column.notNull())
    .addColumn('booted_at_ms', 'bigint', (column) => column.notNull())
    .addColumn('observed_at_ms', 'bigint', (column) => column.notNull())
    .addColumn('is_pinned', 'integer', (column) => column.notNull())
    .addPrimaryKeyConstraint('kernel_observations_pk', ['cluster', 'node'])
    .execute();
}
