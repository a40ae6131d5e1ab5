// Runs a program from source: `npm run aggregator`, `npm run proxbox`, `npm run simulator`.
import '../bin/nodeVersion.cjs';

const { runMain } = await import('./lib/base.mjs');
const { runTypeScript } = await import('./lib/runTypeScript.mjs');
const { findNode } = await import('./lib/node.mjs');
const { setUp } = await import('./lib/setUp.mjs');

const [name, ...args] = process.argv.slice(2);
const file = name === 'simulator' ? 'src/simulator/cli.ts' : `src/cli/${name}.ts`;

await runMain(async () => {
  await setUp(['dependencies'], { isQuiet: true });
  if (findNode() === process.execPath) {
    // Avoid a second process, because these programs can run for months.
    process.argv.splice(2, 1);
    await import(new URL(`../${file}`, import.meta.url).href);
  } else {
    runTypeScript(file, args);
  }
});
