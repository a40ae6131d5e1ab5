// Entry point of `npm test`: installs missing components, then runs runSuites.ts.
import '../bin/nodeVersion.cjs';

const { announce, runMain } = await import('./lib/base.mjs');
const { runTypeScript } = await import('./lib/runTypeScript.mjs');
const { setUp } = await import('./lib/setUp.mjs');
const { allSuiteNames, suiteNames, suiteComponents, defaultSuiteNames } = await import('./lib/suites.mjs');

const usage = `Usage: npm test -- [suites…] [mocha options or test files]
Runs the named suites: ${suiteNames.join(', ')}.
Without a name it runs ${defaultSuiteNames.join(', ')}, and skips files named *.slow.test.ts.
\`all\` runs every suite but \`pve\`. \`smoke\` is one test of \`e2e\`, in the real editor and browser.
\`oldest\` is the host suite in the oldest supported editor, and \`netbox\` uses a real NetBox. Both are installed when
they are first needed, which takes minutes.
\`pve\` is the acceptance suite for a disposable Proxmox VE cluster and runs only when it is named; see CONTRIBUTING.md.
\`pve-simulated\` runs the same tests against the simulator.
Ends with one line: N passed, N failed, N skipped.

  npm test -- unit --grep quorum
  npm test -- unit test/unit/ha/quorum.test.ts`;

const given = process.argv.slice(2);
const args = given[0] === 'all' ? [...allSuiteNames, ...given.slice(1)] : given;
const firstOther = args.findIndex((arg) => !suiteNames.includes(arg));
const named = firstOther === -1 ? args : args.slice(0, firstOther);
const rest = firstOther === -1 ? [] : args.slice(firstOther);

if (rest.includes('--help')) {
  process.stdout.write(`${usage}\n`);
} else if (rest[0] !== undefined && (named.length === 0 || !/^-|\.ts$/.test(rest[0]))) {
  announce(`Unknown suite: ${rest[0]}\n\n${usage}`);
  process.exitCode = 2;
} else {
  await runMain(async () => {
    const names = named.length > 0 ? suiteNames.filter((name) => named.includes(name)) : defaultSuiteNames;
    await setUp([...new Set(['dependencies', ...names.flatMap((name) => suiteComponents[name] ?? [])])], {
      skipSlow: true,
    });
    runTypeScript('scripts/runSuites.ts', [
      ...(named.length > 0 ? [] : ['--quick']),
      ...names,
      '--',
      ...rest,
    ]);
  });
}
