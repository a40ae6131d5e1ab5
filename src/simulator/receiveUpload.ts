import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Params } from './parameters.ts';
import { PveError } from './pveError.ts';

/** Parses an upload as pveproxy does. The content of the file is not kept. */

/** What is known about an uploaded file. */
export interface ReceivedFile {
  readonly sizeBytes: number;
  /** The first four bytes, as Latin-1. */
  readonly magic: string;
  /** By the requested algorithm, or else SHA-256. */
  readonly checksum: string;
}

const maxHeadBytes = 64 * 1024;

/**
 * Reads a multipart request up to its closing boundary.
 *
 * @param freeBytes the space in `/var/tmp`
 * @param onData called whenever data arrives
 */
export async function receiveUpload(
  request: IncomingMessage,
  freeBytes: number,
  onData: () => void,
): Promise<{ readonly fields: Params; readonly file: ReceivedFile }> {
  if (request.headers['transfer-encoding'] !== undefined)
    throw new PveError(501, 'chunked transfer encoding not supported', { body: 'text' });
  const boundary = /^multipart\/form-data;\s*boundary="?([^";]+)/.exec(
    request.headers['content-type'] ?? '',
  )?.[1];
  if (boundary === undefined) throw failure("upload 'Content-Type' not implemented");
  const closing = `\r\n--${boundary}--`;
  let pending = Buffer.alloc(0);
  let head: ReturnType<typeof parseHead> = null;
  let sizeBytes = 0;
  let magic = '';
  onData();
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    onData();
    pending = Buffer.concat([pending, chunk]);
    if (head === null) {
      head = parseHead(pending.toString('latin1', 0, maxHeadBytes));
      if (head === null && pending.length > maxHeadBytes) break;
      if (head === null) continue;
      pending = pending.subarray(head.length);
    }
    const end = pending.indexOf(closing);
    const data = pending.subarray(0, end < 0 ? -closing.length : end);
    pending = pending.subarray(data.length);
    head.hash.update(data);
    magic += data.toString('latin1', 0, 4 - magic.length);
    sizeBytes += data.length;
    if (sizeBytes > freeBytes) throw failure('write to temporary file failed - No space left on device');
    if (end >= 0)
      return { fields: head.fields, file: { sizeBytes, magic, checksum: head.hash.digest('hex') } };
  }
  throw failure('upload failed');
}

/** Returns `null` until the file's headers are complete. The search for each field discards the fields before it. */
function parseHead(text: string) {
  const file = /; name="([^"]*)"; filename="([^"]+)".*?\r\n\r\n/s.exec(text);
  if (file === null) return null;
  if (file[1] !== 'filename')
    throw failure(`wrong field name '${file[1]}' for file upload, expected 'filename'`);
  const fields: Record<string, string> = { filename: file[2] ?? '' };
  let rest = text.slice(0, file.index);
  for (const name of ['content', 'checksum-algorithm', 'checksum']) {
    const field = new RegExp(`; name="${name}".*?\r\n\r\n(.*?)\r\n`, 's').exec(rest);
    if (field === null) continue;
    fields[name] = field[1] ?? '';
    rest = rest.slice(field.index + field[0].length);
  }
  if (rest.includes('; name=')) throw failure('upload failed');
  return {
    fields,
    length: file.index + file[0].length,
    hash: createHash(fields['checksum-algorithm'] ?? 'sha256'),
  };
}

function failure(message: string): PveError {
  return new PveError(500, `${message}\n`, { body: 'text' });
}
