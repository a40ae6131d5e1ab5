import { cliMessages } from './cliMessages.ts';
import { UsageError, warn } from './commandLine.ts';
import { subcommands } from './commands.ts';
import { describeError } from './describeError.ts';
import { serve } from './serveCommand.ts';

/** Runs a command and reports its errors. Returns the exit code, or `null` if the process should keep running. */
export async function runCommandLine(args: readonly string[]): Promise<number | null> {
  const subcommand = subcommands.get(args[0] ?? '');
  try {
    if (subcommand !== undefined) return await subcommand.run(args.slice(1));
    await serve(args);
    return null;
  } catch (error) {
    const { lines, isExpected } = describeError(error);
    for (const line of lines) warn(line);
    if (error instanceof UsageError) process.stderr.write(`${cliMessages.tryHelp()}\n`);
    return isExpected ? 2 : 1;
  }
}
