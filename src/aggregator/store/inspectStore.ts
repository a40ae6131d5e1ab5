import { existsSync } from 'node:fs';
import { type Kysely, sql } from 'kysely';
import type { StoreSchema } from './database/schema.ts';
import { connect, hasTables, locationOf } from './openDatabase.ts';
import { type SchemaState, schemaStateOf } from './schema/migrations.ts';
import type { ResolvedStore, StoreOptions } from './store.ts';

/** Opens a store for inspection, without creating or migrating it. */

/** The location and schema state of a store, and its connection if it exists. */
export type InspectedStore = { readonly location: string } & (
  | { readonly schema: 'missing'; readonly db?: Kysely<StoreSchema> }
  | { readonly schema: SchemaState; readonly db: Kysely<StoreSchema> }
);

/**
 * Connects to a store for the duration of a function, without creating or migrating it. An aggregator of another
 * version may be using it.
 *
 * @throws StoreError if the connection fails.
 */
export async function inspectStore<T>(
  store: ResolvedStore,
  options: Pick<StoreOptions, 'clock' | 'logger'>,
  use: (inspected: InspectedStore) => Promise<T>,
): Promise<T> {
  const location = locationOf(store);
  if (store.kind === 'sqlite' && !existsSync(store.file)) return use({ location, schema: 'missing' });
  const db = await connect(store, options);
  try {
    if (!(await hasTables(db))) return await use({ location, schema: 'missing', db });
    return await use({ location, schema: await schemaStateOf(db, store.kind), db });
  } finally {
    await db.destroy();
  }
}

/** Whether the PostgreSQL user may create tables. Since version 15, all privileges on the database do not include that. */
export async function canCreateTables(db: Kysely<StoreSchema>): Promise<boolean> {
  const { rows } = await sql<{ allowed: boolean | null }>`
    select has_schema_privilege(current_schema(), 'CREATE') as allowed`.execute(db);
  return rows[0]?.allowed === true;
}
