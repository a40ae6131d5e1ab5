import type { Kysely } from 'kysely';

/** Adds a column for the API call that a run step sent, and indexes the steps by Proxmox task ID. */
export async function sentCalls({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('intent_run_items').addColumn('sent_json', 'text').execute();
  await schema.createIndex('intent_run_items_by_upid').on('intent_run_items').column('upid').execute();
}
