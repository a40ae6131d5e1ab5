import { readdirSync, readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';

const folder = new URL('fixtures/', import.meta.url);

/** Parses `fixtures/NAME.json.br`. */
export function readCompressedFixture<T>(name: string): T {
  return JSON.parse(brotliDecompressSync(readFileSync(new URL(`${name}.json.br`, folder))).toString());
}

/** Returns the sorted names of the recordings of Proxmox's HA daemons. */
export function haCaptureNames(): string[] {
  return readdirSync(new URL('haCaptures/', folder))
    .map((file) => file.replace('.json.br', ''))
    .sort();
}

/** Returns the frames of one of {@link haCaptureNames}. */
export function readHaCapture<Frame>(name: string): Frame[] {
  return readCompressedFixture(`haCaptures/${name}`);
}
