import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, rmdirSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';

const hasSocketFiles = process.platform !== 'win32';

/** The longest path of a socket that Linux and macOS both take, bytes. */
const longestSocketPath = 103;

/** Where the windows that agree in all of `names` meet their demo: a socket in a folder of its own, or a named pipe. */
export function demoAddress(names: readonly string[]): string {
  const name = `proxbox-demo-${createHash('sha256').update(JSON.stringify(names)).digest('hex').slice(0, 16)}`;
  if (!hasSocketFiles) return `\\\\.\\pipe\\${name}`;
  const usual = path.join(tmpdir(), name, 'socket');
  return Buffer.byteLength(usual) <= longestSocketPath ? usual : path.join('/tmp', name, 'socket');
}

/** Makes the folder of an address. Throws where it is there and open to others: whoever reaches the socket is given keys. */
export function makeFolderOf(address: string): void {
  if (!hasSocketFiles) return;
  mkdirSync(path.dirname(address), { recursive: true, mode: 0o700 });
  checkFolderOf(address);
}

/** Removes the folder of an address, unless another demo listens in it by now. */
export function removeFolderOf(address: string): void {
  if (!hasSocketFiles) return;
  try {
    rmdirSync(path.dirname(address));
  } catch {
    // It is gone, or in use again.
  }
}

/** Connects to the demo at an address; `null` when none listens there. Rejects where the folder is open to others. */
export async function reach(address: string): Promise<Socket | null> {
  if (hasSocketFiles) checkFolderOf(address);
  return new Promise((resolve) => {
    const socket = connect(address, () => resolve(socket));
    // Later errors are followed by `close`, which tells all that matters.
    socket.on('error', () => resolve(null));
  });
}

function checkFolderOf(address: string): void {
  const folder = path.dirname(address);
  const found = lstatSync(folder, { throwIfNoEntry: false });
  if (found === undefined) return;
  if (!found.isDirectory() || found.uid !== process.getuid?.() || (found.mode & 0o077) !== 0)
    throw new Error(`${folder} is not a folder that only you can open. Remove it`);
}
