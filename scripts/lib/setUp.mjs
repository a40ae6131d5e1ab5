// Sets up a fresh machine. Each step first checks whether it is needed, so repeated runs are fast. Plain JavaScript
// for Node 20, because nothing is installed yet when it runs.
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
  isWindows,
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
import { setUpPostgres } from './postgres.mjs';
import { setUpProxies } from './proxies.mjs';
import { setUpReceivers } from './receivers.mjs';
import { setUpSshd } from './sshd.mjs';
import { commitStagingDir, createStagingDir } from './stagingDir.mjs';
import { slowComponents } from './suites.mjs';

/** @typedef {ReturnType<typeof editorHost>} EditorHost */

/**
 * The fields that setup reads from package files, lock files and its own stamps.
 * @typedef {object} Manifest
 * @property {string} [version]
 * @property {Record<string, string>} [dependencies]
 * @property {Record<string, string>} [devDependencies]
 * @property {Record<string, Manifest>} [packages]
 */

const defaultComponents = [
  'dependencies',
  'editor-host',
  'browser',
  'postgres',
  'proxies',
  'sshd',
  'receivers',
];
export const allComponents = [
  'dependencies',
  'editor-host',
  'editor-host-oldest',
  'browser',
  'other-browsers',
  'postgres',
  'proxies',
  'sshd',
  'receivers',
  'netbox',
];

/** The packages required to build an editor host's native modules. */
const buildPackages = ['g++', 'make', 'python3'];

/** Debian has a Chromium without a user interface, which is smaller and uses less CPU. */
const isDebian =
  existsSync('/etc/os-release') && /^ID=debian$/m.test(readFileSync('/etc/os-release', 'utf8'));
const browserPackages = [isDebian ? 'chromium-headless-shell' : 'chromium', 'fonts-dejavu-core'];
/** Other distributions name these differently. There, the tests of a missing browser are skipped. */
const otherBrowserPackages = isDebian ? ['firefox-esr', 'webkit2gtk-driver', 'xvfb'] : [];

/**
 * @param {string} file
 * @returns {Manifest | undefined}
 */
function readJson(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}

/**
 * Returns the packages that npm recorded as installed in this folder. npm writes that record last.
 * @param {string} dir
 */
function installedPackages(dir) {
  return readJson(path.join(dir, 'node_modules', '.package-lock.json'))?.packages;
}

async function installDependencies() {
  const lockText = readFileSync(path.join(rootDir, 'package-lock.json'), 'utf8');
  const lockHash = createHash('sha256').update(lockText).digest('hex');
  const stampFile = path.join(rootDir, 'node_modules', '.setup-stamp');
  const stamp = existsSync(stampFile) ? readFileSync(stampFile, 'utf8') : '';
  if (stamp !== lockHash) {
    const required = JSON.parse(lockText).packages;
    if (!hasLockedPackages(required, installedPackages(rootDir))) {
      // The install scripts only build optional native modules, and the programs of the npm package.
      await runStep('npm dependencies', 'npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], {
        env: cleanNpmEnv(),
      });
      if (!hasLockedPackages(required, installedPackages(rootDir))) {
        throw new SetupError(
          'npm did not install all dependencies, probably because of a network error. Try again.',
        );
      }
    }
    writeFileSync(stampFile, lockHash);
  }
}

/** Installs only the npm dependencies, if they are missing. It needs nothing but the running Node and npm. */
export function setUpNpmPackages() {
  return withLock('setup', installDependencies);
}

/** Links the project's Node into node_modules/.bin, which `npm run` puts first on the PATH. */
async function putNodeInPath() {
  const { node } = await setUpNode();
  // Symbolic links need Developer Mode or elevation.
  if (isWindows) return;
  const link = path.join(rootDir, 'node_modules', '.bin', 'node');
  if (!existsSync(link) || realpathSync(link) !== realpathSync(node)) {
    rmSync(link, { force: true });
    symlinkSync(node, link);
  }
}

/**
 * Returns the files that an editor host requires: its programs and the locally built native modules.
 * @param {string} folder
 * @param {EditorHost} host
 */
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

/**
 * Returns why the editor host in this folder is unusable, or undefined if it is complete.
 * @param {string} folder
 * @param {EditorHost} host
 */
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

/**
 * Checks that the server starts and its native modules load. Returns the error, or undefined on success.
 * @param {string} folder
 * @param {EditorHost} host
 */
function editorHostStartError(folder, host) {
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

/** @param {string} folder */
function megabytesIn(folder) {
  const result = spawnSync('du', ['-sm', folder], { encoding: 'utf8' });
  return result.status === 0 ? `${Number.parseInt(result.stdout, 10)} MB of about 620 MB` : undefined;
}

/**
 * Replaces non-registry dependencies in a package or lock file with registry versions.
 * @param {string} file
 * @param {EditorHost['pins']} pins
 */
function pinToRegistry(file, pins) {
  /** @type {Manifest} */
  const content = JSON.parse(readFileSync(file, 'utf8'));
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
 * Replaces the package's own install script, which downloads from outside the registry and spends minutes compiling
 * modules that are never loaded.
 * @param {string} folder
 * @param {EditorHost} host
 * @param {{ install: string[], env: NodeJS.ProcessEnv }} npm
 */
async function installEditorModules(folder, host, { install, env }) {
  const { vscodeDir } = editorHostPaths(folder);
  const extensionsDir = path.join(vscodeDir, 'extensions');
  for (const cwd of [vscodeDir, extensionsDir]) {
    for (const name of ['package.json', 'npm-shrinkwrap.json']) {
      pinToRegistry(path.join(cwd, name), host.pins);
    }
    await runStep(`modules of the ${host.name} editor host`, 'npm', [...install, '--omit=dev'], {
      cwd,
      env,
      detail: () => megabytesIn(folder),
    });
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

/**
 * Installs the editor host into this folder and builds its native modules for this Node.
 * @param {string} stagingDir
 * @param {EditorHost} host
 * @param {{ node: string, headers: string | undefined }} runtime
 */
async function installEditorHost(stagingDir, host, { node, headers }) {
  if (headers === undefined)
    throw new SetupError(`The headers of ${node} are missing. Install them, then try again.`);
  const nodeDir = path.join(stagingDir, 'node');
  symlinkSync(headers, nodeDir);
  const env = cleanNpmEnv({
    npm_config_nodedir: nodeDir,
    npm_config_ignore_scripts: 'false',
    npm_config_jobs: 'max',
    // Disable optimization, which takes most of the build time. The editor spends little time in these modules.
    CFLAGS: `${process.env.CFLAGS ?? ''} -O0`,
    CXXFLAGS: `${process.env.CXXFLAGS ?? ''} -O0`,
  });
  env.PATH = `${path.dirname(node)}${path.delimiter}${env.PATH}`;
  const title = `${host.name} editor host (${editorHostPackage} ${host.version})`;
  const install = ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=warn'];
  await runStep(title, 'npm', [...install, `${editorHostPackage}@${host.version}`], { cwd: stagingDir, env });
  await installEditorModules(stagingDir, host, { install, env });
  rmSync(nodeDir);
}

/** @param {EditorHost} host */
async function setUpEditorHost(host) {
  const stampFile = path.join(host.dir, 'complete.json');
  const problem = editorHostProblem(host.dir, host);
  const hasNode = findNode(host.nodeMajor) !== undefined;
  if (!problem && hasNode && readJson(stampFile)?.version === host.version) {
    return;
  }
  // Accept a manual installation if it is complete and starts.
  if (!problem && !editorHostStartError(host.dir, host)) {
    writeFileSync(stampFile, `${JSON.stringify({ version: host.version })}\n`);
    return;
  }
  announce(
    `setup: ${host.name} editor host: ${problem ?? 'it does not start'}; installing ${editorHostPackage} ${host.version}`,
  );
  await setUpPackages(buildPackages);
  const node = await setUpNode(host.nodeMajor, { withHeaders: true });
  const stagingDir = createStagingDir(host.dir);
  await installEditorHost(stagingDir, host, node);
  const remainingProblem = editorHostProblem(stagingDir, host) ?? editorHostStartError(stagingDir, host);
  if (remainingProblem) {
    throw new SetupError(`The ${host.name} editor host was installed but does not work. ${remainingProblem}`);
  }
  writeFileSync(path.join(stagingDir, 'complete.json'), `${JSON.stringify({ version: host.version })}\n`);
  commitStagingDir(stagingDir, host.dir);
}

/**
 * The editor host for each component name.
 * @type {Record<string, import('./base.mjs').EditorHostName>}
 */
const hostOf = { 'editor-host': 'newest', 'editor-host-oldest': 'oldest' };

/**
 * The setup step for each component, in addition to its Debian packages. Without apt, the tests of missing servers are skipped.
 * @type {Record<string, () => Promise<void>>}
 */
const steps = {
  'editor-host': () => setUpEditorHost(editorHost(hostOf['editor-host'])),
  'editor-host-oldest': () => setUpEditorHost(editorHost(hostOf['editor-host-oldest'])),
  postgres: setUpPostgres,
  proxies: setUpProxies,
  sshd: setUpSshd,
  receivers: setUpReceivers,
  netbox: setUpNetBox,
};

/**
 * Returns the Debian packages for these components. They are installed first, so that a user without root access
 * immediately gets the complete list to install manually.
 * @param {readonly string[]} components
 */
function packagesFor(components) {
  if (isWindows && components.some((component) => component in hostOf))
    throw new SetupError(`${editorHostPackage}, the browser-based editor, does not support Windows.`);
  const building = components.some((component) => {
    const host = hostOf[component] && editorHost(hostOf[component]);
    return host && editorHostProblem(host.dir, host) !== undefined;
  });
  return [
    ...(building ? buildPackages : []),
    ...(components.includes('browser') ? browserPackages : []),
    ...(components.includes('other-browsers') ? otherBrowserPackages : []),
    ...(components.includes('netbox') ? netboxPackages() : []),
  ];
}

/**
 * Sets up the named components, always including `dependencies`. With `isQuiet`, only installations are reported.
 * With `skipSlow`, the editors and NetBox get only their Debian packages.
 */
export async function setUp(components = defaultComponents, { isQuiet = false, skipSlow = false } = {}) {
  const startedAt = performance.now();
  // Run the steps in parallel, because they mostly wait for the network.
  /** @param {readonly string[]} list */
  const runSteps = (list) => Promise.all(list.map((component) => steps[component]?.()));
  const slow = components.filter((component) => slowComponents.includes(component));
  mkdirSync(cacheDir, { recursive: true });
  await withLock('setup', async () => {
    await setUpPackages(packagesFor(components));
    await Promise.all([
      installDependencies().then(putNodeInPath),
      runSteps(components.filter((component) => !slow.includes(component))),
    ]);
  });
  // Use a separate lock, so that commands that do not need the slow components can run in the meantime.
  if (slow.length > 0 && !skipSlow) await withLock('setup-slow', () => runSteps(slow));
  if (!isQuiet) {
    announce(`setup: ready (${secondsSince(startedAt)})`);
  }
}
