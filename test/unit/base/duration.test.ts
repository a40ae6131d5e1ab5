import { strict as assert } from 'node:assert';
import { formatDuration } from '../../../src/base/format.ts';

describe('formatDuration', () => {
  const cases: readonly (readonly [seconds: number, text: string])[] = [
    [-5, '0s'],
    [0, '0s'],
    [42.9, '42s'],
    [60, '1m'],
    [102, '1m 42s'],
    [3_600, '1h'],
    [3_725, '1h 2m'],
    [86_400 + 59, '1d'],
    [90_000, '1d 1h'],
  ];
  for (const [seconds, text] of cases)
    it(`formats ${seconds} seconds as "${text}"`, () => assert.equal(formatDuration(seconds * 1_000), text));
});
