// Loaded into a measured program with --import. Reports the program's resource usage on stderr once per second.
import { performance } from 'node:perf_hooks';

/** The resource usage of a process since it started, and its longest event loop stall since the last report. */
export interface Usage {
  /** The time of the report, in epoch milliseconds. */
  readonly atMs: number;
  readonly cpuMs: number;
  readonly memoryMiB: number;
  /** The JavaScript heap with its buffers, if the program has one. */
  readonly heapMiB?: number;
  /** What the process has written to disks, in whole pages. */
  readonly writtenBytes?: number;
  /** The longest event loop stall. */
  readonly stallMs: number;
  /** The main thread's CPU time within one stall, which is how long the stall would last on an idle machine. */
  readonly stallCpuMs: number;
}

const linePrefix = 'usage ';
const sampleIntervalMs = 5;

/** Returns the latest usage report in a program's output; `null` if there is none. */
export function lastUsage(output: string): Usage | null {
  return usages(output).at(-1) ?? null;
}

/** Returns all usage reports in a program's output. */
export function usages(output: string): Usage[] {
  const lines = output.split('\n').slice(0, -1);
  return lines.flatMap((line) =>
    line.startsWith(linePrefix) ? [JSON.parse(line.slice(linePrefix.length)) as Usage] : [],
  );
}

function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

const takeSample = () => ({ atMs: performance.now(), cpuMs: threadCpuMs() });
let before = takeSample();
let stallMs = 0;
let stallCpuMs = 0;

/** Discards the stalls so far, such as those during startup, and returns the current time in epoch milliseconds. */
export function resetStallTracking(): number {
  before = takeSample();
  stallMs = 0;
  stallCpuMs = 0;
  return Date.now();
}

const { BENCH_USAGE: usageMode } = process.env;
// Detecting stalls takes 1% of a core, which would count toward the program's usage.
if (usageMode === 'standstills')
  setInterval(() => {
    const now = takeSample();
    stallMs = Math.max(stallMs, now.atMs - before.atMs - sampleIntervalMs);
    stallCpuMs = Math.max(stallCpuMs, now.cpuMs - before.cpuMs);
    before = now;
  }, sampleIntervalMs).unref();
if (usageMode !== undefined) {
  report();
  setInterval(report, Number(process.env.BENCH_USAGE_INTERVAL_MS ?? 1_000)).unref();
}

function report(): void {
  const { user, system } = process.cpuUsage();
  const { rss, heapUsed, external } = process.memoryUsage();
  const usage: Usage = {
    atMs: Date.now(),
    cpuMs: (user + system) / 1000,
    memoryMiB: rss / 1_048_576,
    heapMiB: (heapUsed + external) / 1_048_576,
    writtenBytes: process.resourceUsage().fsWrite * 512,
    stallMs,
    stallCpuMs,
  };
  process.stderr.write(`${linePrefix}${JSON.stringify(usage)}\n`);
  stallMs = 0;
  stallCpuMs = 0;
}
