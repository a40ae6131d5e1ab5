// Which Node runs what: the project needs Node 24, its oldest editor host Node 22. Plain JavaScript for Node 20, which is
// what a newcomer may have.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, symlinkSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { cacheDir, cleanNpmEnv, runStep, SetupError } from './base.mjs';
import { findMicromamba, installFromCondaForge } from './condaForge.mjs';
import { makePartDir, putInPlace } from './partDir.mjs';

const projectMajor = 24;

/** Where set-up keeps a Node: `bin` holds nothing but `node`, because it comes first in the path of what we run. */
const ownDir = (major) => path.join(cacheDir, `node${major}`);

/** Nodes that nvm has installed beside the one in the path, newest first. */
function nvmNodes(major) {
  const versions = path.join(process.env.NVM_DIR ?? path.join(homedir(), '.nvm'), 'versions', 'node');
  const minorOf = (name) => Number(name.split('.')[1]);
  return (existsSync(versions) ? readdirSync(versions) : [])
    .filter((name) => name.startsWith(`v${major}.`))
    .sort((a, b) => minorOf(b) - minorOf(a))
    .map((name) => path.join(versions, name, 'bin', 'node'));
}

/** Other Nodes than the running one that may be of this major version, best first. */
function otherNodes(major) {
  const inPath = (process.env.PATH ?? '')
    .split(path.delimiter)
    // The one of this checkout disappears while its dependencies are being replaced.
    .filter((folder) => folder !== '' && !folder.endsWith(path.join('node_modules', '.bin')))
    .map((folder) => path.join(folder, 'node'));
  return [path.join(ownDir(major), 'bin', 'node'), ...new Set(inPath), ...nvmNodes(major)];
}

/** Path of a Node of this major version (the project's own: 24) that runs, or undefined. */
export function findNode(major = projectMajor) {
  if (Number(process.versions.node.split('.')[0]) === major) return process.execPath;
  return otherNodes(major).find(
    (file) =>
      existsSync(file) &&
      (spawnSync(file, ['--version'], { encoding: 'utf8' }).stdout ?? '').startsWith(`v${major}.`),
  );
}

/** Folder with `include/node/node.h` for Node of this major version, or undefined. */
export function findNodeHeaders(major = projectMajor) {
  return [process.execPath, ...otherNodes(major)]
    .map((file) => path.dirname(path.dirname(file)))
    .find((folder) => {
      const header = path.join(folder, 'include', 'node', 'node_version.h');
      return existsSync(header) && readFileSync(header, 'utf8').includes(`NODE_MAJOR_VERSION ${major}\n`);
    });
}

/** The npm package with the Node binary and its headers for this platform. */
function platformPackage() {
  const platform = process.platform === 'win32' ? 'win' : process.platform;
  const prefix = process.platform === 'darwin' && process.arch === 'arm64' ? 'node-bin' : 'node';
  return `${prefix}-${platform}-${process.arch}`;
}

/** Fills `partDir` from conda-forge and gives the folder with `bin` and `include`, relative to it. */
async function takeFromCondaForge(partDir, major) {
  const prefix = { dir: path.join(partDir, 'conda'), finalDir: path.join(ownDir(major), 'conda') };
  await installFromCondaForge(`Node ${major} from conda-forge`, prefix, [`nodejs=${major}`]);
  // Native modules look for the headers of libuv beside those of Node, as its makers pack them.
  for (const name of ['uv.h', 'uv'])
    symlinkSync(path.join('..', name), path.join(prefix.dir, 'include', 'node', name));
  return 'conda';
}

/** The same from npm, where volunteers pack what the makers of Node publish: for machines without micromamba. */
async function takeFromNpm(partDir, major) {
  const name = platformPackage();
  await runStep(
    `Node ${major} from the npm package ${name}`,
    'npm',
    ['install', '--no-save', '--no-audit', '--no-fund', `${name}@${major}`],
    { cwd: partDir, env: cleanNpmEnv() },
  );
  return path.join('node_modules', name);
}

/** Sets up a Node of this major version with its headers in this checkout. */
async function installNode(major) {
  const partDir = makePartDir(ownDir(major));
  const taken = await (findMicromamba() ? takeFromCondaForge : takeFromNpm)(partDir, major);
  for (const name of ['bin', 'include']) {
    if (!existsSync(path.join(partDir, taken, name)))
      throw new SetupError(
        `Node ${major} was not installed, mostly because the network failed. Run the command again.`,
      );
  }
  mkdirSync(path.join(partDir, 'bin'));
  symlinkSync(path.join('..', taken, 'bin', 'node'), path.join(partDir, 'bin', 'node'));
  symlinkSync(path.join(taken, 'include'), path.join(partDir, 'include'));
  putInPlace(partDir, ownDir(major));
}

/**
 * Gives a Node of this major version: the running or an installed one, else one that is set up here. With `hasHeaders`,
 * its headers are there as well, which native modules are built with.
 */
export async function setUpNode(major = projectMajor, { hasHeaders = false } = {}) {
  const isThere = () =>
    findNode(major) !== undefined && (!hasHeaders || findNodeHeaders(major) !== undefined);
  if (!isThere()) await installNode(major);
  if (!isThere()) {
    throw new SetupError(
      `Node ${major} could not be set up for ${process.platform} ${process.arch}. Install Node ${major} and run the command again with it.`,
    );
  }
  const node = findNode(major);
  const own = path.join(ownDir(major), 'bin', 'node');
  // A running Node knows only its real path, where conda-forge's npm would hide the user's.
  const isOwn = existsSync(own) && realpathSync(own) === realpathSync(node);
  return isOwn ? { node: own, headers: ownDir(major) } : { node, headers: findNodeHeaders(major) };
}
