// Copies the version in package.json to the files that cannot read it. `npm version` runs this.
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from './lib/base.mjs';
import { versionedFiles, withVersion } from './lib/versionedFiles.ts';

const { version } = JSON.parse(readFileSync(path.join(rootDir, 'package.json'), 'utf8'));
for (const name of versionedFiles) {
  const file = path.join(rootDir, name);
  writeFileSync(file, withVersion(readFileSync(file, 'utf8'), version));
}
