// The program that keeps the demo. It is started by the first window that wants one, and outlives that window.
//
// Usage: demo ADDRESS
import path from 'node:path';
import { systemClock } from '../../base/clock.ts';
import { DemoHost } from './demoHost.ts';
import { startDemoServices } from './demoServices.ts';

async function main(): Promise<void> {
  const [, program, address] = process.argv;
  if (program === undefined || address === undefined) throw new Error('No address was given.');
  const keeper = await DemoHost.open(address, systemClock, (logger) =>
    startDemoServices({ programFolder: path.dirname(program), logger }),
  );
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => keeper?.end());
  process.stdout.write(`${JSON.stringify({ ready: true })}\n`);
  await keeper?.ended;
}

// The window that started it may be gone.
for (const output of [process.stdout, process.stderr]) output.on('error', () => undefined);

main().catch((error: unknown) => {
  process.stderr.write(`demo: did not start. ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
