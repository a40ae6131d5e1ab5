import { globSync } from 'node:fs';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import type { Workbench } from './workbench.ts';

/** Returns the files in the extension's global storage that match a pattern. */
export function storageFiles({ dataDir }: Workbench, pattern: string): string[] {
  return globSync(path.join(dataDir, 'data/User/globalStorage/*', pattern));
}

/** Runs a query on the store of the only direct connection, and returns its first column. */
export function queryStore(workbench: Workbench, sql: string): unknown[] {
  const store = new DatabaseSync(storageFiles(workbench, 'stores/*.db')[0] ?? '');
  try {
    return store
      .prepare(sql)
      .all()
      .map((row) => Object.values(row)[0]);
  } finally {
    store.close();
  }
}
