import { mock } from 'node:test';
import { runCommandLine } from '../../src/cli/runCommandLine.ts';

export interface Output {
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a function, and returns its result with what it wrote to standard output and standard error. */
export async function captureOutput<T>(run: () => Promise<T>): Promise<Output & { readonly result: T }> {
  const output = { stdout: '', stderr: '' };
  const writers = (['stdout', 'stderr'] as const).map((name) =>
    mock.method(process[name], 'write', (text: string) => {
      output[name] += text;
      return true;
    }),
  );
  try {
    const result = await run();
    return { result, ...output };
  } finally {
    for (const writer of writers) writer.mock.restore();
  }
}

/** Runs a function while standard output counts as a terminal with 80 columns. */
export async function inTerminal<T>(run: () => Promise<T>): Promise<T> {
  const { isTTY, columns } = process.stdout;
  Object.assign(process.stdout, { isTTY: true, columns: 80 });
  try {
    return await run();
  } finally {
    Object.assign(process.stdout, { isTTY, columns });
  }
}

/** Runs a command of a program in this process, with additional environment variables. */
export async function runCommand(
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  program = runCommandLine,
): Promise<Output & { readonly code: number | null }> {
  const original = process.env;
  process.env = { ...original, ...environment };
  try {
    const { result: code, ...output } = await captureOutput(() => program(args));
    return { code, ...output };
  } finally {
    process.env = original;
  }
}
