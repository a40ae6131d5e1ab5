import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { isProcessRunning } from './isProcessRunning.ts';

/**
 * Takes a lock among the user's windows: a file with the holder's process ID. It expires after `maxAgeMs`, or when its
 * holder exits. Such a lock only prevents duplicate work, so it is also granted if the file cannot be written.
 *
 * @returns `false` if another window holds the lock.
 */
export function tryLock(file: string, maxAgeMs: number, pid = process.pid): boolean {
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    if (hasExpired(file, maxAgeMs)) unlock(file);
    writeFileSync(file, String(pid), { flag: 'wx' });
    return true;
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException;
    return code !== 'EEXIST' || syscall !== 'open';
  }
}

/** Releases a lock. If that fails, the lock expires instead. */
export function unlock(file: string): void {
  try {
    rmSync(file, { force: true });
  } catch {
    // On Windows, a virus scanner can have the file open.
  }
}

/** Returns the process ID in a lock, or `null` if there is none. A lock is empty for a moment after it is created. */
export function lockHolder(file: string): number | null {
  try {
    return Number(readFileSync(file, 'utf8')) || null;
  } catch {
    return null;
  }
}

/** Returns whether a lock exists but no longer applies. */
export function hasExpired(file: string, maxAgeMs: number): boolean {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return false;
  const holder = lockHolder(file);
  return Math.abs(Date.now() - stats.mtimeMs) > maxAgeMs || (holder !== null && !isProcessRunning(holder));
}
