import assert from 'node:assert/strict';
import {
  observeMembership,
  recentlyLostVmids,
} from '../../../../src/aggregator/collect/backups/jobMembership.ts';

const minuteMs = 60_000;

describe('a guest that loses its last backup job', () => {
  const membership = { covered: [100], lost: [{ vmid: 101, sinceMs: 0 }] };

  it('keeps its state while the jobs are unknown', () => {
    assert.deepEqual(
      observeMembership(membership, new Map([100, 101].map((vmid) => [vmid, null])), 5),
      membership,
    );
  });

  it('is no longer reported after its deletion, or after a week', () => {
    assert.deepEqual(observeMembership(membership, new Map(), 5).lost, []);
    assert.deepEqual(recentlyLostVmids(membership, 7 * 24 * 60 * minuteMs), []);
  });
});
