import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { HttpFailure } from './httpFailure.ts';
import { httpMessages } from './httpMessages.ts';

/** Decompresses HTTP response bodies and reports those that exceed the size limit. */

/**
 * Decompresses a gzip body. Proxmox compresses a node's journal even if that was not requested.
 *
 * @throws HttpFailure if the body is corrupt or expands beyond the limit.
 */
export async function decompress(
  chunks: readonly Buffer[],
  maxBytes: number,
  endpoint: string,
): Promise<Buffer> {
  try {
    return await promisify(gunzip)(Buffer.concat(chunks), { maxOutputLength: maxBytes });
  } catch (error) {
    throw error instanceof RangeError
      ? bodyTooLargeFailure(maxBytes, endpoint)
      : new HttpFailure('invalidJson', endpoint, httpMessages.invalidGzip());
  }
}

/** Returns the failure for a response that exceeds the size limit. */
export function bodyTooLargeFailure(maxBytes: number, endpoint: string): HttpFailure {
  const limit = `${Math.round(maxBytes / 1_048_576)} MiB`;
  return new HttpFailure('bodyTooLarge', endpoint, httpMessages.bodyTooLarge({ limit }));
}
