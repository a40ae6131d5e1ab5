import { open, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { clientMessages } from './clientMessages.ts';
import { type LocalFile, LocalFileError } from './localFile.ts';

/** Returns a file of this machine. Each read overwrites the result of the last. Rejects with {@link LocalFileError}. */
export async function openLocalFile(path: string): Promise<LocalFile> {
  const fail = (cause: unknown): never => {
    throw new LocalFileError(path, cause);
  };
  const original = await stat(path).catch(fail);
  if (!original.isFile()) fail(clientMessages.notAFile());
  let buffer = new Uint8Array();
  return {
    name: basename(path),
    sizeBytes: original.size,
    async read(offset, length) {
      if (buffer.length < length) buffer = new Uint8Array(length);
      const handle = await open(path).catch(fail);
      try {
        const { bytesRead } = await handle.read(buffer, 0, length, offset).catch(fail);
        const { size, mtimeMs } = await handle.stat().catch(fail);
        if (size !== original.size || mtimeMs !== original.mtimeMs) fail(clientMessages.fileChanged());
        return buffer.subarray(0, bytesRead);
      } finally {
        await handle.close();
      }
    },
  };
}
