import type { Kysely } from 'kysely';

/** Adds columns for resuming runs and for drain results, and a table that locks each guest during its migration. */
export async function runContinuation({ schema }: Kysely<unknown>): Promise<void> {
  const columns = [
    ['key_id', 'text'],
    ['at_once', 'integer'],
    ['active_at_ms', 'bigint'],
    ['pause_reason', 'text'],
    ['drain_node', 'text'],
    ['remaining_json', 'text'],
  ] as const;
  for (const [name, type] of columns) await schema.alterTable('intent_runs').addColumn(name, type).execute();
  await schema
    .createTable('migration_claims')
    .addColumn('cluster', 'text', (column) => column.notNull())
    .addColumn('vmid', 'integer', (column) => column.notNull())
    .addColumn('run_uuid', 'text', (column) => column.notNull())
    .addColumn('item_index', 'integer', (column) => column.notNull())
    .addPrimaryKeyConstraint('migration_claims_pk', ['cluster', 'vmid'])
    .execute();
}
