import { createHash } from 'node:crypto';
import { closeSync, openSync, readFileSync, rmSync, statSync, utimesSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';

/** A lock file that keeps two processes on one machine from syncing the same NetBox. */

/** How often the holder touches the lock file, and the age at which the file counts as stale. */
const heartbeatMs = 10_000;
const staleAfterMs = 60_000;

/** Creates the lock file for a NetBox, or returns `null` if another process holds it. */
export function tryAcquireLockFile(netboxUrl: string, clock: Clock): Disposable | null {
  const { host, pathname } = new URL(netboxUrl);
  const address = `${host}${pathname.replace(/\/+$/, '')}`;
  const name = createHash('sha256').update(address).digest('hex').slice(0, 16);
  const file = path.join(tmpdir(), `proxbox-netbox-${name}.lock`);
  if (!create(file)) {
    if (isHeld(file, clock.now())) return null;
    rmSync(file, { force: true });
    if (!create(file)) return null;
  }
  let heartbeat: Disposable;
  const touch = (): void => {
    const nowSeconds = clock.now() / 1000;
    try {
      utimesSync(file, nowSeconds, nowSeconds);
    } catch {
      // The lock file was deleted. The sync continues without it.
    }
    heartbeat = clock.setTimeout(touch, heartbeatMs);
  };
  heartbeat = clock.setTimeout(touch, heartbeatMs);
  return {
    dispose() {
      heartbeat.dispose();
      rmSync(file, { force: true });
    },
  };
}

function create(file: string): boolean {
  try {
    const handle = openSync(file, 'wx', 0o600);
    writeSync(handle, String(process.pid));
    closeSync(handle);
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
    throw error;
  }
}

function isHeld(file: string, nowMs: number): boolean {
  try {
    if (nowMs - statSync(file).mtimeMs > staleAfterMs) return false;
    process.kill(Number(readFileSync(file, 'utf8')), 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}
