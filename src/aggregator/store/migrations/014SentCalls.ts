import type { Kysely } from 'kysely';

/** Records what a step sent, and makes it quick to find the step that owns a Proxmox task. */
export async function sentCalls({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('intent_run_items').addColumn('sent_json', 'text').execute();
  await schema.createIndex('intent_run_items_by_upid').on('intent_run_items').column('upid').execute();
}
