import type { Kysely } from 'kysely';

/** What NetBox's plugin registered: Proxmox addresses, and NetBox's own. */
export async function pluginEndpoints({ schema }: Kysely<unknown>): Promise<void> {
  await schema
    .createTable('plugin_endpoints')
    .addColumn('kind', 'text', (column) => column.notNull())
    .addColumn('id', 'integer', (column) => column.notNull())
    .addColumn('cluster', 'text')
    .addColumn('is_added', 'integer', (column) => column.notNull())
    .addColumn('fields_json', 'text', (column) => column.notNull())
    .addColumn('sealed', 'text')
    .addColumn('updated_at_ms', 'bigint', (column) => column.notNull())
    .addColumn('updated_by', 'text', (column) => column.notNull())
    .addPrimaryKeyConstraint('plugin_endpoints_pk', ['kind', 'id'])
    .execute();
}
