// Entry point of `npm start`: installs missing components, then runs startConsole.ts.
import '../bin/nodeVersion.cjs';

const { announce, runMain } = await import('./lib/base.mjs');
const { runTypeScript } = await import('./lib/runTypeScript.mjs');
const { setUp } = await import('./lib/setUp.mjs');

const usage = `Usage: npm start -- [options]
Runs the extension with demo clusters in a browser-based VS Code on localhost.

  --json           print only {"ready":true,"url":…,"consoleUrl":…,"demoKeys":…} on stdout, and do not open a browser
                   (npm itself adds two lines; \`npm start --silent -- --json\` or \`node scripts/start.mjs --json\` do not)
  --no-open        do not open a browser
  --port=N         port to listen on (default: the previous port, or a free one)
  --data-dir=DIR   folder for settings and extensions (default: .cache/run)
  --desktop        open the desktop editor (command \`code\`) instead
  --help           print this help`;

const known = /^--(json|no-open|desktop|port=\d{1,5}|data-dir=.+)$/;

const args = process.argv.slice(2);
const unknown = args.find((arg) => arg !== '--help' && !known.test(arg));
if (args.includes('--help')) {
  process.stdout.write(`${usage}\n`);
} else if (unknown !== undefined) {
  announce(`Unknown option: ${unknown}\n\n${usage}`);
  process.exitCode = 2;
} else {
  await runMain(async () => {
    await setUp(args.includes('--desktop') ? ['dependencies'] : ['dependencies', 'editor-host']);
    runTypeScript('scripts/startConsole.ts', args);
  });
}
