import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Disposable } from '../base/lifecycle.ts';
import type { Logger } from '../base/logger.ts';
import { memorySettings } from '../base/memorySettings.ts';
import { ChildErrors } from './childErrors.ts';
import { childServiceMessages } from './childServiceMessages.ts';

/** Starts the extension's child processes: the aggregator, the simulator and the demo host. */

/** A helper process of the extension. It signals that it is ready by writing one line of JSON to standard output. */
export interface ChildService extends Disposable {
  /** The parsed ready line. The caller must validate it. */
  readonly ready: unknown;
  /** Resolves when the process exits, for any reason. */
  readonly exited: Promise<void>;
}

export interface ChildServiceOptions {
  /** Bundled script to run. */
  readonly script: string;
  readonly args: readonly string[];
  /** Written to standard input as one line of JSON. Pass secrets here, never in arguments or the environment. */
  readonly input: unknown;
  readonly logger: Logger;
  /** Short name for logs and errors. */
  readonly label: string;
  readonly readyTimeoutMs: number;
  /** Whether to apply the memory settings of a long-running aggregator. */
  readonly savesMemory?: boolean;
  /** Set for a process that other windows use too, and that decides for itself when to exit. It is never killed. */
  readonly outlivesParent?: boolean;
  /** Closes the input of a process whose ready line is its result, so that it finishes early. */
  readonly finishSignal?: AbortSignal;
}

/** Time to wait for a process to exit after its input is closed, before killing it. */
const shutdownGraceMs = 2_000;

/**
 * Starts a child process with VS Code's Node.js runtime and waits for its ready line. The child exits when its
 * standard input closes, which also happens if the window is killed.
 */
export async function startChildService(options: ChildServiceOptions): Promise<ChildService> {
  const memory = options.savesMemory === true ? memorySettings : { nodeOptions: [], environment: {} };
  const child = spawn(process.execPath, [...memory.nodeOptions, options.script, ...options.args], {
    stdio: ['pipe', 'pipe', 'pipe'],
    env: { ...memory.environment, ...childEnvironment() },
    windowsHide: true,
    // Detach only on Windows, which would otherwise kill the child with its parent. Elsewhere, the child stays attached
    // so that Ctrl+C reaches it.
    detached: options.outlivesParent === true && process.platform === 'win32',
  });
  const exited = new Promise<void>((resolve) => {
    child.once('exit', () => resolve());
    child.once('error', () => resolve());
  });
  const errors = new ChildErrors();
  createInterface({ input: child.stderr }).on('line', (line) => {
    errors.add(line);
    options.logger.debug(`[${options.label}] ${line}`);
  });
  child.once('close', (code) => {
    if (code !== null && code !== 0)
      options.logger.warn(`The ${options.label} process failed`, { code, reason: errors.last });
  });
  child.stdin.on('error', () => undefined);
  if (options.input !== undefined) child.stdin.write(`${JSON.stringify(options.input)}\n`);
  options.finishSignal?.addEventListener('abort', () => child.stdin.end());
  try {
    const ready = await waitForReadyLine(child, errors, options);
    return {
      ready,
      exited,
      dispose: () => (options.outlivesParent === true ? child.stdin.end() : stopChild(child)),
    };
  } catch (error) {
    // A slow start may be a migration of the store, which should not have to begin again.
    if (options.outlivesParent === true) child.stdin.end();
    else stopChild(child);
    throw error;
  }
}

function waitForReadyLine(
  child: ChildProcess,
  errors: ChildErrors,
  options: ChildServiceOptions,
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const name = options.label;
    const fail = (message: string): void => {
      clearTimeout(startTimer);
      reject(new Error(errors.last === null ? message : `${message} ${errors.last}`));
    };
    const startTimer = setTimeout(
      () => fail(childServiceMessages.startTimeout({ name, seconds: options.readyTimeoutMs / 1000 })),
      options.readyTimeoutMs,
    );
    child.once('error', (error) => fail(childServiceMessages.spawnFailed({ name, reason: error.message })));
    child.once('close', (code, signal) =>
      fail(
        signal === null
          ? childServiceMessages.exitedWithCode({ name, code: String(code) })
          : childServiceMessages.killedBySignal({ name, signal }),
      ),
    );
    if (child.stdout === null) return fail(childServiceMessages.noOutput({ name }));
    createInterface({ input: child.stdout }).once('line', (line) => {
      clearTimeout(startTimer);
      try {
        resolve(JSON.parse(line));
      } catch {
        fail(childServiceMessages.unexpectedOutput({ name }));
      }
    });
  });
}

function stopChild(child: ChildProcess): void {
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.stdin?.end();
  const killTimer = setTimeout(() => child.kill('SIGKILL'), shutdownGraceMs);
  killTimer.unref();
  child.once('exit', () => clearTimeout(killTimer));
}

/** Returns the environment without the variables that would make the child an editor process or a debug target. */
function childEnvironment(): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(
    ([name]) =>
      !name.startsWith('VSCODE_') && name !== 'NODE_OPTIONS' && name !== 'ELECTRON_NO_ATTACH_CONSOLE',
  );
  return { ...Object.fromEntries(inherited), ELECTRON_RUN_AS_NODE: '1' };
}
