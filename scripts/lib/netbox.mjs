// A real NetBox with its plugin, for tests that start one of their own; no service is installed. Plain JavaScript for Node 20.
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { cacheDir, runStep, SetupError } from './base.mjs';
import { findMicromamba, installFromCondaForge } from './condaForge.mjs';
import { makePartDir, putInPlace } from './partDir.mjs';

/** Versions that fit together. */
export const netboxVersion = '4.7.3';
export const pluginVersion = '0.0.29.post6';
const packages = [`netbox==${netboxVersion}`, `netbox-proxbox==${pluginVersion}`, 'gunicorn'];

export const netboxDir = path.join(cacheDir, 'netbox');
const venvDir = path.join(netboxDir, 'venv');
/** Written last, with what was installed. */
const stampFile = path.join(venvDir, 'complete.txt');
const pythonDir = path.join(cacheDir, 'python');
const ownRedis = path.join(netboxDir, 'redis-server');

/** Folder with `netbox` and `gunicorn`, once they are installed. */
export function findNetBox() {
  const isWhole = existsSync(stampFile) && readFileSync(stampFile, 'utf8') === packages.join(' ');
  return isWhole ? path.join(venvDir, 'bin') : undefined;
}

/** A server for NetBox's queues: an installed one, or that of set-up. */
export function findRedis() {
  return ['redis-server', 'valkey-server', ownRedis].find(
    (name) => spawnSync(name, ['--version']).status === 0,
  );
}

/** A Python that NetBox runs on, and that can make an environment for it. */
function findPython() {
  const root = spawnSync('pyenv', ['root'], { encoding: 'utf8' }).stdout?.trim();
  const versions = path.join(root ?? '', 'versions');
  const managed =
    root && existsSync(versions) ? readdirSync(versions).map((name) => path.join(versions, name)) : [];
  return [
    ...['python3', 'python3.14', 'python3.13', 'python3.12'],
    ...[...managed, path.join(pythonDir, 'conda')].map((home) => path.join(home, 'bin', 'python')),
  ].find(
    (command) =>
      spawnSync(command, ['-c', 'import ensurepip, sys; sys.exit(sys.version_info < (3, 12))']).status === 0,
  );
}

async function setUpPython() {
  if (findPython() === undefined && findMicromamba()) {
    const partDir = makePartDir(pythonDir);
    const prefix = { dir: path.join(partDir, 'conda'), finalDir: path.join(pythonDir, 'conda') };
    await installFromCondaForge('Python from conda-forge', prefix, ['python=3.12']);
    putInPlace(partDir, pythonDir);
  }
  const python = findPython();
  if (python === undefined) {
    throw new SetupError(
      'Missing on this machine: Python 3.12 or later with venv. Install it, or name a NetBox that tests may empty: PROXBOX_TEST_NETBOX="http://127.0.0.1:8000 nbt_…"',
    );
  }
  return python;
}

/** Debian packages that {@link setUpNetBox} builds on. */
export function netboxPackages() {
  return [
    ...(findRedis() === undefined ? ['redis-tools'] : []),
    // Its driver for PostgreSQL is compiled.
    ...(findNetBox() === undefined ? ['libpq-dev', 'g++'] : []),
  ];
}

/** Installs NetBox from PyPI, with a Python and a Redis where the machine has none. */
export async function setUpNetBox() {
  mkdirSync(netboxDir, { recursive: true });
  if (findRedis() === undefined) {
    // Debian's package redis-server is this link and a service, which is not wanted.
    rmSync(ownRedis, { force: true });
    symlinkSync('/usr/bin/redis-check-rdb', ownRedis);
  }
  if (findNetBox() !== undefined) return;
  await runStep('Python environment', await setUpPython(), ['-m', 'venv', '--clear', venvDir]);
  await runStep(`NetBox ${netboxVersion}`, path.join(venvDir, 'bin', 'pip'), ['install', '-q', ...packages]);
  writeFileSync(stampFile, packages.join(' '));
}
