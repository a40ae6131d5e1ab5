import { crc32 } from 'node:zlib';

export interface AnimationFrame {
  /** A PNG file. All frames must have the same size and color type. */
  readonly png: Buffer;
  readonly seconds: number;
}

const signatureLength = 8;

/** Joins PNG files into an animated PNG that repeats forever. Their image data is copied without being decoded. */
export function animatedPng(frames: readonly AnimationFrame[]): Buffer {
  const [first] = frames;
  const [header] = first === undefined ? [] : dataOf(first.png, 'IHDR');
  if (first === undefined || header === undefined)
    throw new Error('An animation needs at least one PNG file.');
  const parts = [
    first.png.subarray(0, signatureLength),
    chunk('IHDR', header),
    chunk('acTL', uint32(frames.length), uint32(0)),
  ];
  let sequence = 0;
  for (const { png, seconds } of frames) {
    if (dataOf(png, 'IHDR')[0]?.equals(header) !== true)
      throw new Error('The frames differ in size or color type.');
    // The frame's size, its offset, its delay as a fraction, and the default ways to dispose and blend it.
    const delay = Buffer.from([0, seconds, 0, 1]);
    parts.push(
      chunk('fcTL', uint32(sequence++), header.subarray(0, 8), Buffer.alloc(8), delay, Buffer.alloc(2)),
    );
    const data = dataOf(png, 'IDAT');
    parts.push(sequence === 1 ? chunk('IDAT', ...data) : chunk('fdAT', uint32(sequence++), ...data));
  }
  return Buffer.concat([...parts, chunk('IEND')]);
}

function dataOf(png: Buffer, type: string): Buffer[] {
  const found: Buffer[] = [];
  for (let offset = signatureLength; offset < png.length; offset += png.readUInt32BE(offset) + 12)
    if (png.toString('latin1', offset + 4, offset + 8) === type)
      found.push(png.subarray(offset + 8, offset + 8 + png.readUInt32BE(offset)));
  return found;
}

function chunk(type: string, ...data: readonly Buffer[]): Buffer {
  const body = Buffer.concat([Buffer.from(type, 'latin1'), ...data]);
  return Buffer.concat([uint32(body.length - type.length), body, uint32(crc32(body))]);
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}
