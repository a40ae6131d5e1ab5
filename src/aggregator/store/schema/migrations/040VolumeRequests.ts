import { type Kysely, sql } from 'kysely';

/** Allows requests whose subject is a storage. Like a guest, a storage has at most one that is open. */
export async function volumeRequests({ schema }: Kysely<unknown>): Promise<void> {
  await schema.alterTable('deletion_requests').addColumn('volumes_json', 'text').execute();
  await schema.dropIndex('deletion_requests_one_open').execute();
  for (const [name, columns, operator] of [
    ['deletion_requests_one_open', ['cluster', 'vmid'], '!='],
    ['deletion_requests_one_per_storage', ['cluster', 'node', 'name'], '='],
  ] as const)
    await schema
      .createIndex(name)
      .unique()
      .on('deletion_requests')
      .columns([...columns])
      .where(sql.ref('state'), 'in', ['pending', 'approved', 'executing'])
      .where(sql.ref('kind'), operator, 'storage')
      .execute();
}
