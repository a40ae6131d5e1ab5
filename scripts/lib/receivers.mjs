import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { cacheDir, messageOf, SetupError } from './base.mjs';
import { findMicromamba, installFromCondaForge } from './condaForge.mjs';
import { hasCommand, isPackageAvailable, unpackPackages } from './debianPackages.mjs';
import { commitStagingDir, createStagingDir } from './stagingDir.mjs';

const debianDir = path.join(cacheDir, 'prometheus');
const condaDir = path.join(cacheDir, 'receivers');

/**
 * Returns the path of `prometheus-alertmanager`, `promtool`, `ntfy` or `mailpit`: the one that setup installed, or the
 * system's. Run Alertmanager in the folder of its program, where it looks for its templates.
 * @param {string} name
 */
export function findReceiver(name) {
  const folders = [
    path.join(debianDir, 'usr', 'bin'),
    path.join(condaDir, 'conda', 'bin'),
    ...(process.env.PATH ?? '').split(path.delimiter),
  ];
  return folders
    .filter((folder) => folder !== '')
    .map((folder) => path.join(folder, name))
    .find((file) => existsSync(file));
}

/**
 * Debian's Alertmanager has a hard-coded template path. Patches it to a relative path of the same length.
 * @param {string} program
 */
function relocateAlertmanager(program) {
  const installed = '/usr/share/prometheus/alertmanager';
  const text = readFileSync(program, 'latin1').replaceAll(installed, installed.replace('/usr', './..'));
  writeFileSync(program, text, 'latin1');
}

/** Unpacks Debian's packages, because installing them would start services. conda-forge has neither program. */
async function setUpPrometheusTools() {
  if (!hasCommand('apt-get')) return;
  if (['prometheus-alertmanager', 'promtool'].every((name) => findReceiver(name) !== undefined)) return;
  const stagingDir = createStagingDir(debianDir);
  try {
    await unpackPackages(['prometheus-alertmanager'], stagingDir);
    // Before Debian 13, promtool was part of the server's package.
    const hasOwnPackage = isPackageAvailable('promtool');
    await unpackPackages([hasOwnPackage ? 'promtool' : 'prometheus'], stagingDir);
  } catch (error) {
    throw new SetupError(
      `Could not set up prometheus-alertmanager and promtool. Install them manually, then try again. (${messageOf(error)})`,
    );
  }
  relocateAlertmanager(path.join(stagingDir, 'usr', 'bin', 'prometheus-alertmanager'));
  commitStagingDir(stagingDir, debianDir);
}

/** Installs ntfy and Mailpit from conda-forge. Without micromamba, their tests are reported as skipped. */
async function setUpCondaReceivers() {
  const names = ['ntfy', 'mailpit'];
  if (names.every((name) => findReceiver(name) !== undefined) || findMicromamba() === undefined) return;
  const stagingDir = createStagingDir(condaDir);
  const prefix = { dir: path.join(stagingDir, 'conda'), finalDir: path.join(condaDir, 'conda') };
  await installFromCondaForge('ntfy and Mailpit from conda-forge', prefix, names);
  commitStagingDir(stagingDir, condaDir);
}

/** Installs Alertmanager, promtool, ntfy and Mailpit if they are missing. */
export async function setUpReceivers() {
  await Promise.all([setUpPrometheusTools(), setUpCondaReceivers()]);
}
