import { randomUUID } from 'node:crypto';
import { open, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import type { Kysely } from 'kysely';
import { productVersion } from '../../base/productVersion.ts';
import { copyStore } from './copyStore.ts';
import type { StoreSchema } from './database/schema.ts';
import { ensureDirectory } from './ensureDirectory.ts';
import { schemaStateOf } from './schema/migrations.ts';
import type { ResolvedStore, StoreOptions } from './store.ts';
import { StoreError } from './storeError.ts';
import { storeMessages } from './storeMessages.ts';

/**
 * Copies a store of an earlier version to its `upgradeBackupDir`. The file is named after this version, so a
 * migration that keeps failing does not fill the disk.
 *
 * @throws StoreError if there is no complete copy. The store must then not be migrated.
 */
export async function backUpBeforeUpgrade(
  db: Kysely<StoreSchema>,
  store: ResolvedStore,
  { secrets, logger }: Pick<StoreOptions, 'secrets' | 'logger'>,
): Promise<void> {
  const { kind, upgradeBackupDir: folder } = store;
  const isOlder = async (): Promise<boolean> => (await schemaStateOf(db, kind)) === 'older';
  if (folder === undefined || !(await isOlder())) return;
  const file = path.resolve(folder, `before-${productVersion}.${kind === 'sqlite' ? 'db' : 'dump'}`);
  const partialFile = `${file}.${randomUUID()}.partial`;
  try {
    ensureDirectory(path.dirname(file));
    const handle = await open(partialFile, 'wx', 0o600);
    try {
      await copyStore(store, partialFile, secrets);
      await handle.sync();
    } finally {
      await handle.close();
    }
    // Another process may have made its own backup and migrated the store in the meantime.
    if (!(await isOlder())) return;
    await rename(partialFile, file);
    logger.warn('backed up the store before upgrading it', { file });
  } catch (error) {
    const reason = error instanceof Error ? error.message : storeMessages.unknownError();
    throw new StoreError(storeMessages.upgradeBackupFailed({ file, reason }));
  } finally {
    await rm(partialFile, { force: true }).catch(() => undefined);
  }
}
