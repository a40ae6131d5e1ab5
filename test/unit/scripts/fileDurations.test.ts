import assert from 'node:assert/strict';
import { findSlowedFiles, isQuickFile, splitByDuration } from '../../../scripts/lib/testDurations.ts';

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

describe('the quick files', () => {
  const file = (name: string): string => `test/unit/${name}.test.ts`;
  const recorded = { [file('fast')]: 1_000, [file('other')]: 1_000, [file('long')]: 60_000 };

  it('are those with a short recorded duration, and new ones that are not named slow', () => {
    const quick = ['fast', 'long', 'new', 'new.slow'].filter((name) => isQuickFile(file(name), recorded));
    assert.deepEqual(quick, ['fast', 'new']);
  });

  it('are reported when they have become slow', () => {
    const measured = { ...recorded, [file('fast')]: 20_000, [file('new')]: 30_000 };
    assert.deepEqual(
      findSlowedFiles(measured, recorded).map((slowed) => slowed.file),
      [file('fast'), file('new')],
    );
  });

  it('are not reported when the whole machine is slow', () => {
    assert.deepEqual(findSlowedFiles({ [file('fast')]: 20_000, [file('other')]: 18_000 }, recorded), []);
  });
});
