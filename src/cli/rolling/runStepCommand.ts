import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';
import { delay, systemClock } from '../../base/clock.ts';
import { formatDuration } from '../../base/format.ts';
import { codeOf, printNotes } from '../commandLine.ts';
import { apiKeyEnvVariable } from '../serverOptions.ts';
import { rollingCliMessages as messages } from './rollingCliMessages.ts';

const defaultTimeoutMs = 2 * 3_600_000;
const maxTimerMs = 2 ** 31 - 1;
/** A background process, such as a shared SSH connection, can keep the output open after the command has exited. */
const outputGraceMs = 500;
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs the operator's shell command without input and without the API key. Resolves to why it failed, or to `null`. */
export function runStepCommand(
  command: string,
  variables: Readonly<Record<string, string>>,
  timeoutMs = defaultTimeoutMs,
): Promise<string | null> {
  // In its own session, the command cannot prompt on the terminal, and its children can be terminated with it.
  const detached = process.platform !== 'win32';
  const env = { ...process.env, ...variables, [apiKeyEnvVariable]: undefined };
  const child = spawn(command, { shell: true, detached, env, stdio: ['ignore', 'pipe', 'pipe'] });
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (line) =>
      printNotes(`  ${stripVTControlCharacters(line).replaceAll('\t', ' ')}`),
    );
  const closed = new Promise((resolve) => child.once('close', resolve));
  return new Promise((resolve) => {
    const finish = (failure: string | null): void => {
      clearTimeout(timer);
      for (const signal of signals) process.off(signal, interrupt);
      resolve(Promise.race([closed, delay(systemClock, outputGraceMs)]).then(() => failure));
    };
    const terminate = (reason: string): void => {
      finish(reason);
      if (child.pid !== undefined) process.kill(detached ? -child.pid : child.pid);
    };
    const interrupt = (): void => terminate(messages.execInterrupted());
    const timer = setTimeout(
      () => terminate(messages.execTimedOut({ duration: formatDuration(timeoutMs) })),
      Math.min(timeoutMs, maxTimerMs),
    );
    for (const signal of signals) process.on(signal, interrupt);
    child.once('error', (error) => finish(messages.execFailed({ status: codeOf(error) })));
    child.once('exit', (code, signal) =>
      finish(code === 0 ? null : messages.execFailed({ status: signal ?? `exit code ${code}` })),
    );
  });
}
