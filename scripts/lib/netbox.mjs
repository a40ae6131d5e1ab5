// Installs NetBox and its plugin for tests that start their own instance, without a system service. Plain JavaScript
// for Node 20.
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
import { commitStagingDir, createStagingDir } from './stagingDir.mjs';

/** These versions are compatible with each other. */
export const netboxVersion = '4.7.3';
export const pluginVersion = '0.0.29.post6';
const packages = [`netbox==${netboxVersion}`, `netbox-proxbox==${pluginVersion}`, 'gunicorn'];

export const netboxDir = path.join(cacheDir, 'netbox');
const venvDir = path.join(netboxDir, 'venv');
/** Written last, and lists the installed packages. */
const stampFile = path.join(venvDir, 'complete.txt');
const pythonDir = path.join(cacheDir, 'python');
const localRedis = path.join(netboxDir, 'redis-server');

/** Returns the folder with `netbox` and `gunicorn`, if they are installed. */
export function findNetBox() {
  const isComplete = existsSync(stampFile) && readFileSync(stampFile, 'utf8') === packages.join(' ');
  return isComplete ? path.join(venvDir, 'bin') : undefined;
}

/** Returns a Redis or Valkey server for NetBox's queues: the system's, or the one that setup installed. */
export function findRedis() {
  return ['redis-server', 'valkey-server', localRedis].find(
    (name) => spawnSync(name, ['--version']).status === 0,
  );
}

/** Returns a Python that NetBox supports and that can create a virtual environment. */
function findPython() {
  const root = spawnSync('pyenv', ['root'], { encoding: 'utf8' }).stdout?.trim();
  const versions = path.join(root ?? '', 'versions');
  const managed =
    root && existsSync(versions) ? readdirSync(versions).map((name) => path.join(versions, name)) : [];
  return [
    ...['python3', 'python3.14', 'python3.13', 'python3.12'],
    ...managed.map((home) => path.join(home, 'bin', 'python')),
  ].find(
    (command) =>
      spawnSync(command, ['-c', 'import ensurepip, sys; sys.exit(sys.version_info < (3, 12))']).status === 0,
  );
}

/** Prefers conda-forge's Python. It is an optimized build, unlike pyenv's, and NetBox's tests are bound by its speed. */
async function setUpPython() {
  const condaPython = path.join(pythonDir, 'conda', 'bin', 'python');
  if (!existsSync(condaPython) && findMicromamba()) {
    const stagingDir = createStagingDir(pythonDir);
    const prefix = { dir: path.join(stagingDir, 'conda'), finalDir: path.join(pythonDir, 'conda') };
    await installFromCondaForge('Python from conda-forge', prefix, ['python=3.13']);
    commitStagingDir(stagingDir, pythonDir);
  }
  const python = existsSync(condaPython) ? condaPython : findPython();
  if (python === undefined) {
    throw new SetupError(
      'Python 3.12 or later with venv was not found. Install it, or specify a NetBox whose data the tests may delete: PROXBOX_TEST_NETBOX="http://127.0.0.1:8000 nbt_…"',
    );
  }
  return python;
}

/** Returns the Debian packages that {@link setUpNetBox} requires. */
export function netboxPackages() {
  return [
    ...(findRedis() === undefined ? ['redis-tools'] : []),
    // NetBox's PostgreSQL driver is compiled from source.
    ...(findNetBox() === undefined ? ['libpq-dev', 'g++'] : []),
  ];
}

/** Installs NetBox from PyPI, and Python and Redis if they are missing. */
export async function setUpNetBox() {
  mkdirSync(netboxDir, { recursive: true });
  if (findRedis() === undefined) {
    // Debian's redis-server package only adds this link and an unwanted service.
    rmSync(localRedis, { force: true });
    symlinkSync('/usr/bin/redis-check-rdb', localRedis);
  }
  if (findNetBox() !== undefined) return;
  await runStep('Python environment', await setUpPython(), ['-m', 'venv', '--clear', venvDir]);
  // Most of the installed code is never imported, and optimizing the PostgreSQL driver takes longer than it saves.
  await runStep(
    `NetBox ${netboxVersion}`,
    path.join(venvDir, 'bin', 'pip'),
    ['install', '-q', '--no-compile', ...packages],
    {
      env: { ...process.env, CFLAGS: `${process.env.CFLAGS ?? ''} -O0` },
    },
  );
  writeFileSync(stampFile, packages.join(' '));
}
