// Loaded into a measured program with --import: tells once a second on standard error what it has used.
import { performance } from 'node:perf_hooks';

/** What a process has used since it started, with its longest standstill since it was last reported. */
export interface Usage {
  /** When this was, epoch milliseconds. */
  readonly atMs: number;
  readonly cpuMs: number;
  readonly memoryMiB: number;
  /** Longest time in which nothing else could run, milliseconds. */
  readonly stallMs: number;
  /** CPU time of the main thread within one such standstill: what is left of it on a machine with nothing else to do. */
  readonly stallCpuMs: number;
}

const mark = 'usage ';
const sampleIntervalMs = 5;

/** The newest usage in what a program wrote; `null` before the first. */
export function lastUsage(output: string): Usage | null {
  return usages(output).at(-1) ?? null;
}

/** Every usage in what a program wrote. */
export function usages(output: string): Usage[] {
  const lines = output.split('\n').slice(0, -1);
  return lines.flatMap((line) =>
    line.startsWith(mark) ? [JSON.parse(line.slice(mark.length)) as Usage] : [],
  );
}

function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

const moment = () => ({ atMs: performance.now(), cpuMs: threadCpuMs() });
let before = moment();
let stallMs = 0;
let stallCpuMs = 0;

/** Forgets standstills until now, such as those of loading the program, and tells when that was, epoch milliseconds. */
export function beginUsage(): number {
  before = moment();
  stallMs = 0;
  stallCpuMs = 0;
  return Date.now();
}

const { BENCH_USAGE: watched } = process.env;
// Looking for standstills costs a hundredth of a core, which would count as the program's own.
if (watched === 'standstills')
  setInterval(() => {
    const now = moment();
    stallMs = Math.max(stallMs, now.atMs - before.atMs - sampleIntervalMs);
    stallCpuMs = Math.max(stallCpuMs, now.cpuMs - before.cpuMs);
    before = now;
  }, sampleIntervalMs).unref();
if (watched !== undefined)
  setInterval(() => {
    const { user, system } = process.cpuUsage();
    const usage: Usage = {
      atMs: Date.now(),
      cpuMs: (user + system) / 1000,
      memoryMiB: process.memoryUsage.rss() / 1_048_576,
      stallMs,
      stallCpuMs,
    };
    process.stderr.write(`${mark}${JSON.stringify(usage)}\n`);
    stallMs = 0;
    stallCpuMs = 0;
  }, 1_000).unref();
