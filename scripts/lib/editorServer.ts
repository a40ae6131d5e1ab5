import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type EditorHostName, editorHost, rootDir, testV8Options } from './base.mjs';
import { findNode } from './node.mjs';
import { freePort, type OwnedProcess, startOwned, waitUntil } from './processes.ts';

/** Starts and configures the VS Code server that `npm start` and the editor tests use. */

/**
 * Settings that remove distractions at startup: the trust prompt, chat, the secondary side bar, the welcome page, the
 * offer to open the parent repository, and port notifications.
 */
export const quietSettings: Readonly<Record<string, unknown>> = {
  'security.workspace.trust.enabled': false,
  'chat.disableAIFeatures': true,
  'workbench.secondarySideBar.defaultVisibility': 'hidden',
  'workbench.startupEditor': 'none',
  'git.openRepositoryInParentFolders': 'never',
  // Everything runs on this machine, so the browser needs no forwarded ports.
  'remote.autoForwardPorts': false,
  'extensions.autoUpdate': false,
  'extensions.autoCheckUpdates': false,
  'extensions.ignoreRecommendations': true,
  'telemetry.telemetryLevel': 'off',
};

/**
 * Sizes V8's thread pool by the number of cores. The extension host inherits the option. On two cores, the default of
 * four threads starves the main thread during garbage collection.
 */
export const editorNodeOption = '--v8-pool-size=0';

export type SettingsScope = 'User' | 'Machine';

export function settingsFile(dataDir: string, scope: SettingsScope): string {
  return path.join(dataDir, 'data', scope, 'settings.json');
}

/** Whether a server data folder already has user or machine settings. */
export function hasSettings(dataDir: string, scope: SettingsScope): boolean {
  return existsSync(settingsFile(dataDir, scope));
}

/** Returns the text of the user or machine settings, which may contain comments. */
export function readSettingsText(dataDir: string, scope: SettingsScope): string {
  return readFileSync(settingsFile(dataDir, scope), 'utf8');
}

/**
 * Writes the user or machine settings of a server data folder. A running workbench reloads them automatically.
 * Machine-scoped settings belong in `Machine`, and application-scoped settings only work in `User`.
 */
export function writeSettings(
  dataDir: string,
  scope: SettingsScope,
  settings: Readonly<Record<string, unknown>>,
): void {
  const file = settingsFile(dataDir, scope);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(settings, null, 2)}\n`);
}

/** Returns the entry point of an editor host and the Node executable that runs it. */
function programOf(name: EditorHostName | undefined): { node: string; serverMain: string } {
  const host = editorHost(name);
  const node = host.nodeMajor === 24 ? process.execPath : findNode(host.nodeMajor);
  if (node === undefined)
    throw new Error(`Node ${host.nodeMajor} for the ${host.name} editor host is missing. Run: npm run setup`);
  return { node, serverMain: host.serverMain };
}

export interface EditorServerOptions {
  /** The editor host to start. Defaults to the newest. */
  readonly host?: EditorHostName;
  /** The folder for extensions, settings and logs. */
  readonly dataDir: string;
  /** Defaults to a free port, as does 0. */
  readonly port?: number;
  /** A file with the connection token, readable only by its owner. Without it, the server requires no token. */
  readonly tokenFile?: string;
  /** How many seconds a window is kept after its browser disconnects unexpectedly. Defaults to three hours. */
  readonly reconnectWithinSeconds?: number;
  /** Lets a page load an extension from its folder and run a test suite in the extension host. */
  readonly smokeTestDriver?: boolean;
  /** For tests: skips the user's login shell and the built-in extensions that this one does not use. */
  readonly isMinimal?: boolean;
  readonly env?: Readonly<Record<string, string | undefined>>;
}

const requiredBuiltIns = ['theme-defaults', 'json', 'json-language-features', 'yaml', 'ini', 'log'];

/** Links the required built-in extensions into the data folder, and returns their folder. */
function linkRequiredBuiltIns({ host, dataDir }: EditorServerOptions): string {
  const folder = path.join(dataDir, 'built-in');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  for (const name of requiredBuiltIns)
    symlinkSync(path.join(editorHost(host).vscodeDir, 'extensions', name), path.join(folder, name));
  return folder;
}

export interface EditorServer {
  readonly origin: string;
  readonly port: number;
  readonly process: OwnedProcess;
  readonly stop: () => Promise<void>;
}

/** Unsets the variables that would make the server behave as if it ran inside the user's editor. */
function neutralEditorEnv(): Record<string, undefined> {
  const names = Object.keys(process.env).filter((name) => /^(VSCODE_|ELECTRON_)/.test(name));
  return Object.fromEntries([...names, 'NODE_OPTIONS', 'BROWSER'].map((name) => [name, undefined]));
}

/** Starts the editor host on the loopback interface and resolves when it responds. */
export async function startEditorServer(options: EditorServerOptions): Promise<EditorServer> {
  const port = options.port || (await freePort());
  const origin = `http://127.0.0.1:${port}`;
  const { node, serverMain } = programOf(options.host);
  const owned = startOwned(
    node,
    [
      editorNodeOption,
      ...(options.isMinimal ? testV8Options : []),
      path.join(rootDir, 'scripts', 'lib', 'editorProgram.mjs'),
      serverMain,
      '--host',
      '127.0.0.1',
      '--port',
      String(port),
      '--accept-server-license-terms',
      '--server-data-dir',
      options.dataDir,
      '--telemetry-level',
      'off',
      ...(options.tokenFile
        ? ['--connection-token-file', options.tokenFile]
        : ['--without-connection-token']),
      ...(options.reconnectWithinSeconds
        ? ['--reconnection-grace-time', String(options.reconnectWithinSeconds)]
        : []),
      ...(options.isMinimal
        ? ['--force-disable-user-env', '--builtin-extensions-dir', linkRequiredBuiltIns(options)]
        : []),
      ...(options.smokeTestDriver ? ['--enable-smoke-test-driver'] : []),
    ],
    { env: { ...neutralEditorEnv(), ...options.env } },
  );
  let hasExited = false;
  void owned.exited.then(() => {
    hasExited = true;
  });
  try {
    await waitUntil(
      `the editor host on ${origin}`,
      async () => {
        if (hasExited) {
          return true;
        }
        const reply = await fetch(`${origin}/version`, { signal: AbortSignal.timeout(5_000) });
        return reply.ok;
      },
      60_000,
    );
    if (hasExited) {
      throw new Error(`The editor host exited immediately.\n${owned.output().trim()}`);
    }
  } catch (error) {
    await owned.stop();
    throw error;
  }
  return { origin, port, process: owned, stop: () => owned.stop() };
}

/** Installs a VSIX into the server data folder. */
export async function installVsix(dataDir: string, vsixFile: string, host?: EditorHostName): Promise<void> {
  const { node, serverMain } = programOf(host);
  const owned = startOwned(
    node,
    [
      serverMain,
      '--accept-server-license-terms',
      '--server-data-dir',
      dataDir,
      '--install-extension',
      vsixFile,
      '--force',
    ],
    { env: neutralEditorEnv() },
  );
  const deadline = setTimeout(() => void owned.stop(), 120_000);
  const code = await owned.exited;
  clearTimeout(deadline);
  await owned.stop();
  if (code !== 0) {
    throw new Error(`Could not install ${path.basename(vsixFile)}.\n${owned.output().trim()}`);
  }
}
