// Installs the extension in a browser-based or desktop VS Code and starts it with demo clusters, or starts only the
// demo's browser console.
import { type SpawnSyncOptions, spawn, spawnSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { build } from '../esbuild.mjs';
import { nullLogger } from '../src/base/logger.ts';
import { localAddress } from '../src/client/sharing/localSocket.ts';
import { joinDemo, stopDemo } from '../src/extension/demo/sharedDemo.ts';
import { announce, cacheDir, isWindows, rootDir } from './lib/base.mjs';
import {
  type EditorServer,
  hasSettings,
  installVsix,
  quietSettings,
  readSettingsText,
  startEditorServer,
  writeSettings,
} from './lib/editorServer.ts';
import { killLeftoverProcesses, readOwner, writeOwner } from './lib/owner.mjs';
import { freePort, ownMarker } from './lib/processes.ts';
import { markerName } from './lib/processMarker.mjs';
import { ensureVsix } from './lib/vsix.ts';

/** The connections on first start: simulated clusters behind the embedded aggregator. */
const initialConnections = {
  'proxbox.connections': [{ id: 'demo', kind: 'demo', name: 'Demo', enabled: true }],
};

const { values: options } = parseArgs({
  options: {
    json: { type: 'boolean', default: false },
    'no-open': { type: 'boolean', default: false },
    browser: { type: 'boolean', default: false },
    desktop: { type: 'boolean', default: false },
    port: { type: 'string' },
    'data-dir': { type: 'string' },
  },
});

/** The environment for programs that must outlive this one. */
const detachedEnv = { ...process.env, [markerName]: undefined };

/** Makes the extension open the Overview. */
const startPageEnv = { PROXBOX_OPEN_OVERVIEW: '1' };

const runDir = path.resolve(options['data-dir'] ?? path.join(cacheDir, 'run'));
const serverDir = path.join(runDir, 'server');
const workspaceDir = path.join(runDir, 'workspace');
const portFile = path.join(runDir, 'port');
const ownerFile = path.join(runDir, 'owner');

const demoId = randomBytes(8).toString('hex');
const demoSocket = localAddress('demo', [demoId, 'demo']);

let server: EditorServer | undefined;
let stopping: Promise<void> | undefined;
let ownsRunDir = false;

function stop(code: number): Promise<void> {
  stopping ??= (async () => {
    await server?.stop();
    await stopDemo(demoSocket);
    if (ownsRunDir) {
      for (const name of ['owner', 'token', 'open.html']) {
        rmSync(path.join(runDir, name), { force: true });
      }
    }
    announce('stopped');
    process.exit(code);
  })();
  return stopping;
}

/** Takes ownership of the data folder, and fails if another run is using it. */
async function claimRunDir(): Promise<void> {
  mkdirSync(runDir, { recursive: true, mode: 0o700 });
  const owner = readOwner(ownerFile);
  if (owner?.isAlive) {
    throw new Error(
      `Proxbox is already running (process ${owner.pid}). Stop it with Ctrl+C, or start a second instance with --data-dir=DIR.`,
    );
  }
  if (owner) {
    await killLeftoverProcesses(owner);
  }
  writeOwner(ownerFile, ownMarker);
  ownsRunDir = true;
}

function prepareWorkspace(): void {
  if (!existsSync(workspaceDir)) {
    mkdirSync(workspaceDir, { recursive: true });
    writeFileSync(
      path.join(workspaceDir, 'README.md'),
      '# Sample folder\n\nThe extension does not require a folder. This one is only open so that the workbench is not empty.\n',
    );
  }
}

/** Installs the VSIX unless the same build is already installed. */
async function installExtension(vsixFile: string): Promise<void> {
  const stampFile = path.join(serverDir, 'installed-vsix');
  const hash = createHash('sha256').update(readFileSync(vsixFile)).digest('hex');
  if (existsSync(stampFile) && readFileSync(stampFile, 'utf8') === hash) {
    return;
  }
  announce('start: installing the extension …');
  await installVsix(serverDir, vsixFile);
  writeFileSync(stampFile, hash);
}

/** Returns the previous port, or 0. Reusing it matters because browsers store secrets and layout per origin. */
function lastPort(): number {
  const text = existsSync(portFile) ? readFileSync(portFile, 'utf8') : '';
  return /^\d{4,5}$/.test(text) ? Math.min(Number(text), 65_535) : 0;
}

function writePrivateFile(file: string, text: string): void {
  rmSync(file, { force: true });
  writeFileSync(file, text, { mode: 0o600 });
}

/**
 * Opens the browser on a private file that redirects to the URL. The URL contains the token, and command-line
 * arguments are visible to all users of the machine.
 */
function openBrowser(url: string): void {
  const hasScreen = process.platform !== 'linux' || process.env.DISPLAY || process.env.WAYLAND_DISPLAY;
  if (!hasScreen) {
    return;
  }
  const file = path.join(runDir, 'open.html');
  writePrivateFile(
    file,
    `<!doctype html><meta charset="utf-8"><meta http-equiv="refresh" content="0;url=${url.replaceAll('&', '&amp;')}">\n`,
  );
  const command = isWindows ? 'explorer.exe' : process.platform === 'darwin' ? 'open' : 'xdg-open';
  const child = spawn(command, [file], { stdio: 'ignore', detached: true, env: detachedEnv });
  child.on('error', () => announce('start: could not open a browser; open the URL above'));
  child.unref();
}

async function startDemo(programFolder: string) {
  const { url, identities, exited } = await joinDemo(demoSocket, {
    programFolder,
    logger: nullLogger,
    onRemoved: () => announce('start: the demo was removed, and its browser console has stopped'),
  });
  return { consoleUrl: `${url}/ui/`, demoKeys: identities, exited };
}

/** Prints where the demo is running, and opens `url`. */
function reportReady(url: string, demo: Awaited<ReturnType<typeof startDemo>> | null): void {
  const { consoleUrl = null, demoKeys = [] } = demo ?? {};
  if (options.json) {
    process.stdout.write(`${JSON.stringify({ ready: true, url, consoleUrl, demoKeys })}\n`);
    return;
  }
  const keyParagraphs = [
    url === consoleUrl
      ? 'Sign in with one of these keys:'
      : `The demo's browser console is at ${consoleUrl} and accepts these keys:`,
    demoKeys.map(({ actor, apiKey }) => `  ${actor.padEnd(5)} ${apiKey}`).join('\n'),
  ];
  const paragraphs = [
    'Proxbox is running at',
    `  ${url}`,
    ...(demo === null ? [] : keyParagraphs),
    'Press Ctrl+C to stop it.',
  ];
  process.stdout.write(`\n${paragraphs.join('\n\n')}\n`);
  if (!options['no-open'] && !process.env.CI) {
    openBrowser(url);
  }
}

async function runBrowserConsole(): Promise<void> {
  await claimRunDir();
  announce('start: starting the demo …');
  const programFolder = path.join(runDir, 'programs');
  await build({ production: true, outdir: programFolder });
  writeFileSync(path.join(programFolder, 'package.json'), '{"type":"module"}\n');
  const demo = await startDemo(programFolder);
  void demo.exited.then(() => {
    if (stopping !== undefined) return;
    announce('The demo exited unexpectedly.');
    void stop(1);
  });
  reportReady(demo.consoleUrl, demo);
}

async function runWorkbench(): Promise<void> {
  await claimRunDir();
  prepareWorkspace();
  const vsixFile = await ensureVsix();
  // Write the defaults only on first start, to preserve the user's changes.
  if (!hasSettings(serverDir, 'User')) {
    writeSettings(serverDir, 'User', quietSettings);
  }
  if (!hasSettings(serverDir, 'Machine')) {
    writeSettings(serverDir, 'Machine', initialConnections);
  }
  await installExtension(vsixFile);
  const token = randomBytes(24).toString('hex');
  const tokenFile = path.join(runDir, 'token');
  writePrivateFile(tokenFile, token);
  announce('start: starting the workbench …');
  // The workbench joins this demo, so that the browser console shows the same clusters.
  const { publisher, name, version } = JSON.parse(readFileSync(path.join(rootDir, 'package.json'), 'utf8'));
  const programFolder = path.join(serverDir, 'extensions', `${publisher}.${name}-${version}`, 'dist');
  // Remove Demo deletes the connection from the settings.
  const hasDemo = /"kind"\s*:\s*"demo"/.test(readSettingsText(serverDir, 'Machine'));
  const demo = hasDemo ? await startDemo(programFolder) : null;
  server = await startEditorServer({
    dataDir: serverDir,
    port: Number(options.port ?? (await freePort(lastPort()))),
    tokenFile,
    // If the browser is killed, its extension host keeps polling and running the demo until this timeout.
    reconnectWithinSeconds: 10 * 60,
    env: { ...startPageEnv, PROXBOX_DEMO_ID: demoId },
  });
  writeFileSync(portFile, String(server.port));
  const url = `${server.origin}/?tkn=${token}&folder=${encodeURIComponent(workspaceDir)}`;
  void server.process.exited.then((code) => {
    if (!stopping) {
      announce(
        `The workbench exited unexpectedly (${code ?? 'signal'}).\n${server?.process.output().slice(-4_000)}`,
      );
      void stop(1);
    }
  });
  reportReady(url, demo);
}

/** On Windows, `code` is a batch file, which needs a shell. A path there cannot contain a quote. */
function runCode(args: readonly string[], spawnOptions: SpawnSyncOptions = {}) {
  return isWindows
    ? spawnSync(`code ${args.map((arg) => `"${arg}"`).join(' ')}`, { ...spawnOptions, shell: true })
    : spawnSync('code', args, spawnOptions);
}

async function runDesktop(): Promise<void> {
  if (runCode(['--version']).status !== 0) {
    throw new Error(
      'The `code` command was not found. Install VS Code and its shell command, or run `npm start` to use a browser instead.',
    );
  }
  prepareWorkspace();
  const desktopDir = path.join(runDir, 'desktop');
  const vsixFile = await ensureVsix();
  const settingsFile = path.join(desktopDir, 'data', 'User', 'settings.json');
  if (!existsSync(settingsFile)) {
    mkdirSync(path.dirname(settingsFile), { recursive: true });
    writeFileSync(settingsFile, `${JSON.stringify({ ...quietSettings, ...initialConnections }, null, 2)}\n`);
  }
  // Use a separate profile, so that the user's own settings and extensions are not affected.
  const profile = [
    `--user-data-dir=${path.join(desktopDir, 'data')}`,
    `--extensions-dir=${path.join(desktopDir, 'extensions')}`,
  ];
  const install = runCode([...profile, '--install-extension', vsixFile, '--force'], {
    env: detachedEnv,
  });
  if (install.status !== 0) {
    throw new Error(`Could not install the extension.\n${install.stdout}${install.stderr}`);
  }
  const open = runCode([...profile, '--new-window', workspaceDir], {
    stdio: 'inherit',
    env: { ...detachedEnv, ...startPageEnv },
  });
  if (open.status !== 0) {
    throw new Error('Could not open the desktop editor.');
  }
  announce('Opening the desktop editor with the extension installed.');
}

// A second Ctrl+C is ignored, because the first one stops everything within seconds.
process.on('SIGINT', () => void stop(130));
process.on('SIGTERM', () => void stop(143));
process.on('SIGHUP', () => void stop(129));
process.on('disconnect', () => void stop(1));

try {
  if (options.desktop) {
    await runDesktop();
    process.exit(0);
  }
  await (options.browser ? runBrowserConsole() : runWorkbench());
} catch (error) {
  announce(error instanceof Error ? error.message : String(error));
  await stop(1);
}
