import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buildPrograms } from '../../esbuild.mjs';
import { cleanNpmEnv, npmCommand, rootDir } from './base.mjs';
import { shippedManifest, writeShippedManifest } from './shippedManifest.mjs';

/** Builds `dist/programs`, writes the npm archive into `folder`, and returns its path. */
export async function buildNpmArchive(folder: string): Promise<string> {
  await buildPrograms(path.join(rootDir, 'dist', 'programs'));
  const stageDir = mkdtempSync(path.join(tmpdir(), 'proxbox-archive-'));
  try {
    // npm applies the exclusions when it packs.
    const included = shippedManifest().files.filter((name) => !name.startsWith('!'));
    for (const name of [...included, 'LICENSE'])
      await cp(path.join(rootDir, name), path.join(stageDir, name), { recursive: true });
    // The packages omit the README's animation.
    const readme = readFileSync(path.join(rootDir, 'README.md'), 'utf8').replaceAll(/^!\[.*\n\n/gm, '');
    writeFileSync(path.join(stageDir, 'README.md'), readme.replaceAll('](docs/', '](dist/programs/manual/'));
    writeShippedManifest(stageDir);
    const output = execFileSync(...npmCommand(['pack', '--loglevel=error', '--pack-destination', folder]), {
      cwd: stageDir,
      env: cleanNpmEnv(),
      encoding: 'utf8',
    });
    return path.join(folder, output.trim().split('\n').at(-1) ?? '');
  } finally {
    rmSync(stageDir, { recursive: true, force: true });
  }
}
