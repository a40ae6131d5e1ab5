import { runCommandLine } from './runCommandLine.ts';

/** Entry point of `proxbox-aggregator`: starts the server, or runs one of its commands. */

// Writes fail once the parent has exited, which must not disrupt the shutdown.
process.stdout.on('error', () => undefined);
process.stderr.on('error', () => undefined);

void runCommandLine(process.argv.slice(2)).then(async (code) => {
  if (code === null) return;
  // Exiting at once would truncate the output that a pipe has not accepted yet.
  for (const stream of [process.stdout, process.stderr])
    await new Promise((resolve) => stream.write('', resolve));
  process.exit(code);
});
