import { cliMessages } from './cli/cliMessages.ts';
import { UsageError, warn } from './cli/commandLine.ts';
import { subcommands } from './cli/commands.ts';
import { describeError } from './cli/describeError.ts';
import { serve } from './cli/serveCommand.ts';

/** Entry point of `proxbox-aggregator`: starts the server, or runs one of its commands. */

async function main(args: readonly string[]): Promise<void> {
  const subcommand = subcommands.get(args[0] ?? '');
  try {
    if (subcommand === undefined) await serve(args);
    else await exit(await subcommand.run(args.slice(1)));
  } catch (error) {
    const { lines, isExpected } = describeError(error);
    for (const line of lines) warn(line);
    if (error instanceof UsageError) process.stderr.write(`${cliMessages.tryHelp()}\n`);
    await exit(subcommand?.errorExitCode ?? (isExpected ? 2 : 1));
  }
}

/** Waits for the output first, because exiting would truncate what a pipe has not accepted yet. */
async function exit(code: number): Promise<never> {
  for (const stream of [process.stdout, process.stderr])
    await new Promise((resolve) => stream.write('', resolve));
  process.exit(code);
}

// Writes fail once the parent has exited, which must not disrupt the shutdown.
process.stdout.on('error', () => undefined);
process.stderr.on('error', () => undefined);

void main(process.argv.slice(2));
