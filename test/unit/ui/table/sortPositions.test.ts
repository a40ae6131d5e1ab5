import assert from 'node:assert/strict';
import { type SortKey, sortPositions } from '../../../../src/ui/table/sortPositions.ts';
import { createSeededRandom } from '../../../support/randomGuests.ts';

function sortInSteps(keys: readonly SortKey[], isDescending: boolean) {
  const steps = sortPositions(keys, isDescending);
  for (let stepCount = 1; ; stepCount += 1) {
    const step = steps.next();
    if (step.done) return { positions: [...step.value], stepCount };
  }
}

function sortByComparison(keys: readonly SortKey[], isDescending: boolean): number[] {
  return [...keys.keys()].sort((first, second) => {
    const a = keys[first] ?? null;
    const b = keys[second] ?? null;
    if (a === b) return 0;
    if (a === null || b === null) return a === null ? 1 : -1;
    return a < b === isDescending ? 1 : -1;
  });
}

describe('sortPositions', () => {
  const random = createSeededRandom(7);
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)] as T;
  const generators: Record<string, () => SortKey> = {
    numbers: () => pick([null, 0, -0, -1.5, Number.POSITIVE_INFINITY, 2 ** 53, random(), -random()]),
    strings: () =>
      random() < 0.1
        ? null
        : Array.from({ length: pick([0, 1, 3, 4, 9]) }, () => pick(['\0', 'a', 'a', 'b', '\uffff'])).join(''),
    'ASCII strings': () =>
      Array.from({ length: pick([0, 6, 7, 8, 15]) }, () => pick(['\0', '\x7f'])).join(''),
    'strings with a long common prefix': () => `${'x'.repeat(40)}${Math.floor(random() * 50)}`,
  };
  for (const [name, generate] of Object.entries(generators))
    it(`orders ${name} like a stable comparison sort`, () => {
      for (const length of [0, 1, 2, 16, 17, 100, 2_000])
        for (const isDescending of [false, true]) {
          const keys = Array.from({ length }, generate);
          assert.deepEqual(sortInSteps(keys, isDescending).positions, sortByComparison(keys, isDescending));
        }
    });

  it('pauses during a long sort', () => {
    const keys = Array.from({ length: 30_000 }, (_unused, index) => `guest-${(index * 7_919) % 30_000}`);
    const { positions, stepCount } = sortInSteps(keys, false);
    assert.deepEqual(positions, sortByComparison(keys, false));
    assert.ok(stepCount > 2);
  });
});
