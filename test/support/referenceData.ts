import { existsSync, readdirSync } from 'node:fs';

/** Returns the URL of a file or folder in `../shared`, the reference data next to the project, which only some machines have. */
export function referenceData(name: string): URL {
  return new URL(`../../../shared/${name}`, import.meta.url);
}

if (process.env.PROXBOX_TEST_REQUIRE_REFERENCE_DATA && !existsSync(referenceData('')))
  throw new Error(`PROXBOX_TEST_REQUIRE_REFERENCE_DATA is set, but ${referenceData('')} does not exist.`);

/** Returns `it`, or `it.skip` where the reference data is absent. */
export function itWith(data: URL): Mocha.PendingTestFunction {
  return existsSync(data) ? it : it.skip;
}

/** Returns the sorted names of the JSON files in a folder. If it is absent, registers one skipped test in their place. */
export function jsonFilesOrSkip(folder: URL): string[] {
  if (!existsSync(folder)) {
    it.skip(`the cases in ../shared/${folder.href.slice(referenceData('').href.length)}`);
    return [];
  }
  return readdirSync(folder)
    .filter((name) => name.endsWith('.json'))
    .sort();
}
