// Sets up a fresh machine step by step. Each step first checks whether there is anything to do, so running it again
// costs a moment. Plain JavaScript for Node 20: nothing is installed yet when this runs.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import {
  announce,
  cacheDir,
  cleanNpmEnv,
  editorHost,
  editorHostPackage,
  editorHostPaths,
  rootDir,
  runStep,
  SetupError,
  secondsSince,
  withLock,
} from './base.mjs';
import { setUpPackages } from './debianPackages.mjs';
import { hasLockedPackages } from './lockedPackages.mjs';
import { netboxPackages, setUpNetBox } from './netbox.mjs';
import { findNode, setUpNode } from './node.mjs';
import { makePartDir, putInPlace } from './partDir.mjs';
import { setUpPostgres } from './postgres.mjs';
import { setUpProxies } from './proxies.mjs';
import { setUpSshd } from './sshd.mjs';
import { slowNeeds } from './suites.mjs';

const usualNeeds = ['dependencies', 'editor-host', 'browser', 'postgres', 'proxies', 'sshd'];
export const allNeeds = [
  'dependencies',
  'editor-host',
  'editor-host-oldest',
  'browser',
  'postgres',
  'proxies',
  'sshd',
  'netbox',
];

/** What the native modules of an editor host are built with. */
const buildPackages = ['libkrb5-dev', 'g++', 'make', 'python3'];
const browserPackages = ['chromium', 'fonts-dejavu-core'];

function readJson(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}

/** What npm wrote down as installed in this folder; the last thing it does. */
function installedPackages(dir) {
  return readJson(path.join(dir, 'node_modules', '.package-lock.json'))?.packages;
}

async function setUpDependencies() {
  const lockText = readFileSync(path.join(rootDir, 'package-lock.json'), 'utf8');
  const lockHash = createHash('sha256').update(lockText).digest('hex');
  const stampFile = path.join(rootDir, 'node_modules', '.setup-stamp');
  const stamp = existsSync(stampFile) ? readFileSync(stampFile, 'utf8') : '';
  if (stamp !== lockHash) {
    const wanted = JSON.parse(lockText).packages;
    if (!hasLockedPackages(wanted, installedPackages(rootDir))) {
      await runStep('npm dependencies', 'npm', ['ci', '--ignore-scripts=false', '--no-audit', '--no-fund'], {
        env: cleanNpmEnv(),
      });
      if (!hasLockedPackages(wanted, installedPackages(rootDir))) {
        throw new SetupError(
          'npm did not install everything, mostly because the network failed. Run the command again.',
        );
      }
    }
    writeFileSync(stampFile, lockHash);
  }
  await putNodeInPath();
}

/** `npm run` looks for programs in the bin folder first, and so does what it starts. */
async function putNodeInPath() {
  const { node } = await setUpNode();
  const link = path.join(rootDir, 'node_modules', '.bin', 'node');
  if (!existsSync(link) || realpathSync(link) !== realpathSync(node)) {
    rmSync(link, { force: true });
    symlinkSync(node, link);
  }
}

/** Files without which an editor host does not run: its programs and the native modules built here. */
function editorHostFiles(folder, host) {
  const { vscodeDir, serverMain } = editorHostPaths(folder);
  const modules = path.join(vscodeDir, 'node_modules');
  return [
    path.join(vscodeDir, 'product.json'),
    serverMain,
    path.join(vscodeDir, 'out', 'vs', 'code', 'browser', 'workbench', 'workbench.js'),
    path.join(vscodeDir, 'out', 'vs', 'workbench', 'api', 'node', 'extensionHostProcess.js'),
    path.join(vscodeDir, 'extensions', 'theme-defaults', 'package.json'),
    path.join(vscodeDir, 'extensions', 'node_modules'),
    ...Object.entries(host.natives).map(([name, file]) => path.join(modules, name, 'build', 'Release', file)),
  ];
}

/** Why the editor host in this folder cannot be used, or undefined when it can. */
function editorHostProblem(folder, host) {
  if (!existsSync(folder)) {
    return 'not installed';
  }
  const version = readJson(path.join(folder, 'node_modules', editorHostPackage, 'package.json'))?.version;
  if (version !== host.version) {
    return `version ${version ?? 'unknown'} instead of ${host.version}`;
  }
  const missing = editorHostFiles(folder, host).find((file) => !existsSync(file));
  return missing ? `${path.relative(folder, missing)} is missing` : undefined;
}

/** Starts the installed server far enough to print its version; a damaged program fails here. */
function editorHostRuns(folder, host) {
  const node = findNode(host.nodeMajor);
  if (!node) {
    return `Node ${host.nodeMajor} is missing`;
  }
  const { vscodeDir, serverMain } = editorHostPaths(folder);
  const modules = path.join(vscodeDir, 'node_modules');
  const result = spawnSync(node, [serverMain, '--version'], { encoding: 'utf8', timeout: 60_000 });
  const requires = Object.keys(host.natives)
    .filter((name) => name.startsWith('@vscode/'))
    .map((name) => `require(${JSON.stringify(path.join(modules, name))})`);
  const natives = spawnSync(node, ['-e', requires.join(';')], { encoding: 'utf8', timeout: 60_000 });
  return result.status === 0 && natives.status === 0
    ? undefined
    : `${result.stdout}${result.stderr}${natives.stderr}`.trim() || 'it does not start';
}

function megabytesIn(folder) {
  const result = spawnSync('du', ['-sm', folder], { encoding: 'utf8' });
  return result.status === 0 ? `${Number.parseInt(result.stdout, 10)} MB of about 620 MB` : undefined;
}

/** Replaces what a package file or its lock takes from elsewhere by a version of the registry. */
function pinToRegistry(file, pins) {
  const content = readJson(file);
  const lists = [content, ...Object.values(content.packages ?? {})].flatMap((entry) => [
    entry.dependencies,
    entry.devDependencies,
  ]);
  for (const [name, version] of Object.entries(pins)) {
    for (const list of lists) {
      if (list?.[name]) {
        list[name] = version;
      }
    }
    delete content.packages?.[`node_modules/${name}`];
  }
  writeFileSync(file, `${JSON.stringify(content, null, 2)}\n`);
}

/**
 * Does what the package's own installation does, with two differences: what it takes from elsewhere comes from the
 * registry, and no module downloads anything by itself (the search program that one of them brings is not needed).
 */
async function installEditorParts(folder, host, { install, env }) {
  const { vscodeDir } = editorHostPaths(folder);
  const extensionsDir = path.join(vscodeDir, 'extensions');
  for (const cwd of [vscodeDir, extensionsDir]) {
    for (const name of ['package.json', 'npm-shrinkwrap.json']) {
      pinToRegistry(path.join(cwd, name), host.pins);
    }
    await runStep(
      `modules of the ${host.name} editor host`,
      'npm',
      [...install, '--ignore-scripts', '--omit=dev'],
      {
        cwd,
        env,
      },
    );
  }
  await runStep(
    `native modules of the ${host.name} editor host`,
    'npm',
    ['rebuild', ...Object.keys(host.natives)],
    {
      cwd: vscodeDir,
      env,
    },
  );
  symlinkSync('node_modules', path.join(vscodeDir, 'node_modules.asar'));
}

/** Installs the editor host into this folder and builds its native modules for this Node. */
async function installEditorHost(partDir, host, { node, headers }) {
  const nodeDir = path.join(partDir, 'node');
  symlinkSync(headers, nodeDir);
  const env = cleanNpmEnv({
    npm_config_nodedir: nodeDir,
    npm_config_ignore_scripts: 'false',
    npm_config_jobs: 'max',
    // Most of the time went into optimizing SQLite, in which the editor keeps next to nothing here.
    CFLAGS: `${process.env.CFLAGS ?? ''} -O0`,
    CXXFLAGS: `${process.env.CXXFLAGS ?? ''} -O0`,
  });
  env.PATH = `${path.dirname(node)}${path.delimiter}${env.PATH}`;
  const title = `${host.name} editor host (${editorHostPackage} ${host.version})`;
  const install = ['install', '--no-audit', '--no-fund', '--loglevel=warn'];
  const wanted = `${editorHostPackage}@${host.version}`;
  if (host.pins === null) {
    await runStep(title, 'npm', [...install, wanted], {
      cwd: partDir,
      env,
      detail: () => megabytesIn(partDir),
    });
  } else {
    await runStep(title, 'npm', [...install, '--ignore-scripts', wanted], { cwd: partDir, env });
    await installEditorParts(partDir, host, { install, env });
  }
  rmSync(nodeDir);
}

async function setUpEditorHost(host) {
  const stampFile = path.join(host.dir, 'complete.json');
  const problem = editorHostProblem(host.dir, host);
  const hasNode = findNode(host.nodeMajor) !== undefined;
  if (!problem && hasNode && readJson(stampFile)?.version === host.version) {
    return;
  }
  // An installation somebody made by hand counts when it is whole and starts.
  if (!problem && !editorHostRuns(host.dir, host)) {
    writeFileSync(stampFile, `${JSON.stringify({ version: host.version })}\n`);
    return;
  }
  announce(
    `setup: ${host.name} editor host: ${problem ?? 'it does not start'}; installing ${editorHostPackage} ${host.version}`,
  );
  await setUpPackages(buildPackages);
  const node = await setUpNode(host.nodeMajor, { hasHeaders: true });
  const partDir = makePartDir(host.dir);
  await installEditorHost(partDir, host, node);
  const left = editorHostProblem(partDir, host) ?? editorHostRuns(partDir, host);
  if (left) {
    throw new SetupError(`The ${host.name} editor host was installed but does not work. ${left}`);
  }
  writeFileSync(path.join(partDir, 'complete.json'), `${JSON.stringify({ version: host.version })}\n`);
  putInPlace(partDir, host.dir);
}

/** Which editor host each need stands for. */
const hostOf = { 'editor-host': 'newest', 'editor-host-oldest': 'oldest' };

/** What is to be done for each need beside its Debian packages. */
const steps = {
  'editor-host': () => setUpEditorHost(editorHost(hostOf['editor-host'])),
  'editor-host-oldest': () => setUpEditorHost(editorHost(hostOf['editor-host-oldest'])),
  postgres: setUpPostgres,
  proxies: setUpProxies,
  sshd: setUpSshd,
  netbox: setUpNetBox,
};

/**
 * The Debian packages for these needs. They are installed before everything else, so that somebody without the rights
 * learns at once what to install by hand, and learns all of it.
 */
function packagesFor(needs) {
  const building = needs.some((need) => {
    const host = hostOf[need] && editorHost(hostOf[need]);
    return host && editorHostProblem(host.dir, host) !== undefined;
  });
  return [
    ...(building ? buildPackages : []),
    ...(needs.includes('browser') ? browserPackages : []),
    ...(needs.includes('netbox') ? netboxPackages() : []),
  ];
}

/**
 * Sets up the named needs; `dependencies` always belongs to them. With `isQuiet`, only installations are reported. With
 * `skipsSlow`, the editors and NetBox get only their Debian packages.
 */
export async function setUp(needs = usualNeeds, { isQuiet = false, skipsSlow = false } = {}) {
  const startedAt = performance.now();
  // They wait for the network most of the time.
  const runSteps = (list) => Promise.all(list.map((need) => steps[need]?.()));
  const slow = needs.filter((need) => slowNeeds.includes(need));
  mkdirSync(cacheDir, { recursive: true });
  await withLock('setup', async () => {
    await setUpPackages(packagesFor(needs));
    await setUpDependencies();
    await runSteps(needs.filter((need) => !slow.includes(need)));
  });
  // A lock of their own, so that commands that do not need them can run meanwhile.
  if (slow.length > 0 && !skipsSlow) await withLock('setup-slow', () => runSteps(slow));
  if (!isQuiet) {
    announce(`setup: ready (${secondsSince(startedAt)})`);
  }
}
