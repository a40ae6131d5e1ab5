import { createHash, randomBytes } from 'node:crypto';
import { existsSync, lstatSync, mkdirSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { sharingMessages } from './sharingMessages.ts';

/**
 * The local sockets through which a user's windows reach a shared process. Each is in a private folder. On Windows it
 * is a named pipe, to which other users cannot write.
 */

const hasSocketFiles = process.platform !== 'win32';

/** The longest socket path that both Linux and macOS accept. */
const maxSocketPathBytes = 103;

/** Other users can access the folder of a socket. */
export class FolderNotPrivateError extends Error {}

/** Derives an address from `names`, which it does not reveal: a socket in its own folder, or a named pipe. */
export function localAddress(kind: 'demo' | 'shared', names: readonly string[]): string {
  const digest = createHash('sha256').update(JSON.stringify(names)).digest('hex');
  const name = `proxbox-${kind}-${digest.slice(0, 16)}`;
  if (!hasSocketFiles) return `\\\\.\\pipe\\${name}`;
  const preferred = path.join(tmpdir(), name, 'socket');
  const fits = Buffer.byteLength(siblingAddress(preferred)) <= maxSocketPathBytes;
  return fits ? preferred : path.join('/tmp', name, 'socket');
}

/** Returns a random address for a second socket of the process that has claimed `address`. */
export function siblingAddress(address: string): string {
  return `${address}-${randomBytes(6).toString('hex')}`;
}

/**
 * Starts a server at the address, or returns `null` if another process has it.
 *
 * @throws FolderNotPrivateError
 */
export async function claimAddress(address: string): Promise<Server | null> {
  createSocketFolder(address);
  const server = await listen(address);
  if (server !== null || !hasSocketFiles) return server;
  const other = await tryConnect(address);
  other?.destroy();
  if (other !== null) return null;
  // A process that was killed leaves its socket files.
  const folder = path.dirname(address);
  for (const name of readdirSync(folder)) rmSync(path.join(folder, name), { force: true });
  return listen(address);
}

/**
 * Creates the socket's folder.
 *
 * @throws FolderNotPrivateError
 */
export function createSocketFolder(address: string): void {
  if (!hasSocketFiles) return;
  mkdirSync(path.dirname(address), { recursive: true, mode: 0o700 });
  assertPrivateFolder(address);
}

/** Removes the socket's folder, unless another process is now using it. */
export function removeSocketFolder(address: string): void {
  if (!hasSocketFiles) return;
  try {
    rmdirSync(path.dirname(address));
  } catch {
    // The folder is already removed, or is in use again.
  }
}

/**
 * Connects to the address, or returns `null` if no process is listening.
 *
 * @throws FolderNotPrivateError
 */
export async function tryConnect(address: string): Promise<Socket | null> {
  if (hasSocketFiles) assertPrivateFolder(address);
  return new Promise((resolve) => {
    const socket = connect(address, () => resolve(socket));
    // Later errors need no handling, because a `close` event follows them.
    socket.on('error', () => resolve(null));
  });
}

/** Returns whether a socket's file is gone, as after a cleanup of the temporary folder. Its process may still run. */
export function isSocketRemoved(address: string): boolean {
  return hasSocketFiles && !existsSync(address);
}

/** Resolves to `null` if the address is in use. */
function listen(address: string): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.on('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(null) : reject(error),
    );
    server.listen(address, () => resolve(server));
  });
}

function assertPrivateFolder(address: string): void {
  const folder = path.dirname(address);
  const stats = lstatSync(folder, { throwIfNoEntry: false });
  if (stats === undefined) return;
  if (!stats.isDirectory() || stats.uid !== process.getuid?.() || (stats.mode & 0o077) !== 0)
    throw new FolderNotPrivateError(sharingMessages.folderNotPrivate({ folder }));
}
