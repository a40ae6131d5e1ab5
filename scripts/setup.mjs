// Sets up what is missing on this machine; see lib/setUp.mjs.
import '../bin/nodeVersion.cjs';

const { announce, runMain } = await import('./lib/base.mjs');
const { allNeeds, setUp } = await import('./lib/setUp.mjs');

const usage = `Usage: node scripts/setup.mjs [needs…]
Sets up what is missing. Needs: ${allNeeds.join(', ')}.
Without any: everything but the oldest editor host and NetBox.`;

const args = process.argv.slice(2);
const unknown = args.find((arg) => !allNeeds.includes(arg));
if (args.includes('--help')) {
  process.stdout.write(`${usage}\n`);
} else if (unknown !== undefined) {
  announce(`Unknown argument: ${unknown}\n${usage}`);
  process.exitCode = 2;
} else {
  await runMain(() => setUp(args.length > 0 ? args : undefined));
}
