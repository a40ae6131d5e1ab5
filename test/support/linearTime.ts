import assert from 'node:assert/strict';

const factor = 32;
/** Between 32 times and 32 × 32 times; larger texts leave the processor's cache. */
const maxGrowthFactor = 200;
/** Below this the collection of memory would be compared, microseconds. */
const minMeasurableUs = 200;
const largest = 32_000;
/** Some systems count the time of a thread in steps of up to 4,000 µs: runs are counted together until they fill some. */
const minSampleUs = 10_000;

/**
 * Checks that work on an input 32 times as long takes about 32 times as long, and not 1,024 times. Only the two sizes are
 * compared, by the time that this thread itself was at work, so that neither the speed nor the load of the machine matters.
 */
export function assertLinearTime(what: string, work: (size: number) => void, smallest = 2_000): void {
  // What is that quick with so many characters cannot hold anybody up.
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

/** Microseconds that one run takes of this thread, on average. */
function cpuTimeUs(work: () => void): number {
  const before = process.threadCpuUsage();
  for (let runs = 1; ; runs += 1) {
    work();
    const { user, system } = process.threadCpuUsage(before);
    if (user + system >= minSampleUs) return (user + system) / runs;
  }
}
