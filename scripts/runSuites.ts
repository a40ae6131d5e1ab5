// Runs the selected tests, and prints the time of each phase and the totals. It takes the arguments of `npm test`.
import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { announce, resultsDir, rootDir } from './lib/base.mjs';
import { CpuBudget } from './lib/cpuBudget.ts';
import { PhaseTimes } from './lib/phaseTimes.ts';
import { startOwned } from './lib/processes.ts';
import { type Counts, runSuite } from './lib/runSuite.ts';
import { slowComponents, suiteComponents, suitesDuringSetUp } from './lib/suites.mjs';
import { findSlowedFiles, saveDurations } from './lib/testDurations.ts';
import { selectTests, testRuns } from './lib/testRuns.mjs';
import { ensureVsix } from './lib/vsix.ts';

/** The suites that require the aggregator's bundle, all bundles, or the VSIX. */
const needsAggregator = new Set(['store', 'released', 'service']);
const needsAllBundles = new Set(['browser', 'host', 'oldest']);
const needsVsix = new Set(['smoke', 'e2e']);
const needsBuild = new Set([...needsAggregator, ...needsAllBundles, ...needsVsix]);

const { run, suites: names, mochaArgs } = selectTests(process.argv.slice(2));

const phases = new PhaseTimes();
const durations: Record<string, number> = {};
const interruption = new AbortController();
const totals: Counts = { passed: 0, failed: 0, skipped: 0 };
const failures: string[] = [];

/** Builds the bundle and the VSIX. Returns the error, which the suites that require them report. */
async function prepare(): Promise<string | undefined> {
  try {
    const buildsAll = names.some((name) => needsAllBundles.has(name));
    if (buildsAll || names.some((name) => needsAggregator.has(name))) {
      const bundler: { build(options: object): Promise<unknown> } = await import(
        new URL('../esbuild.mjs', import.meta.url).href
      );
      if (buildsAll) await bundler.build({ tests: true });
      else for (const only of ['aggregator', 'mcpSdk']) await bundler.build({ only });
    }
    if (names.some((name) => needsVsix.has(name))) {
      await ensureVsix();
    }
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

const slowComponentsOf = (name: string): string[] =>
  slowComponents.filter((component) => suiteComponents[name]?.includes(component));

/** Installs the editors and NetBox, or waits for the process that does. Resolves with whether they are ready. */
async function finishSetUp(): Promise<boolean> {
  const components = new Set(names.flatMap(slowComponentsOf));
  if (components.size === 0) return true;
  const setUp = startOwned(process.execPath, [path.join(rootDir, 'scripts', 'setup.mjs'), ...components], {
    inherit: true,
  });
  interruption.signal.addEventListener('abort', () => void setUp.stop());
  return (await setUp.exited) === 0;
}

const netBoxTablesTimeoutMs = 75 * 60_000;

/** NetBox's migrations take up to half an hour, so they run in the background. Its suite repeats them after a failure. */
async function createNetBoxTables(): Promise<void> {
  if (interruption.signal.aborted) return;
  const program = startOwned(process.execPath, [path.join(rootDir, 'test', 'netbox', 'createTables.ts')]);
  const deadline = AbortSignal.any([interruption.signal, AbortSignal.timeout(netBoxTablesTimeoutMs)]);
  deadline.addEventListener('abort', () => void program.stop());
  await program.exited;
}

/** Keeps the start of a failure report, the expected values that were missing and the stack frames in test files. */
function shorten(report: string): string {
  const lines = report.split('\n');
  const details = lines.slice(8).filter((line) => /^\s+(- |at .*\btest[\\/])/.test(line));
  return [...lines.slice(0, 8), ...details.slice(0, 4), ...details.slice(4).slice(-4)].join('\n');
}

/** Some oversubscription keeps the cores busy while tests wait. Much more would slow them enough to cause timeouts. */
const oversubscriptionFactor = 1.25;
const budget = new CpuBudget(availableParallelism() * oversubscriptionFactor);

/** Runs a suite as soon as its components and enough cores are available. */
async function runWhenReady(name: string): Promise<void> {
  const print = (text: string): void => {
    const hasPrefix = names.length === 1 || text.startsWith(name);
    process.stdout.write(`${hasPrefix ? text : text.replaceAll(/^/gm, `${name}: `)}\n`);
  };
  // Finish the setup first, so that suites with servers and browsers do not compete with an installation for CPU.
  const isSetUp = suitesDuringSetUp.includes(name) || (await finishedSetUp);
  if (isSetUp && name === 'netbox' && names.length > 1)
    await budget.run({ cores: 1, rank: 0 }, () => phases.measure('NetBox tables', createNetBoxTables));
  let counts: Counts = { passed: 0, failed: 1, skipped: 0 };
  if (!isSetUp && slowComponentsOf(name).length > 0) {
    print(`${name}: setup failed, see above`);
  } else if (preparationProblem && needsBuild.has(name)) {
    print(`${name}: the bundle could not be built\n${preparationProblem}`);
  } else {
    counts = await runSuite(name, {
      budget,
      phases,
      run,
      onDurations: (measured) => Object.assign(durations, measured),
      mochaArgs,
      isVerbose: names.length === 1,
      print,
      onFailure: (report) => failures.push(`${name}:${shorten(report)}`),
      signal: interruption.signal,
    });
  }
  totals.passed += counts.passed;
  totals.failed += counts.failed;
  totals.skipped += counts.skipped;
}

function timeWarnings(): string[] {
  const warnings = findSlowedFiles(durations).map(
    ({ file, ms }) =>
      `${file} is in the quick run, but took ${Math.round(ms / 1000)}s. Speed it up, or record its time in test/durations.json.`,
  );
  const { goalMinutes } = testRuns[run];
  if (goalMinutes !== null && phases.elapsedMs > goalMinutes * 60_000)
    warnings.push(
      `The ${run} run should take at most ${goalMinutes} minutes on two idle cores, after setup.`,
    );
  return warnings;
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'disconnect'] as const) {
  process.on(signal, () => {
    if (interruption.signal.aborted) return;
    announce('test: interrupted, stopping');
    totals.failed++;
    interruption.abort();
  });
}

const preparationProblem = await phases.measure('build', prepare);
const finishedSetUp = interruption.signal.aborted || phases.measure('setup', finishSetUp);
await Promise.all(names.map(runWhenReady));
mkdirSync(resultsDir, { recursive: true });
writeFileSync(path.join(resultsDir, 'summary.json'), `${JSON.stringify({ suites: names, ...totals })}\n`);
saveDurations(durations);
if (names.length > 1) process.stdout.write(`${phases.toTable()}\n`);
for (const warning of timeWarnings()) process.stdout.write(`Warning: ${warning}\n`);
// Repeated at the end, because a long run's output is often truncated.
if (names.length > 1 && failures.length > 0) process.stdout.write(`Failed tests:\n${failures.join('\n')}\n`);
process.stdout.write(`${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped\n`);
process.exit(totals.failed > 0 || totals.passed === 0 ? 1 : 0);
