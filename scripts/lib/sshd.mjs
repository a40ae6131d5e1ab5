// OpenSSH's server, against which hardware discovery is tested.
import { existsSync } from 'node:fs';
import path from 'node:path';
import { cacheDir, SetupError } from './base.mjs';
import { findPackagesToInstall, unpackPackages } from './debianPackages.mjs';
import { makePartDir, putInPlace } from './partDir.mjs';

/** Where set-up unpacks the server and the libraries that this machine lacks. */
export const sshdDir = path.join(cacheDir, 'sshd');

/** Returns the path of sshd: an installed one, or the one that set-up unpacked. */
export function findSshd() {
  return ['/usr/sbin/sshd', path.join(sshdDir, 'usr', 'sbin', 'sshd')].find((file) => existsSync(file));
}

/** Unpacks Debian's package instead of installing it, because an installed server starts as a service on port 22. */
export async function setUpSshd() {
  if (findSshd() !== undefined) {
    return;
  }
  const partDir = makePartDir(sshdDir);
  try {
    const libraries = (await findPackagesToInstall('openssh-server')).filter((name) =>
      name.startsWith('lib'),
    );
    await unpackPackages(['openssh-server', ...libraries], partDir);
  } catch (error) {
    throw new SetupError(
      `Missing on this machine: openssh-server. Install it by hand, then run the command again. (${error.message})`,
    );
  }
  putInPlace(partDir, sshdDir);
}
