import { spawn, spawnSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { announce, cacheDir } from './lib/base.mjs';
import {
  calmSettings,
  type EditorServer,
  hasSettings,
  installVsix,
  startEditorServer,
  writeSettings,
} from './lib/editorServer.ts';
import { markerName } from './lib/marked.mjs';
import { endRemainsOf, readOwner, writeOwner } from './lib/owner.mjs';
import { freePort, ownMarker } from './lib/processes.ts';
import { ensureVsix } from './lib/vsix.ts';

/** What a person finds on the first start: simulated clusters, reached through the embedded aggregator. */
const firstConnections = {
  'proxbox.connections': [{ id: 'demo', kind: 'demo', name: 'Demo', enabled: true }],
};

const { values: options } = parseArgs({
  options: {
    json: { type: 'boolean', default: false },
    'no-open': { type: 'boolean', default: false },
    desktop: { type: 'boolean', default: false },
    port: { type: 'string' },
    'data-dir': { type: 'string' },
  },
});

/** For programs that stay open when this one ends. */
const lastingEnv = { ...process.env, [markerName]: undefined };

/** Asks the extension for its first steps, which the editor opens only for what is installed while it runs. */
const firstStepsEnv = { PROXBOX_OPEN_WALKTHROUGH: '1' };

const runDir = path.resolve(options['data-dir'] ?? path.join(cacheDir, 'run'));
const serverDir = path.join(runDir, 'server');
const workspaceDir = path.join(runDir, 'workspace');
const portFile = path.join(runDir, 'port');
const ownerFile = path.join(runDir, 'owner');

let server: EditorServer | undefined;
let stopping: Promise<void> | undefined;
let ownsRunDir = false;

function stop(code: number): Promise<void> {
  stopping ??= (async () => {
    await server?.stop();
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

/** Two runs would share one data folder; the second says who the first is. */
async function claimRunDir(): Promise<void> {
  mkdirSync(runDir, { recursive: true, mode: 0o700 });
  const owner = readOwner(ownerFile);
  if (owner?.isAlive) {
    throw new Error(
      `The console already runs (process ${owner.pid}). Stop it with Ctrl-C there, or start a second one with --data-dir=DIR.`,
    );
  }
  if (owner) {
    await endRemainsOf(owner);
  }
  writeOwner(ownerFile, ownMarker);
  ownsRunDir = true;
}

function prepareWorkspace(): void {
  if (!existsSync(workspaceDir)) {
    mkdirSync(workspaceDir, { recursive: true });
    writeFileSync(
      path.join(workspaceDir, 'README.md'),
      '# Sample folder\n\nThe console needs no folder. This one is open so that the workbench has something to show.\n',
    );
  }
}

/** Installs the VSIX unless exactly this one is installed already. */
async function installConsole(vsixFile: string): Promise<void> {
  const stampFile = path.join(serverDir, 'installed-vsix');
  const hash = createHash('sha256').update(readFileSync(vsixFile)).digest('hex');
  if (existsSync(stampFile) && readFileSync(stampFile, 'utf8') === hash) {
    return;
  }
  announce('start: installing the extension …');
  await installVsix(serverDir, vsixFile);
  writeFileSync(stampFile, hash);
}

/** The port of the last time; 0 for none. A browser keeps keys and layout by address. */
function lastPort(): number {
  const text = existsSync(portFile) ? readFileSync(portFile, 'utf8') : '';
  return /^\d{4,5}$/.test(text) ? Math.min(Number(text), 65_535) : 0;
}

function writePrivateFile(file: string, text: string): void {
  rmSync(file, { force: true });
  writeFileSync(file, text, { mode: 0o600 });
}

/**
 * Opens the browser on a file that leads to the address: an argument of a command can be read by everybody on the
 * machine, and the address carries the token.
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
  const command = process.platform === 'darwin' ? 'open' : 'xdg-open';
  const child = spawn(command, [file], { stdio: 'ignore', detached: true, env: lastingEnv });
  child.on('error', () => announce('start: no browser could be opened; open the address above'));
  child.unref();
}

async function runWorkbench(): Promise<void> {
  await claimRunDir();
  prepareWorkspace();
  const vsixFile = await ensureVsix();
  // Only on the first start: afterwards they belong to the person.
  if (!hasSettings(serverDir, 'User')) {
    writeSettings(serverDir, 'User', calmSettings);
  }
  if (!hasSettings(serverDir, 'Machine')) {
    writeSettings(serverDir, 'Machine', firstConnections);
  }
  await installConsole(vsixFile);
  const token = randomBytes(24).toString('hex');
  const tokenFile = path.join(runDir, 'token');
  writePrivateFile(tokenFile, token);
  announce('start: starting the workbench …');
  server = await startEditorServer({
    dataDir: serverDir,
    port: Number(options.port ?? (await freePort(lastPort()))),
    tokenFile,
    // Until then the window of a browser that was killed goes on reading clusters, and keeps the demo running.
    reconnectWithinS: 10 * 60,
    env: firstStepsEnv,
  });
  writeFileSync(portFile, String(server.port));
  const url = `${server.origin}/?tkn=${token}&folder=${encodeURIComponent(workspaceDir)}`;
  void server.process.exited.then((code) => {
    if (!stopping) {
      announce(
        `The workbench ended by itself (${code ?? 'signal'}).\n${server?.process.output().slice(-4_000)}`,
      );
      void stop(1);
    }
  });
  if (options.json) {
    process.stdout.write(`${JSON.stringify({ ready: true, url })}\n`);
    return;
  }
  process.stdout.write(`\nThe console runs at\n\n  ${url}\n\nCtrl-C stops it.\n`);
  if (!options['no-open'] && !process.env.CI) {
    openBrowser(url);
  }
}

async function runDesktop(): Promise<void> {
  if (spawnSync('code', ['--version']).status !== 0) {
    throw new Error(
      'The command `code` was not found, so there is no desktop editor to open. Install VS Code with its shell command, or run `npm start` for the workbench in a browser.',
    );
  }
  prepareWorkspace();
  const desktopDir = path.join(runDir, 'desktop');
  const vsixFile = await ensureVsix();
  const settingsFile = path.join(desktopDir, 'data', 'User', 'settings.json');
  if (!existsSync(settingsFile)) {
    mkdirSync(path.dirname(settingsFile), { recursive: true });
    writeFileSync(settingsFile, `${JSON.stringify({ ...calmSettings, ...firstConnections }, null, 2)}\n`);
  }
  // A profile of its own: the person's editor keeps its settings and extensions.
  const profile = [
    `--user-data-dir=${path.join(desktopDir, 'data')}`,
    `--extensions-dir=${path.join(desktopDir, 'extensions')}`,
  ];
  const install = spawnSync('code', [...profile, '--install-extension', vsixFile, '--force'], {
    encoding: 'utf8',
    env: lastingEnv,
  });
  if (install.status !== 0) {
    throw new Error(`Installing the extension did not work.\n${install.stdout}${install.stderr}`);
  }
  const open = spawnSync('code', [...profile, '--new-window', workspaceDir], {
    stdio: 'inherit',
    env: { ...lastingEnv, ...firstStepsEnv },
  });
  if (open.status !== 0) {
    throw new Error('The desktop editor did not open.');
  }
  announce('The desktop editor opens with the console installed.');
}

// A second Ctrl-C changes nothing: the first one already stops everything within seconds.
process.on('SIGINT', () => void stop(130));
process.on('SIGTERM', () => void stop(143));
process.on('SIGHUP', () => void stop(129));
process.on('disconnect', () => void stop(1));

try {
  if (options.desktop) {
    await runDesktop();
    process.exit(0);
  }
  await runWorkbench();
} catch (error) {
  announce(error instanceof Error ? error.message : String(error));
  await stop(1);
}
