// Installs the OpenSSH server against which hardware discovery and the SSH terminal are tested.
import { existsSync } from 'node:fs';
import path from 'node:path';
import { cacheDir, messageOf, SetupError } from './base.mjs';
import { findPackagesToInstall, hasCommand, unpackPackages } from './debianPackages.mjs';
import { commitStagingDir, createStagingDir } from './stagingDir.mjs';

const sshdDir = path.join(cacheDir, 'openssh');

/** libnss-wrapper gives the server a user to log in as, without creating one on this machine. */
const packages = ['openssh-server', 'openssh-client', 'libnss-wrapper'];

/** Returns the folder into which the packages were unpacked. */
export function findSshd() {
  return existsSync(path.join(sshdDir, 'usr', 'sbin', 'sshd')) ? sshdDir : undefined;
}

/** Unpacks Debian's packages instead of installing them, because an installed server starts as a service on port 22. */
export async function setUpSshd() {
  if (findSshd() !== undefined || !hasCommand('apt-get')) {
    return;
  }
  const stagingDir = createStagingDir(sshdDir);
  try {
    const missing = await findPackagesToInstall('openssh-server');
    await unpackPackages([...packages, ...missing.filter((name) => name.startsWith('lib'))], stagingDir);
  } catch (error) {
    throw new SetupError(
      `The Debian packages ${packages.join(' ')} could not be unpacked. ${messageOf(error)}`,
    );
  }
  commitStagingDir(stagingDir, sshdDir);
}
