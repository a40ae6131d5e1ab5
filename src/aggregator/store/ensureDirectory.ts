import { existsSync, mkdirSync } from 'node:fs';
import path from 'node:path';

/**
 * Creates a folder and its parents. Node's recursive `mkdir` loops forever if the parent exists but the folder cannot
 * be created, as in /proc.
 */
export function ensureDirectory(folder: string): void {
  if (existsSync(folder)) return;
  ensureDirectory(path.dirname(folder));
  try {
    mkdirSync(folder, { mode: 0o700 });
  } catch (error) {
    // Another process may have created it in the meantime.
    if (!existsSync(folder)) throw error;
  }
}
