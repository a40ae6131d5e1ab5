import type { Kysely } from 'kysely';

/** What a request asks for. All from before ask for a deletion. */
export async function requestActions({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .alterTable('deletion_requests')
    .addColumn('action', 'text', (column) => column.notNull().defaultTo('destroy'))
    .execute();
  await schema.alterTable('deletion_requests').addColumn('target_json', 'text').execute();
}
