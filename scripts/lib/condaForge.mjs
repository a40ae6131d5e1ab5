// Installs programs from conda-forge on machines with micromamba, which needs no root and starts no services.
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { runStep } from './base.mjs';

/** Returns the micromamba executable, if any. Its shell integration may define a function and set MAMBA_EXE instead. */
export function findMicromamba() {
  return ['micromamba', process.env.MAMBA_EXE].find(
    (program) => program && spawnSync(program, ['--version']).status === 0,
  );
}

/**
 * Installs packages into `dir`, prepared to run from `finalDir`, because conda programs embed their own path.
 * @param {string} title
 * @param {{ dir: string, finalDir: string }} prefix
 * @param {readonly string[]} packages
 */
export async function installFromCondaForge(title, { dir, finalDir }, packages, readDownloads = () => {}) {
  // Use a temporary download folder, because the account may have no home folder.
  const downloads = `${dir}.downloads`;
  await runStep(title, findMicromamba() ?? 'micromamba', [
    'create',
    '--yes',
    ...['--root-prefix', downloads, '--prefix', dir, '--relocate-prefix', finalDir],
    ...['--override-channels', '--channel', 'conda-forge'],
    ...packages,
  ]);
  readDownloads();
  rmSync(downloads, { recursive: true, force: true });
}
