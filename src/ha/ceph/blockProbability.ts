import type { CrushSelection } from '../../contract/model/storage/ceph.ts';
import { groupByBucket, type OsdTally, selectedOsds } from './survivingCopies.ts';

/**
 * Estimates how likely a placement group is to lose its copies. CRUSH places each group pseudo-randomly and independently
 * of the others. A set of buckets is assumed to be chosen in proportion to the product of their OSD counts, which is
 * exact for buckets of equal size.
 */

/** Probability weights, indexed by the number of surviving copies. */
type Distribution = readonly number[];

/** Returns the chance that one placement group keeps fewer than `needed` of its `size` copies. */
export function probabilityOfTooFewCopies(
  rule: readonly CrushSelection[],
  size: number,
  needed: number,
  osds: readonly OsdTally[],
): number {
  let surviving: Distribution = [1];
  for (const selection of rule) {
    const maxCopies = size - (surviving.length - 1);
    const steps = selection.steps.map(({ type, count }) => ({
      type,
      count: count > 0 ? count : size + count,
    }));
    surviving = combine(surviving, survivorDistribution(steps, maxCopies, selectedOsds(selection, osds)));
  }
  return sum(surviving.slice(0, needed)) / sum(surviving);
}

/**
 * Returns the distribution of survivors among the copies (at most `maxCopies`) that these steps place. The step counts
 * must be absolute.
 */
function survivorDistribution(
  [step, ...remainingSteps]: CrushSelection['steps'],
  maxCopies: number,
  osds: readonly OsdTally[],
): Distribution {
  if (maxCopies <= 0) return [1];
  if (step === undefined)
    return normalize([sum(osds.map(({ dead }) => dead)), sum(osds.map(({ alive }) => alive))]);
  const buckets = step.type === 'osd' ? osds.flatMap(splitIntoOsds) : groupByBucket(osds, step.type);
  const perBucket = remainingSteps.reduce((product, { count }) => product * Math.max(1, count), 1);
  const copies = Math.min(maxCopies, perBucket * Math.max(0, Math.min(step.count, buckets.length)));
  const rest = copies % perBucket;
  // Both lists are indexed by the number of full buckets chosen so far. The second also includes the bucket that gets
  // the remaining copies.
  let fullBucketsOnly: Distribution[] = [[1]];
  let withPartialBucket: Distribution[] = [];
  const fullBucketCount = (copies - rest) / perBucket;
  for (const members of buckets) {
    const weight = sum(members.map(({ alive, dead }) => alive + dead));
    const weightedDistribution = (count: number): Distribution =>
      survivorDistribution(remainingSteps, count, members).map((chance) => chance * weight);
    const fullBucket = weightedDistribution(perBucket);
    const partialBucket = weightedDistribution(rest);
    const extend = (chosen: readonly Distribution[]): Distribution[] =>
      Array.from({ length: fullBucketCount + 1 }, (_, count) =>
        add(chosen[count] ?? [], combine(chosen[count - 1] ?? [], fullBucket)),
      );
    withPartialBucket = extend(withPartialBucket).map((distribution, count) =>
      add(distribution, combine(fullBucketsOnly[count] ?? [], partialBucket)),
    );
    fullBucketsOnly = extend(fullBucketsOnly);
  }
  return normalize((rest === 0 ? fullBucketsOnly : withPartialBucket)[fullBucketCount] ?? [1]);
}

function splitIntoOsds({ group, alive, dead }: OsdTally): OsdTally[][] {
  return Array.from({ length: alive + dead }, (_, index) => [
    index < alive ? { group, alive: 1, dead: 0 } : { group, alive: 0, dead: 1 },
  ]);
}

/** Returns the distribution of the sum of two independent counts. */
function combine(a: Distribution, b: Distribution): Distribution {
  return Array.from({ length: a.length === 0 ? 0 : a.length + b.length - 1 }, (_, total) =>
    sum(a.map((weight, count) => weight * (b[total - count] ?? 0))),
  );
}

function add(a: Distribution, b: Distribution): Distribution {
  return (a.length < b.length ? b : a).map((_, count) => (a[count] ?? 0) + (b[count] ?? 0));
}

function normalize(weights: Distribution): Distribution {
  const total = sum(weights);
  return weights.map((weight) => weight / total);
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
