import { accessSync, constants, existsSync, statfsSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';

/** Inspects the file of a SQLite store. */

/** With less free space, only a write shows whether the disk is full. */
const minFreeBytes = 64 * 1024 * 1024;

/**
 * Returns whether it is certain that no process has a store open. Every connection holds a shared lock on its file, which
 * the operating system releases if the process dies. Call it before this process connects.
 */
export async function isUnused(file: string): Promise<boolean> {
  // Only a process that is running or was killed leaves the log behind.
  if (!existsSync(file) || !existsSync(`${file}-wal`)) return true;
  let database: DatabaseSync | null = null;
  try {
    const sqlite = await (await import('./sqliteStore.ts')).loadSqlite();
    database = new sqlite.DatabaseSync(file);
    database.exec('pragma locking_mode = exclusive; begin immediate; rollback');
    return true;
  } catch {
    return false;
  } finally {
    database?.close();
  }
}

/** Returns whether the file system of a store is writable and far from full, without writing to it. */
export function hasWritableDisk(file: string): boolean {
  try {
    accessSync(file, constants.W_OK);
    const { bavail, bsize } = statfsSync(file);
    return bavail * bsize >= minFreeBytes;
  } catch {
    return false;
  }
}
