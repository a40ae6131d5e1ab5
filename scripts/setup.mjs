// Entry point of `npm run setup`: installs the components that are missing on this machine. See lib/setUp.mjs.
import '../bin/nodeVersion.cjs';

const { announce, runMain } = await import('./lib/base.mjs');
const { allComponents, setUp } = await import('./lib/setUp.mjs');

const usage = `Usage: node scripts/setup.mjs [components…]
Installs missing components. Components: ${allComponents.join(', ')}.
By default, installs all except the oldest editor host and NetBox.`;

const args = process.argv.slice(2);
const unknown = args.find((arg) => !allComponents.includes(arg));
if (args.includes('--help')) {
  process.stdout.write(`${usage}\n`);
} else if (unknown !== undefined) {
  announce(`Unknown argument: ${unknown}\n${usage}`);
  process.exitCode = 2;
} else {
  await runMain(() => setUp(args.length > 0 ? args : undefined));
}
