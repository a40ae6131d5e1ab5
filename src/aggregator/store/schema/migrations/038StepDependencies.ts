import type { Kysely } from 'kysely';

/** Stores what each step of a run depends on, and indexes the steps by their guest. */
export async function stepDependencies({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('intent_run_items').addColumn('dependencies_json', 'text').execute();
  await schema.createIndex('intent_run_items_by_vmid').on('intent_run_items').column('vmid').execute();
}
