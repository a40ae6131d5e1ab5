import assert from 'node:assert/strict';
import { findFormerSize } from '../../../../src/aggregator/collect/storage/lostMountCheck.ts';

/** Returns a history from pairs of total and used space. */
const history = (...sizes: (readonly [number, number] | null)[]) =>
  sizes.map((size, time) => ({ time, total: size?.[0] ?? null, used: size?.[1] ?? null }));
const root = [100, 10] as const;
const systemDisk = history(root, root, root, root);

describe('the history of a directory on the system disk', () => {
  it('shows the size of its lost mount, and not the average of both', () => {
    assert.equal(findFormerSize(history([2000, 500], [2000, 500], [900, 200], root), systemDisk), 2000);
  });

  it('shows no mount if the system disk was resized', () => {
    const resized = history([50, 10], [50, 10], root, root);
    assert.equal(findFormerSize(resized, resized), null);
  });

  it('shows no mount for another dataset of the system pool, which has the same free space', () => {
    assert.equal(findFormerSize(history([300, 210], [300, 210], root, root), systemDisk), null);
  });

  it('shows no mount by a single sample, or without a sample of the system disk', () => {
    const mounted = [2000, 500] as const;
    assert.equal(findFormerSize(history(null, mounted, root, root), systemDisk), null);
    assert.equal(
      findFormerSize(history(mounted, mounted, root, root), history(null, null, root, root)),
      null,
    );
  });
});
