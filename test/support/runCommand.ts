import { mock } from 'node:test';
import { runCommandLine } from '../../src/aggregator/cli/runCommandLine.ts';

export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command of `proxbox-aggregator` in this process, with additional environment variables. */
export async function runCommand(
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<CommandResult> {
  const output = { stdout: '', stderr: '' };
  const original = process.env;
  process.env = { ...original, ...environment };
  const writers = (['stdout', 'stderr'] as const).map((name) =>
    mock.method(process[name], 'write', (text: string) => {
      output[name] += text;
      return true;
    }),
  );
  try {
    const code = await runCommandLine(args);
    return { code, ...output };
  } finally {
    for (const writer of writers) writer.mock.restore();
    process.env = original;
  }
}
