import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from './base.mjs';

/**
 * Returns `package.json` as it is shipped. Every library is bundled, so a package has nothing to install or build.
 * @returns {{ files: string[] } & Record<string, unknown>}
 */
export function shippedManifest() {
  const {
    scripts: _scripts,
    dependencies: _dependencies,
    bundleDependencies: _bundleDependencies,
    devDependencies: _devDependencies,
    ...manifest
  } = JSON.parse(readFileSync(path.join(rootDir, 'package.json'), 'utf8'));
  return manifest;
}

/**
 * Writes the shipped `package.json` into a folder that npm will pack.
 * @param {string} folder
 */
export function writeShippedManifest(folder) {
  writeFileSync(path.join(folder, 'package.json'), `${JSON.stringify(shippedManifest(), null, 2)}\n`);
}
