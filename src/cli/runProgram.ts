/** Runs a command line and exits with its code. `null` keeps the process running. */
export async function runProgram(run: (args: readonly string[]) => Promise<number | null>): Promise<void> {
  const streams = [process.stdout, process.stderr];
  // Writes fail once the parent has exited, which must not disrupt the shutdown.
  for (const stream of streams) stream.on('error', () => undefined);
  const code = await run(process.argv.slice(2));
  if (code === null) return;
  // Exiting at once would truncate the output that a pipe has not accepted yet.
  for (const stream of streams) await new Promise((resolve) => stream.write('', resolve));
  process.exit(code);
}
