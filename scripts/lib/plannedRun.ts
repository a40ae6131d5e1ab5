import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { resultsDir, rootDir } from './base.mjs';
import { CpuBudget } from './cpuBudget.ts';
import type { TestPlan } from './lastRun.mjs';
import { PhaseTimes } from './phaseTimes.ts';
import { startOwned } from './processes.ts';
import { type Counts, runSuite } from './runSuite.ts';
import { slowComponents, suiteComponents, suitesDuringSetUp } from './suites.mjs';
import { suites } from './suiteTable.ts';
import { findSlowedFiles, saveDurations } from './testDurations.ts';
import { testRuns } from './testRuns.mjs';
import { ensureVsix } from './vsix.ts';

/** The suites that require the aggregator's bundle, all bundles, or the VSIX. */
const needsAggregator = new Set(['store', 'released', 'service']);
const needsAllBundles = new Set(['browser', 'host', 'oldest']);
const needsVsix = new Set(['smoke', 'e2e']);
const needsBuild = new Set([...needsAggregator, ...needsAllBundles, ...needsVsix]);

const netBoxTablesTimeoutMs = 75 * 60_000;
/** Some oversubscription keeps the cores busy while tests wait. Much more would slow them enough to cause timeouts. */
const oversubscriptionFactor = 1.25;

/** Builds the bundle and the VSIX. Returns the error, which the suites that require them report. */
async function build(names: readonly string[]): Promise<string | undefined> {
  try {
    const buildsAll = names.some((name) => needsAllBundles.has(name));
    if (buildsAll || names.some((name) => needsAggregator.has(name))) {
      const bundler: { build(options: object): Promise<unknown> } = await import(
        new URL('../../esbuild.mjs', import.meta.url).href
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
async function finishSetUp(names: readonly string[], signal: AbortSignal): Promise<boolean> {
  const components = new Set(names.flatMap(slowComponentsOf));
  if (components.size === 0 || signal.aborted) return true;
  const setUp = startOwned(process.execPath, [path.join(rootDir, 'scripts', 'setup.mjs'), ...components], {
    inherit: true,
  });
  signal.addEventListener('abort', () => void setUp.stop());
  return (await setUp.exited) === 0;
}

/** NetBox's migrations take up to half an hour, so they run in the background. Its suite repeats them after a failure. */
async function createNetBoxTables(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  const program = startOwned(process.execPath, [path.join(rootDir, 'test', 'netbox', 'createTables.ts')]);
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(netBoxTablesTimeoutMs)]);
  deadline.addEventListener('abort', () => void program.stop());
  await program.exited;
}

/** Keeps the start of a failure report, the expected values that were missing and the stack frames in test files. */
function shorten(report: string): string {
  const lines = report.split('\n');
  const details = lines.slice(8).filter((line) => /^\s+(- |at .*\btest[\\/])/.test(line));
  return [...lines.slice(0, 8), ...details.slice(0, 4), ...details.slice(4).slice(-4)].join('\n');
}

function printLine(text: string): void {
  process.stdout.write(`${text}\n`);
}

interface RunOptions {
  /** Receives a suite's failed and unfinished files, or `undefined` once it has none. */
  readonly onRemaining: (suite: string, files: readonly string[] | undefined) => void;
  /** Interrupts the run, which counts as a failure. */
  readonly signal: AbortSignal;
}

/** Builds what a plan's suites need, runs them side by side, and prints the results. */
export class PlannedRun {
  readonly #plan: TestPlan;
  readonly #options: RunOptions;
  readonly #names: readonly string[];
  readonly #phases = new PhaseTimes();
  readonly #budget = new CpuBudget(availableParallelism() * oversubscriptionFactor);
  readonly #durations: Record<string, number> = {};
  readonly #failures: string[] = [];

  constructor(plan: TestPlan, options: RunOptions) {
    this.#plan = plan;
    this.#options = options;
    this.#names = Object.keys(plan.files);
  }

  /** Resolves with whether tests ran, and all of them passed. */
  async run(): Promise<boolean> {
    const { signal } = this.#options;
    this.#printSample();
    const buildError = await this.#phases.measure('build', () => build(this.#names));
    const finishedSetUp = this.#phases.measure('setup', () => finishSetUp(this.#names, signal));
    const results = await Promise.all(
      this.#names.map((name) => this.#runWhenReady(name, buildError, finishedSetUp)),
    );
    const sum = (count: keyof Counts): number => results.reduce((total, counts) => total + counts[count], 0);
    const totals = {
      passed: sum('passed'),
      failed: sum('failed') + Number(signal.aborted),
      skipped: sum('skipped'),
    };
    this.#report(totals);
    return totals.failed === 0 && totals.passed > 0;
  }

  /** Runs a suite as soon as its components and enough cores are available. */
  async #runWhenReady(
    name: string,
    buildError: string | undefined,
    finishedSetUp: Promise<boolean>,
  ): Promise<Counts> {
    const { signal, onRemaining } = this.#options;
    const { rotation, mochaOptions, files } = this.#plan;
    const isAlone = this.#names.length === 1;
    const print = (text: string): void =>
      printLine(isAlone || text.startsWith(name) ? text : text.replaceAll(/^/gm, `${name}: `));
    const fail = (reason: string): Counts => {
      print(`${name}: ${reason}`);
      return { passed: 0, failed: 1, skipped: 0 };
    };
    const suite = suites[name];
    if (suite === undefined) return fail('the suite is not defined');
    // Finish the setup first, so that suites with servers and browsers do not compete with an installation for CPU.
    const isSetUp = suitesDuringSetUp.includes(name) || (await finishedSetUp);
    if (!isSetUp && slowComponentsOf(name).length > 0) return fail('setup failed, see above');
    if (buildError && needsBuild.has(name)) return fail(`the bundle could not be built\n${buildError}`);
    if (name === 'netbox' && !isAlone)
      await this.#budget.run({ cores: 1, rank: 0 }, () =>
        this.#phases.measure('NetBox tables', () => createNetBoxTables(signal)),
      );
    // A program that finds its own tests is repeated whole, and its files have no times of their own.
    const hasFiles = suite.files !== undefined;
    const counts = await runSuite(name, suite, {
      budget: this.#budget,
      phases: this.#phases,
      files: files[name] ?? [],
      mochaOptions,
      env: { PROXBOX_TEST_ROTATION: rotation?.toString() },
      onRemaining: (left) => hasFiles && onRemaining(name, left.length > 0 ? left : undefined),
      onDurations: (measured) => hasFiles && Object.assign(this.#durations, measured),
      isVerbose: isAlone,
      print,
      onFailure: (report) => this.#failures.push(`${name}:${shorten(report)}`),
      signal,
    });
    if (counts.failed === 0 && !signal.aborted) onRemaining(name, undefined);
    return counts;
  }

  #printSample(): void {
    const { run, rotation } = this.#plan;
    if (rotation !== null)
      printLine(`To repeat this run's sample: PROXBOX_TEST_ROTATION=${rotation} npm test -- ${run}`);
  }

  #report(totals: Counts): void {
    const hasSeveralSuites = this.#names.length > 1;
    mkdirSync(resultsDir, { recursive: true });
    const summary = JSON.stringify({ suites: this.#names, ...totals });
    writeFileSync(path.join(resultsDir, 'summary.json'), `${summary}\n`);
    saveDurations(this.#durations);
    if (hasSeveralSuites) printLine(this.#phases.toTable());
    for (const warning of this.#timeWarnings()) printLine(`Warning: ${warning}`);
    // Repeated at the end, because a long run's output is often truncated.
    if (hasSeveralSuites && this.#failures.length > 0)
      printLine(`Failed tests:\n${this.#failures.join('\n')}`);
    this.#printSample();
    if (totals.failed > 0) printLine('To repeat the failed and unfinished files: npm test -- failed');
    printLine(`${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped`);
  }

  #timeWarnings(): string[] {
    const { run } = this.#plan;
    const warnings = findSlowedFiles(this.#durations).map(
      ({ file, ms }) =>
        `${file} is in the quick run, but took ${Math.round(ms / 1000)}s. Speed it up, or record its time in test/durations.json.`,
    );
    const { goalMinutes } = testRuns[run];
    // This also excludes what ran during the setup, so a slowdown might show only in the second run of a clone.
    if (goalMinutes !== null && this.#phases.elapsedMsWithout('setup') > goalMinutes * 60_000)
      warnings.push(
        `The ${run} run should take at most ${goalMinutes} minutes on two idle cores, after setup.`,
      );
    return warnings;
  }
}
