// Entry point of `npm run package`: sets up the dependencies, then runs buildPackages.ts.
import '../bin/nodeVersion.cjs';

const { runMain } = await import('./lib/base.mjs');
const { runTypeScript } = await import('./lib/runTypeScript.mjs');
const { setUp } = await import('./lib/setUp.mjs');

await runMain(async () => {
  await setUp(['dependencies']);
  runTypeScript('scripts/buildPackages.ts', process.argv.slice(2));
});
