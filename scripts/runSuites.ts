// Runs the named test suites and ends with the sum over all of them. Usage: node runSuites.ts SUITES… -- [OPTIONS FOR MOCHA]
import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { announce, resultsDir, rootDir } from './lib/base.mjs';
import { startOwned } from './lib/processes.ts';
import { type Counts, runSuite } from './lib/runSuite.ts';
import { slowNeeds, suiteNeeds } from './lib/suites.mjs';
import { ensureVsix } from './lib/vsix.ts';

/** Suites that need the bundle, respectively the VSIX. */
const needsBundle = new Set(['webview', 'service', 'smoke', 'host', 'oldest', 'e2e']);
const needsVsix = new Set(['smoke', 'e2e']);

const separator = process.argv.indexOf('--', 2);
const names = process.argv.slice(2, separator);
const passedOn = process.argv.slice(separator + 1);

const interruption = new AbortController();
const totals: Counts = { passed: 0, failed: 0, skipped: 0 };
const failures: string[] = [];

/** The bundle and the VSIX; a failure is reported by the suites that need them. */
async function prepare(): Promise<string | undefined> {
  try {
    if (names.some((name) => needsBundle.has(name))) {
      const bundler: { build(options: object): Promise<{ missing: readonly string[] }> } = await import(
        new URL('../esbuild.mjs', import.meta.url).href
      );
      const { missing } = await bundler.build({ tests: true });
      for (const file of missing) {
        process.stdout.write(`bundle: ${file} does not exist yet\n`);
      }
    }
    if (names.some((name) => needsVsix.has(name))) {
      await ensureVsix();
    }
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

const slowNeedsOf = (name: string): string[] => slowNeeds.filter((need) => suiteNeeds[name]?.includes(need));

/** Installs the editors and NetBox, or waits for the process that does. Resolves with whether they are ready. */
async function finishSetUp(): Promise<boolean> {
  const needs = new Set(names.flatMap(slowNeedsOf));
  if (needs.size === 0) return true;
  const setUp = startOwned(process.execPath, [path.join(rootDir, 'scripts', 'setup.mjs'), ...needs], {
    inherit: true,
  });
  interruption.signal.addEventListener('abort', () => void setUp.stop());
  return (await setUp.exited) === 0;
}
let finishedSetUp: Promise<boolean> | undefined;

/** With fewer cores browsers and their tests wait for each other, and what is slow then looks like a fault. */
const coresForTwo = 4;

/**
 * Runs suites until none is left. Two lanes share them where the machine has the cores for it.
 * One takes the quick ones from the beginning of the list, the other the long ones from its end.
 */
async function runLanes(preparationProblem: string | undefined): Promise<void> {
  const waiting = [...names];
  const isShared = names.length > 1 && availableParallelism() >= coresForTwo;
  const runLane = async (next: () => string | undefined): Promise<void> => {
    for (let name = next(); name !== undefined && !interruption.signal.aborted; name = next()) {
      const say = (text: string): void => {
        const isNamed = !isShared || text.startsWith(name);
        process.stdout.write(`${isNamed ? text : text.replaceAll(/^/gm, `${name}: `)}\n`);
      };
      let counts: Counts = { passed: 0, failed: 1, skipped: 0 };
      // Suites with servers and browsers do not share the processor with an installation.
      if (suiteNeeds[name]?.length !== 0) finishedSetUp ??= finishSetUp();
      if ((await finishedSetUp) === false && slowNeedsOf(name).length > 0) {
        say(`${name}: set-up failed, see above`);
      } else if (preparationProblem && needsBundle.has(name)) {
        say(`${name}: the bundle could not be built\n${preparationProblem}`);
      } else {
        counts = await runSuite(name, {
          passedOn,
          listsTests: names.length === 1,
          say,
          onFailure: (report) => failures.push(`${name}:${report.split('\n').slice(0, 8).join('\n')}`),
          signal: interruption.signal,
        });
      }
      totals.passed += counts.passed;
      totals.failed += counts.failed;
      totals.skipped += counts.skipped;
    }
  };
  await Promise.all([runLane(() => waiting.shift()), ...(isShared ? [runLane(() => waiting.pop())] : [])]);
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'disconnect'] as const) {
  process.on(signal, () => {
    if (interruption.signal.aborted) return;
    announce('test: interrupted, stopping');
    totals.failed++;
    interruption.abort();
  });
}

await runLanes(await prepare());
mkdirSync(resultsDir, { recursive: true });
writeFileSync(path.join(resultsDir, 'summary.json'), `${JSON.stringify({ suites: names, ...totals })}\n`);
// Repeated at the end, because a long run's output is often truncated.
if (names.length > 1 && failures.length > 0) process.stdout.write(`Failed tests:\n${failures.join('\n')}\n`);
process.stdout.write(`${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped\n`);
process.exit(totals.failed > 0 || totals.passed === 0 ? 1 : 0);
