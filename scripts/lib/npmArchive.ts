import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { cleanNpmEnv, npmCommand, rootDir } from './base.mjs';

interface PackResult {
  readonly filename: string;
  readonly files: readonly { readonly path: string }[];
}

/** Returns `package.json` as it is shipped. Every library is bundled, so a package has nothing to install or build. */
export function shippedManifest(): Record<string, unknown> {
  const {
    scripts: _scripts,
    dependencies: _dependencies,
    devDependencies: _devDependencies,
    ...manifest
  } = JSON.parse(readFileSync(path.join(rootDir, 'package.json'), 'utf8'));
  return manifest;
}

/** Builds `dist/programs`, writes the npm archive into `folder`, and returns its path. */
export function buildNpmArchive(folder: string): string {
  const { files } = pack(rootDir, ['--dry-run', '--ignore-scripts=false']);
  const stageDir = mkdtempSync(path.join(tmpdir(), 'proxbox-archive-'));
  try {
    for (const file of files) {
      mkdirSync(path.dirname(path.join(stageDir, file.path)), { recursive: true });
      copyFileSync(path.join(rootDir, file.path), path.join(stageDir, file.path));
    }
    writeFileSync(path.join(stageDir, 'package.json'), `${JSON.stringify(shippedManifest(), null, 2)}\n`);
    return path.join(folder, pack(stageDir, ['--pack-destination', folder]).filename);
  } finally {
    rmSync(stageDir, { recursive: true, force: true });
  }
}

function pack(cwd: string, options: string[]): PackResult {
  const output = execFileSync(...npmCommand(['pack', '--json', '--loglevel=error', ...options]), {
    cwd,
    env: cleanNpmEnv(),
    encoding: 'utf8',
  });
  // npm prints an array, or from version 12 an object with the package's name as its key.
  const [result] = Object.values<PackResult>(JSON.parse(output));
  if (result === undefined)
    throw new Error(`package: npm packed nothing in ${cwd}. Run npm pack to see why.`);
  return result;
}
