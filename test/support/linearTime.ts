import assert from 'node:assert/strict';

/** An assertion that detects quadratic running time. */

const factor = 32;
/**
 * The allowed factor lies between linear (32) and quadratic (1,024) growth, because larger inputs exceed the CPU
 * cache.
 */
const maxGrowthFactor = 200;
/** Shorter durations would mostly measure garbage collection. */
const minMeasurableUs = 200;
const largest = 32_000;
/** Some systems count thread time in steps of up to 4,000 µs, so runs are accumulated until they span several steps. */
const minSampleUs = 10_000;

/**
 * Asserts that an input 32 times as large takes about 32 times as long, not 1,024 times. It compares only the CPU
 * time of this thread for the two sizes, so the speed and load of the machine do not matter.
 */
export function assertLinearTime(what: string, work: (size: number) => void, smallest = 2_000): void {
  // Work that is this fast for the largest input cannot block anything.
  work(largest);
  const startedMs = performance.now();
  work(largest);
  if ((performance.now() - startedMs) * 1_000 < minMeasurableUs) return;
  let size = smallest;
  let small = cpuTimeUs(() => work(size));
  while (size < largest && small < minMeasurableUs) {
    size *= 2;
    small = cpuTimeUs(() => work(size));
  }
  if (size >= largest) return;
  let large = cpuTimeUs(() => work(size * factor));
  for (let tries = 0; tries < 3 && large > small * maxGrowthFactor; tries += 1)
    large = Math.min(
      large,
      cpuTimeUs(() => work(size * factor)),
    );
  assert.ok(
    large <= small * maxGrowthFactor,
    `${what}: ${factor} times the length of ${size} took ${Math.round(large / small)} times as long`,
  );
}

/** Returns the average CPU time of one run on this thread, in microseconds. */
function cpuTimeUs(work: () => void): number {
  const before = process.threadCpuUsage();
  for (let runs = 1; ; runs += 1) {
    work();
    const { user, system } = process.threadCpuUsage(before);
    if (user + system >= minSampleUs) return (user + system) / runs;
  }
}
