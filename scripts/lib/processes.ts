import { type ChildProcess, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { findMarkedProcesses, markerName, nestedMarker, signalAll } from './processMarker.mjs';

/** Starts child processes that cannot outlive this one, and provides helpers for waiting on them. */

/** The marker of this process's children, nested under the marker of the run that started this process. */
export const ownMarker = nestedMarker();

export interface OwnedProcess {
  readonly child: ChildProcess;
  /** Returns the last 200 kB of stdout and stderr. */
  readonly output: () => string;
  /** Resolves with the exit code when the process exits, or with null if a signal killed it. */
  readonly exited: Promise<number | null>;
  /** Sends SIGTERM, waits up to `graceMs`, then kills the process and its descendants. Safe to call twice. */
  readonly stop: (graceMs?: number) => Promise<void>;
  /** Returns the PIDs of the process and its descendants that are still running. */
  readonly survivors: () => number[];
}

export interface OwnedProcessOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Called with each chunk of output. */
  readonly onOutput?: (text: string, stream: 'stdout' | 'stderr') => void;
  /** Gives the child the terminal instead of collecting its output. */
  readonly inherit?: boolean;
  /** Runs the process as another user. Requires root. */
  readonly user?: { readonly uid: number; readonly gid: number };
}

const killCallbacks = new Set<() => void>();
let cleansUpOnExit = false;

function cleanUpOnExit(): void {
  if (cleansUpOnExit) {
    return;
  }
  cleansUpOnExit = true;
  process.on('exit', () => {
    for (const kill of killCallbacks) {
      kill();
    }
    signalAll(findMarkedProcesses(ownMarker), 'SIGKILL');
  });
}

/** Marks processes that libraries start, such as a browser, so that they are killed when this process exits. */
export function markOwnChildren(): void {
  process.env[markerName] = ownMarker;
  cleanUpOnExit();
}

/** Starts a process that is killed by `stop` or when this process exits. */
export function startOwned(
  command: string,
  args: readonly string[],
  options: OwnedProcessOptions = {},
): OwnedProcess {
  cleanUpOnExit();
  const marker = nestedMarker(ownMarker);
  const child = spawn(command, [...args], {
    cwd: options.cwd,
    env: { ...process.env, ...options.env, [markerName]: marker },
    stdio: options.inherit ? ['ignore', 'inherit', 'inherit'] : ['ignore', 'pipe', 'pipe'],
    ...options.user,
  });
  let output = '';
  const collect = (stream: 'stdout' | 'stderr') => (data: string) => {
    output = (output + data).slice(-200_000);
    options.onOutput?.(data, stream);
  };
  child.stdout?.setEncoding('utf8').on('data', collect('stdout'));
  child.stderr?.setEncoding('utf8').on('data', collect('stderr'));
  const survivors = (): number[] => {
    const self =
      child.pid !== undefined && child.exitCode === null && child.signalCode === null ? [child.pid] : [];
    return [...new Set([...self, ...findMarkedProcesses(marker)])];
  };
  const kill = (): void => signalAll(survivors(), 'SIGKILL');
  killCallbacks.add(kill);
  const exited = new Promise<number | null>((resolve) => {
    child.once('error', (error) => {
      output += `\n${error.message}`;
      resolve(127);
    });
    child.once('exit', (code) => resolve(code));
  });
  const stop = async (graceMs = 5_000): Promise<void> => {
    const deadline = performance.now() + graceMs;
    if (child.exitCode === null && child.signalCode === null) {
      child.kill('SIGTERM');
    }
    signalAll(findMarkedProcesses(marker), 'SIGTERM');
    while (survivors().length > 0 && performance.now() < deadline) {
      await delay(50);
    }
    // A dying parent may still start children, so one pass is not enough.
    while (survivors().length > 0) {
      kill();
      await delay(50);
    }
    killCallbacks.delete(kill);
  };
  return { child, output: () => output, exited, stop, survivors };
}

/** Returns a loopback port that was free a moment ago, using the preferred one if it is available. */
export async function freePort(preferred = 0): Promise<number> {
  const server = createServer();
  const isListening = await new Promise<boolean>((resolve, reject) => {
    server.once('error', (error) =>
      preferred === 0 && !error.message.includes('EADDRINUSE') ? reject(error) : resolve(false),
    );
    // The system could give an ephemeral port to any outgoing connection before the caller has used it.
    server.listen(preferred || randomInt(20_000, 32_768), '127.0.0.1', () => resolve(true));
  });
  if (!isListening) return freePort();
  const address = server.address();
  await new Promise<void>((resolve) => server.close(() => resolve()));
  if (typeof address !== 'object' || address === null) {
    throw new Error('No free loopback port was found.');
  }
  return address.port;
}

/**
 * Waits until `condition` returns a truthy value. On timeout, the error includes the last exception that it threw.
 * Without `intervalMs`, it polls less often as time passes.
 */
export async function waitUntil<T>(
  description: string,
  condition: () => Promise<T> | T,
  timeoutMs: number,
  intervalMs?: number,
): Promise<NonNullable<T>> {
  const startedAt = performance.now();
  let reason = '';
  for (;;) {
    try {
      const value = await condition();
      if (value) {
        return value;
      }
    } catch (error) {
      reason = ` ${error instanceof Error ? error.message : String(error)}`;
    }
    const elapsedMs = performance.now() - startedAt;
    if (elapsedMs > timeoutMs) {
      throw new Error(
        `Timed out after ${Math.round(timeoutMs / 1000)}s waiting for ${description}.${reason}`,
      );
    }
    await delay(intervalMs ?? Math.min(Math.max(elapsedMs / 8, 100), 500));
  }
}
