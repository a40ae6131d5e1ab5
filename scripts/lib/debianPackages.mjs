// What set-up needs from Debian: packages, how to see that what they bring is there, and how to install them.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { announce, findBrowser, runStep, SetupError } from './base.mjs';
import { markerName } from './marked.mjs';
import { adviceWithoutApt } from './otherPackages.mjs';

export function hasCommand(name) {
  return spawnSync('sh', ['-c', `command -v ${name}`]).status === 0;
}

function hasFonts() {
  try {
    return readdirSync('/usr/share/fonts', { recursive: true }).some((name) =>
      /\.(ttf|otf|ttc)$/i.test(name),
    );
  } catch {
    return false;
  }
}

/** Whether the thing that is used of a package is there, whoever brought it. */
const checks = {
  chromium: () => findBrowser() !== undefined,
  'fonts-dejavu-core': hasFonts,
  'libkrb5-dev': () => existsSync('/usr/include/gssapi/gssapi.h'),
  'g++': () => hasCommand('g++'),
  make: () => hasCommand('make'),
  'libpq-dev': () =>
    ['/usr/include/postgresql', '/usr/include'].some((folder) => existsSync(`${folder}/libpq-fe.h`)),
  'redis-tools': () => hasCommand('redis-check-rdb'),
  python3: () => hasCommand('python3'),
};

/** Packages that lie there unpacked only, because their installation was interrupted. */
function halfInstalled(names) {
  const { stdout } = spawnSync('dpkg-query', ['-s', ...names], { encoding: 'utf8' });
  const halfway = /^Package: (.+)\nStatus: .+ (?:half-installed|unpacked|half-configured)$/gm;
  return [...(stdout ?? '').matchAll(halfway)].map((match) => match[1]);
}

function missingPackages(wanted) {
  const half = halfInstalled(wanted);
  return wanted.filter((name) => half.includes(name) || !checks[name]());
}

/** What to put before a command so that it runs as root, or undefined when nobody lets us. */
function rootPrefix(names) {
  if (process.getuid?.() === 0) {
    return [];
  }
  if (!hasCommand('sudo')) {
    return undefined;
  }
  const prefix = ['sudo', '-n'];
  if (spawnSync('sudo', ['-n', 'true']).status === 0) {
    return prefix;
  }
  if (!process.stdin.isTTY || !process.stderr.isTTY) {
    return undefined;
  }
  announce(`setup: Debian packages ${names}: installing them needs root`);
  return spawnSync('sudo', ['-v'], { stdio: 'inherit' }).status === 0 ? prefix : undefined;
}

const lockPattern = /Could not get lock|locked by another process/;
const lockPatienceMs = 300_000;

const apt = ['apt-get', '-q', '-y', '-o', 'DPkg::Lock::Timeout=300', '-o', 'Acquire::Retries=3'];

/** Runs a command as root and waits while another program, such as the daily update after a start, uses the packages. */
async function runAsRoot(title, command, { prefix, pauseMs }) {
  const startedAt = performance.now();
  const [program, ...args] = [...prefix, 'env', 'DEBIAN_FRONTEND=noninteractive', 'LC_ALL=C', ...command];
  for (;;) {
    try {
      await runStep(title, program, args, {
        // Half an installation is worse than one that ends later, so it is not ended as the remains of a killed run.
        env: { ...process.env, [markerName]: undefined },
        // The password that sudo was given counts for this terminal only, which a group of its own would leave.
        sharesTerminal: prefix.length > 0,
      });
      return;
    } catch (error) {
      if (!lockPattern.test(error.message) || performance.now() - startedAt > lockPatienceMs) {
        throw error;
      }
      announce(`setup: ${title}: another program is installing packages; waiting for it …`);
      await delay(pauseMs);
    }
  }
}

/** Reads anew which packages there are; a fresh machine knows of none. */
async function updatePackageLists({ pauseMs = 5_000 } = {}) {
  const prefix = rootPrefix('(their lists)');
  if (!prefix) {
    throw new SetupError('The lists of Debian packages are read as root: apt-get update');
  }
  await runAsRoot('Debian package lists', [...apt, 'update'], { prefix, pauseMs });
}

/** Installs those of these Debian packages whose thing is not there: as root or through sudo. */
export async function setUpPackages(wanted, { pauseMs = 5_000 } = {}) {
  const missing = missingPackages(wanted);
  if (missing.length === 0) {
    return;
  }
  const names = missing.join(' ');
  if (process.platform !== 'linux' || !hasCommand('apt-get')) {
    throw new SetupError(adviceWithoutApt(missing, hasCommand));
  }
  const prefix = rootPrefix(names);
  if (!prefix) {
    const [who, sudo] = hasCommand('sudo') ? ['', 'sudo '] : [' as root', ''];
    throw new SetupError(
      `Missing on this machine: ${names}. Installing them needs root. Run this${who}, then run the command again:\n  ${sudo}apt-get update && ${sudo}apt-get install -y --no-install-recommends ${names}`,
    );
  }
  const how = { prefix, pauseMs };
  await runAsRoot('Debian package lists', [...apt, 'update'], how);
  // After an interrupted installation apt refuses every other one until that is brought to its end.
  const install = ['sh', '-c', 'dpkg --configure -a && exec "$@"', 'sh', ...apt, 'install'];
  await runAsRoot(`Debian packages ${names}`, [...install, '--no-install-recommends', ...missing], how);
  const still = missingPackages(missing);
  if (still.length > 0) {
    throw new SetupError(`Still missing after the installation: ${still.join(' ')}.`);
  }
}

/** Does something with the lists of packages, and once more with new ones when it does not work. */
async function withPackageLists(body) {
  try {
    return await body();
  } catch {
    await updatePackageLists();
    return body();
  }
}

/** Names of the packages that apt would install for this one: itself and what it needs and this machine lacks. */
function packagesToInstall(name) {
  const simulated = spawnSync('apt-get', ['-q', '-s', '--no-install-recommends', 'install', name], {
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C' },
  });
  if (simulated.status !== 0) {
    throw new SetupError(`apt-get does not know how to install ${name}.\n${simulated.stderr}`);
  }
  // Those that would only be renewed have their present version in brackets before the new one.
  return [...simulated.stdout.matchAll(/^Inst (\S+) \(/gm)].map((match) => match[1]);
}

/** The same after the lists of packages were read anew, should they lack it. */
export function findPackagesToInstall(name) {
  return withPackageLists(() => packagesToInstall(name));
}

/** Unpacks Debian packages into `dir` instead of installing them: an installed server is started as a service. */
export async function unpackPackages(names, dir) {
  await withPackageLists(() =>
    runStep(`Debian packages ${names.join(' ')}`, 'apt-get', ['-q', 'download', ...names], { cwd: dir }),
  );
  for (const file of readdirSync(dir).filter((name) => name.endsWith('.deb'))) {
    await runStep(`unpack ${file}`, 'dpkg-deb', ['-x', path.join(dir, file), dir]);
    rmSync(path.join(dir, file));
  }
}
