import { randomUUID } from 'node:crypto';
import type { ResolvedStore, Store, StoreOptions } from './store.ts';

/**
 * Opens the store and migrates its schema. The query builder and drivers are loaded lazily, so an aggregator without
 * a store starts without them.
 *
 * @throws StoreError with a message for the administrator.
 */
export async function openStore(config: ResolvedStore, options: StoreOptions): Promise<Store> {
  const { openDatabase } = await import('./openDatabase.ts');
  const opened = await openDatabase(config, options);
  return { ...opened, processId: randomUUID() };
}
