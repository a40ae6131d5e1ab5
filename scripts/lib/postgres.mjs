// Installs the PostgreSQL programs for tests that start their own server, without a system service. Plain JavaScript
// for Node 20, because setup runs it before anything is installed.
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { announce, cacheDir, messageOf, SetupError } from './base.mjs';
import { findMicromamba, installFromCondaForge } from './condaForge.mjs';
import { findPackagesToInstall, hasCommand, unpackPackages } from './debianPackages.mjs';
import { manualInstallInstructions } from './distributionPackages.mjs';
import { commitStagingDir, createStagingDir } from './stagingDir.mjs';

const postgresDir = path.join(cacheDir, 'postgres');

/**
 * Whether other users can enter this folder and all of its parents.
 * @param {string} folder
 * @returns {boolean}
 */
export function isOpenToAll(folder) {
  const parent = path.dirname(folder);
  return (statSync(folder).mode & 0o001) !== 0 && (parent === folder || isOpenToAll(parent));
}

/**
 * Returns the bin folders of Debian's PostgreSQL packages under `root`, newest version first.
 * @param {string} root
 */
function debianBins(root) {
  const folder = path.join(root, 'usr', 'lib', 'postgresql');
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => /^\d+$/.test(name))
    .sort((a, b) => Number(b) - Number(a))
    .map((name) => path.join(folder, name, 'bin'));
}

/**
 * Returns the folder with `initdb` and `postgres`: PROXBOX_POSTGRES_BIN, the system's, or the one that setup
 * installed.
 */
export function findPostgres() {
  const suffix = process.platform === 'win32' ? '.exe' : '';
  return [
    process.env.PROXBOX_POSTGRES_BIN,
    ...debianBins('/'),
    ...(process.env.PATH ?? '').split(path.delimiter),
    path.join(postgresDir, 'bin'),
  ].find(
    (folder) =>
      folder && ['initdb', 'postgres'].every((name) => existsSync(path.join(folder, `${name}${suffix}`))),
  );
}

/**
 * Unpacks Debian's server with its missing libraries, and writes wrappers to `bin` that set the library path. It
 * skips LLVM, which is larger than everything else and only speeds up long queries.
 * @param {string} stagingDir
 */
export async function unpackDebianPostgres(stagingDir) {
  const names = await findPackagesToInstall('postgresql');
  const server = names.find((name) => /^postgresql-\d+$/.test(name));
  if (server === undefined)
    throw new SetupError(`No PostgreSQL server was found among these packages: ${names.join(' ')}.`);
  const libraryPackages = names.filter((name) => /^lib(?!llvm)/.test(name));
  await unpackPackages([server, server.replace('-', '-client-'), ...libraryPackages], stagingDir);
  const [folder] = debianBins(stagingDir);
  if (folder === undefined) throw new SetupError(`The package ${server} contains no PostgreSQL programs.`);
  rmSync(path.join(folder, '..', 'lib', 'llvmjit.so'), { force: true });
  const libraries = readdirSync(path.join(stagingDir, 'usr', 'lib'))
    .filter((name) => name.includes('-linux-'))
    .map((name) => `$home/usr/lib/${name}`)
    .join(':');
  const bin = path.join(stagingDir, 'bin');
  mkdirSync(bin);
  for (const name of readdirSync(folder)) {
    const file = path.join(bin, name);
    const program = path.join(path.relative(stagingDir, folder), name);
    writeFileSync(
      file,
      `#!/bin/sh
home=$(dirname "$0")/..
export LD_LIBRARY_PATH="${libraries}\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
exec "$home/${program}" "$@"
`,
    );
    chmodSync(file, 0o755);
  }
}

/**
 * Installs PostgreSQL from conda-forge. These programs only work at their final path.
 * @param {string} stagingDir
 */
async function stageFromCondaForge(stagingDir) {
  const prefix = { dir: path.join(stagingDir, 'conda'), finalDir: path.join(postgresDir, 'conda') };
  await installFromCondaForge('PostgreSQL from conda-forge', prefix, ['postgresql']);
  symlinkSync(path.join('conda', 'bin'), path.join(stagingDir, 'bin'));
}

/** Installs the PostgreSQL programs if they are missing: from Debian, or else from conda-forge. */
export async function setUpPostgres() {
  if (findPostgres()) return;
  // As root, tests run the server as another user, and copy the programs if that user cannot access this checkout.
  const isReachable = process.getuid?.() !== 0 || isOpenToAll(cacheDir);
  const installers = [
    ...(hasCommand('apt-get') ? [unpackDebianPostgres] : []),
    ...(findMicromamba() && isReachable ? [stageFromCondaForge] : []),
  ];
  for (const install of installers) {
    const stagingDir = createStagingDir(postgresDir);
    try {
      await install(stagingDir);
      commitStagingDir(stagingDir, postgresDir);
      return;
    } catch (error) {
      announce(`setup: ${messageOf(error)}`);
    }
  }
  throw new SetupError(
    hasCommand('apt-get')
      ? 'PostgreSQL was not found. Install the Debian package postgresql, or set PROXBOX_POSTGRES_BIN to the folder with initdb and postgres, then try again.'
      : manualInstallInstructions(['postgresql'], hasCommand),
  );
}
