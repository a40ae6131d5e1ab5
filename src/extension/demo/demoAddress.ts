import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, rmdirSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { childServiceMessages } from '../childServiceMessages.ts';

/** The local socket (or named pipe on Windows) through which windows connect to the shared demo. */

const hasSocketFiles = process.platform !== 'win32';

/** The longest socket path that both Linux and macOS accept. */
const maxSocketPathBytes = 103;

/** Derives the demo's address from `names`: a socket in its own folder, or a named pipe. */
export function demoAddress(names: readonly string[]): string {
  const name = `proxbox-demo-${createHash('sha256').update(JSON.stringify(names)).digest('hex').slice(0, 16)}`;
  if (!hasSocketFiles) return `\\\\.\\pipe\\${name}`;
  const preferred = path.join(tmpdir(), name, 'socket');
  return Buffer.byteLength(preferred) <= maxSocketPathBytes ? preferred : path.join('/tmp', name, 'socket');
}

/**
 * Creates the socket's folder. Throws if other users can access it, because any client of the socket receives the API
 * keys.
 */
export function createSocketFolder(address: string): void {
  if (!hasSocketFiles) return;
  mkdirSync(path.dirname(address), { recursive: true, mode: 0o700 });
  assertPrivateFolder(address);
}

/** Removes the socket's folder, unless another demo is now using it. */
export function removeSocketFolder(address: string): void {
  if (!hasSocketFiles) return;
  try {
    rmdirSync(path.dirname(address));
  } catch {
    // The folder is already removed, or is in use again.
  }
}

/**
 * Connects to the demo, or returns `null` if none is listening. Rejects if other users can access the socket's
 * folder.
 */
export async function tryConnect(address: string): Promise<Socket | null> {
  if (hasSocketFiles) assertPrivateFolder(address);
  return new Promise((resolve) => {
    const socket = connect(address, () => resolve(socket));
    // Later errors need no handling, because a `close` event follows them.
    socket.on('error', () => resolve(null));
  });
}

function assertPrivateFolder(address: string): void {
  const folder = path.dirname(address);
  const stats = lstatSync(folder, { throwIfNoEntry: false });
  if (stats === undefined) return;
  if (!stats.isDirectory() || stats.uid !== process.getuid?.() || (stats.mode & 0o077) !== 0)
    throw new Error(childServiceMessages.folderNotPrivate({ folder }));
}
