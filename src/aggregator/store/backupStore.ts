import { copyStore } from './copyStore.ts';
import { inspectStore } from './inspectStore.ts';
import type { ResolvedStore, StoreOptions } from './store.ts';
import { StoreError } from './storeError.ts';
import { storeMessages } from './storeMessages.ts';

/** Like {@link copyStore}, but refuses a database without a store, which `pg_dump` would copy. @throws StoreError */
export async function backupStore(store: ResolvedStore, file: string, options: StoreOptions): Promise<void> {
  if (store.kind === 'postgres')
    await inspectStore(store, options, async ({ schema, location }) => {
      if (schema === 'missing') throw new StoreError(storeMessages.nothingToBackUp({ location }));
    });
  await copyStore(store, file, options.secrets);
}
