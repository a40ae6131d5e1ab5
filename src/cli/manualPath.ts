import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseManualPage } from '../contract/manualPage.ts';

/** Returns the file of a page of the manual, by default its index. A package has the manual next to its programs. */
export function manualPath(reference?: string): string {
  const name = `${parseManualPage(reference).file}.md`;
  // The bundler may put this code into a folder of chunks.
  const file = ['.', '..']
    .map((folder) => new URL(`${folder}/manual/${name}`, import.meta.url))
    .find(existsSync);
  return file === undefined ? `docs/${name}` : fileURLToPath(file);
}
