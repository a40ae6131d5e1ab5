// How each test suite is started.

/** The processes of a suite, and what they need. */
export interface Suite {
  /** The folder of its test files, or its only file. Absent if its program finds the tests. */
  readonly files?: string;
  /** A program that runs mocha elsewhere, with its arguments. Without one, mocha runs the files. */
  readonly program?: readonly [file: string, ...args: string[]];
  /** The number of mocha processes over which the files are split. */
  readonly processes?: number;
  /** Mocha's default timeout for each test. */
  readonly timeoutMs?: number;
  /** The average number of cores that each process keeps busy, including its children. */
  readonly cores: number;
  /** How long a process may finish no test and no hook, if that is longer than `defaultStallMs`. */
  readonly stallMs?: number;
  /** Prints each test as it passes. Used for long suites. */
  readonly isVerbose?: boolean;
  /** Puts the suite's temporary files in memory if possible, because it would wait for the disk at every commit. */
  readonly writesDatabases?: boolean;
  /** Time to clean up after an interruption, before the suite is killed. */
  readonly stopGraceMs?: number;
}

const minuteMs = 60_000;

/** Longer than the usual timeouts of single tests, whose failures say more than a stalled process does. */
export const defaultStallMs = 12 * minuteMs;

/** The suites in the order in which they start. Long processes come first, so that none is left running alone. */
export const suites: Readonly<Record<string, Suite>> = {
  pve: {
    program: ['test/pve/run.ts', 'cluster'],
    cores: 0.5,
    stallMs: 35 * minuteMs,
    isVerbose: true,
    stopGraceMs: 10 * minuteMs,
  },
  // NetBox's migrations can precede its first test.
  netbox: { program: ['test/netbox/run.ts'], cores: 1, stallMs: 45 * minuteMs, isVerbose: true },
  e2e: { files: 'test/e2e', processes: 2, timeoutMs: 300_000, cores: 0.75, isVerbose: true },
  host: { files: 'test/host', program: ['test/host/run.ts'], cores: 0.75, isVerbose: true },
  oldest: { files: 'test/host', program: ['test/host/run.ts', '--oldest'], cores: 0.75, isVerbose: true },
  smoke: { files: 'test/e2e/start.test.ts', cores: 0.5, isVerbose: true },
  service: { files: 'test/service', processes: 4, cores: 0.5, writesDatabases: true, isVerbose: true },
  released: { files: 'test/released', timeoutMs: 240_000, cores: 0.75, writesDatabases: true },
  unit: { files: 'test/unit', processes: 2, cores: 1 },
  webview: { files: 'test/webview', processes: 2, cores: 1 },
  browser: { files: 'test/browser', timeoutMs: 180_000, cores: 1 },
  'pve-simulated': { program: ['test/pve/run.ts', 'simulator'], cores: 1 },
  store: { files: 'test/store', processes: 2, cores: 0.75, writesDatabases: true },
  simulator: { files: 'test/simulator', cores: 1 },
  contract: { files: 'test/contract', cores: 1 },
};
