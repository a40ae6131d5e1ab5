import type { EventEmitter } from 'node:events';
import { pathToFileURL } from 'node:url';
import Mocha from 'mocha';
import type { AcceptanceTests, Lab } from './lab.ts';

const { EVENT_TEST_PASS, EVENT_TEST_FAIL, EVENT_TEST_PENDING } = Mocha.Runner.constants;

export interface RunOptions {
  /** Receives the results of all files as the events of one mocha runner. */
  readonly results: EventEmitter;
  /** First part of every test's title. */
  readonly title: string;
  readonly grep: string | undefined;
  readonly signal: AbortSignal;
}

/** Every wait has its own deadline, so this only ends a test that hangs outside of them. */
const testTimeoutMs = 30 * 60_000;

/** Runs the tests of one file in order. */
export async function runFile(file: string, lab: Lab, options: RunOptions): Promise<void> {
  await runTests(await load(file), lab, options);
}

/** Runs files concurrently, starting each as soon as the limit on running guests allows it. */
export async function runFilesConcurrently(
  files: readonly string[],
  lab: Lab,
  options: RunOptions,
): Promise<void> {
  const { maxRunning } = lab.settings;
  const waiting = await Promise.all(files.map(load));
  const active = new Set<Promise<void>>();
  let free = maxRunning;
  const cost = (tests: AcceptanceTests): number => Math.min(tests.runningGuests, maxRunning);
  while (waiting.length > 0) {
    const next = waiting.find((tests) => cost(tests) <= free);
    if (next === undefined) {
      await Promise.race(active);
      continue;
    }
    waiting.splice(waiting.indexOf(next), 1);
    free -= cost(next);
    const running: Promise<void> = runTests(next, lab, options).then(() => {
      free += cost(next);
      active.delete(running);
    });
    active.add(running);
  }
  await Promise.all(active);
}

async function load(file: string): Promise<AcceptanceTests> {
  return ((await import(pathToFileURL(file).href)) as { default: AcceptanceTests }).default;
}

/** Mocha runs one test at a time, so each file gets an instance of its own. */
async function runTests(
  tests: AcceptanceTests,
  lab: Lab,
  { results, title, grep, signal }: RunOptions,
): Promise<void> {
  if (signal.aborted) return;
  class Forwarder extends Mocha.reporters.Base {
    constructor(runner: Mocha.Runner) {
      super(runner);
      for (const event of [EVENT_TEST_PASS, EVENT_TEST_FAIL, EVENT_TEST_PENDING] as string[])
        runner.on(event, (...args: unknown[]) => signal.aborted || results.emit(event, ...args));
    }
  }
  const mocha = new Mocha({ reporter: Forwarder, timeout: testTimeoutMs, forbidOnly: true });
  if (grep !== undefined) mocha.grep(grep);
  // Binds the global `describe` and `it` to this instance.
  mocha.suite.emit('pre-require', globalThis, '', mocha);
  describe(title, () => tests.define(lab));
  await new Promise((resolve) => mocha.run(resolve));
}
