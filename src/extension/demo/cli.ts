// Entry point of the demo host. The first window that needs the demo starts this process, which outlives that window.
//
// Usage: demo ADDRESS
import path from 'node:path';
import { systemClock } from '../../base/clock.ts';
import { DemoHost } from './demoHost.ts';
import { startDemoServices } from './demoServices.ts';

async function main(): Promise<void> {
  const [, program, address] = process.argv;
  if (program === undefined || address === undefined) throw new Error('Missing argument: ADDRESS');
  const host = await DemoHost.open(address, systemClock, (logger) =>
    startDemoServices({ programFolder: path.dirname(program), logger }),
  );
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => host?.end());
  process.stdout.write(`${JSON.stringify({ ready: true })}\n`);
  await host?.ended;
}

// Ignore write errors, because the window that started this process may have closed.
for (const output of [process.stdout, process.stderr]) output.on('error', () => undefined);

main().catch((error: unknown) => {
  process.stderr.write(
    `Failed to start the demo: ${error instanceof Error ? error.message : String(error)}\n`,
  );
  process.exitCode = 1;
});
