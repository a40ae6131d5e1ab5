// Installs the TLS proxies against which the examples in the manual are tested.
import { existsSync } from 'node:fs';
import path from 'node:path';
import { cacheDir, messageOf, SetupError } from './base.mjs';
import { hasCommand, unpackPackages } from './debianPackages.mjs';
import { commitStagingDir, createStagingDir } from './stagingDir.mjs';

const proxiesDir = path.join(cacheDir, 'proxies');
const proxies = ['nginx', 'caddy'];

/**
 * Returns the path of a proxy: the system's, or the one that setup installed.
 * @param {string} name
 */
export function findProxy(name) {
  const folders = [
    ...(process.env.PATH ?? '').split(path.delimiter),
    // Not on the PATH of regular users.
    '/usr/sbin',
    path.join(proxiesDir, 'usr', 'sbin'),
    path.join(proxiesDir, 'usr', 'bin'),
  ];
  return folders
    .filter((folder) => folder !== '')
    .map((folder) => path.join(folder, name))
    .find((file) => existsSync(file));
}

/** Unpacks the missing proxies from Debian packages. Installing them would start a service on port 80. */
export async function setUpProxies() {
  const missing = proxies.filter((name) => findProxy(name) === undefined);
  if (missing.length === 0 || !hasCommand('apt-get')) {
    return;
  }
  const stagingDir = createStagingDir(proxiesDir);
  try {
    await unpackPackages(missing, stagingDir);
  } catch (error) {
    throw new SetupError(
      `Could not set up ${missing.join(' ')}. Install them manually, then try again. (${messageOf(error)})`,
    );
  }
  commitStagingDir(stagingDir, proxiesDir);
}
