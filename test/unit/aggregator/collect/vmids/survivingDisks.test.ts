import assert from 'node:assert/strict';
import { findDiskProof } from '../../../../../src/aggregator/collect/vmids/survivingDisks.ts';
import { emptyLedger } from '../../../../../src/aggregator/collect/vmids/vmidLedger.ts';
import { VmidTimelines } from '../../../../../src/aggregator/collect/vmids/vmidTimeline.ts';

describe('the disks of a guest that came back after a reinstallation', () => {
  const reinstalledSeconds = 5_000;
  const timeline = new VmidTimelines({
    ...emptyLedger,
    guests: new Map([[100, null]]),
    events: new Map([[100, [{ type: 'reinstalled', atSeconds: reinstalledSeconds, seenSeconds: 4_000 }]]]),
  }).of(100);
  const isProof = (...times: (number | null)[]) => findDiskProof(timeline, times, 9_000) !== null;

  it('prove it only if all of them are older than that', () => {
    assert.deepEqual(
      [isProof(1_000, 2_000), isProof(1_000, 6_000), isProof(1_000, null), isProof()],
      [true, false, false, false],
    );
  });
});
