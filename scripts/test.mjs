// Entry point of `npm test`: installs missing components, then runs runSuites.ts.
import '../bin/nodeVersion.cjs';

const { announce, runMain } = await import('./lib/base.mjs');
const { runTypeScript } = await import('./lib/runTypeScript.mjs');
const { setUp } = await import('./lib/setUp.mjs');
const { suiteNames } = await import('./lib/suites.mjs');
const { selectTests } = await import('./lib/testRuns.mjs');

const usage = `Usage: npm test -- [run] [suites…] [mocha options or test files]
Runs:
  quick     the quick test files, and one smoke test in the real editor (default)
  landing   everything that guards data, access, stored formats and "OK"
  all       every test of every suite but \`pve\`
Suites: ${suiteNames.join(', ')}.
A suite runs whole, unless it follows \`quick\` or \`landing\`.
\`oldest\` is the host suite in the oldest supported editor, and \`netbox\` uses a real NetBox. Both are installed when
they are first needed, which takes minutes.
\`pve\` is the acceptance suite for a disposable Proxmox VE cluster and runs only when it is named; see docs/testing.md.
\`pve-simulated\` runs the same tests against the simulator.
Ends with one line: N passed, N failed, N skipped.

  npm test -- unit --grep quorum
  npm test -- unit test/unit/ha/quorum.test.ts
  npm test -- landing released`;

const args = process.argv.slice(2);
const { suites, components, mochaArgs } = selectTests(args);

if (mochaArgs.includes('--help')) {
  process.stdout.write(`${usage}\n`);
} else if (mochaArgs[0] !== undefined && (suites.length === 0 || !/^-|\.ts$/.test(mochaArgs[0]))) {
  announce(`Unknown suite: ${mochaArgs[0]}\n\n${usage}`);
  process.exitCode = 2;
} else {
  await runMain(async () => {
    await setUp(['dependencies', ...components], { skipSlow: true });
    runTypeScript('scripts/runSuites.ts', args);
  });
}
