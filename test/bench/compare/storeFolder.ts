import { mkdirSync, mkdtempSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from '../../../scripts/lib/base.mjs';

/** Creates a folder for stores. The temporary folder may be in memory, where writes are free and are not counted. */
export function createStoreFolder(): string {
  const parent = path.join(rootDir, '.cache');
  mkdirSync(parent, { recursive: true });
  return mkdtempSync(path.join(parent, 'bench-stores-'));
}
