import assert from 'node:assert/strict';
import { splitByDuration } from '../../../scripts/lib/testDurations.ts';

describe('splitting test files over processes', () => {
  const files = ['a', 'b', 'c', 'd'];
  const sizes: Readonly<Record<string, number>> = { a: 100, b: 100, c: 100, d: 900 };
  const sizeOf = (file: string): number => sizes[file] ?? 0;

  it('balances recorded durations, whatever the sizes', () => {
    assert.deepEqual(splitByDuration(files, 2, { a: 10, b: 30, c: 10, d: 10 }, sizeOf), [
      ['b'],
      ['a', 'c', 'd'],
    ]);
  });

  it('estimates a new file from its size', () => {
    assert.deepEqual(splitByDuration(files, 2, { a: 5_000, b: 5_000, c: 5_000 }, sizeOf), [
      ['d'],
      ['a', 'b', 'c'],
    ]);
    assert.deepEqual(splitByDuration(files, 2, {}, sizeOf), [['d'], ['a', 'b', 'c']]);
  });

  it('starts no more processes than there are files', () => {
    assert.deepEqual(splitByDuration(['a', 'b'], 4, {}, sizeOf), [['a'], ['b']]);
  });

  it('gives each process a file even if none took any time', () => {
    assert.deepEqual(splitByDuration(['a', 'b'], 2, { a: 0, b: 0 }, sizeOf), [['a'], ['b']]);
  });
});
