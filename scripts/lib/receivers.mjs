// Installs the programs against which the notification channels and the metrics are tested.
import { existsSync } from 'node:fs';
import path from 'node:path';
import { cacheDir, SetupError } from './base.mjs';
import { findMicromamba, installFromCondaForge } from './condaForge.mjs';
import { unpackPackages } from './debianPackages.mjs';
import { commitStagingDir, createStagingDir } from './stagingDir.mjs';

/** The folder into which Debian's Alertmanager and promtool are unpacked. */
export const debianReceiversDir = path.join(cacheDir, 'prometheus');
const condaDir = path.join(cacheDir, 'receivers');

/** Returns the path of `prometheus-alertmanager`, `promtool`, `ntfy` or `mailpit`: the one that setup installed, or the system's. */
export function findReceiver(name) {
  const folders = [
    path.join(debianReceiversDir, 'usr', 'bin'),
    path.join(condaDir, 'conda', 'bin'),
    ...(process.env.PATH ?? '').split(path.delimiter),
  ];
  return folders
    .filter((folder) => folder !== '')
    .map((folder) => path.join(folder, name))
    .find((file) => existsSync(file));
}

/** Unpacks Debian's packages, because installing them would start a service. conda-forge has no Alertmanager. */
async function setUpDebianReceivers() {
  const names = ['prometheus-alertmanager', 'promtool'];
  if (names.every((name) => findReceiver(name) !== undefined)) return;
  const stagingDir = createStagingDir(debianReceiversDir);
  try {
    await unpackPackages(names, stagingDir);
  } catch (error) {
    throw new SetupError(
      `Could not set up ${names.join(' ')}. Install them manually, then try again. (${error.message})`,
    );
  }
  commitStagingDir(stagingDir, debianReceiversDir);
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
  await Promise.all([setUpDebianReceivers(), setUpCondaReceivers()]);
}
