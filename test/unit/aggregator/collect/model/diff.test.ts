import assert from 'node:assert/strict';
import { diffRecords } from '../../../../../src/aggregator/collect/model/diff.ts';
import { emptyRecords } from '../../../../../src/contract/model/fleet.ts';
import { buildCluster, buildGuest } from '../../../../support/fleetBuilders.ts';

describe('diffRecords', () => {
  it('returns null for equal records in different objects', () => {
    const before = { ...emptyRecords(), clusters: [buildCluster()], guests: [buildGuest(100)] };
    assert.equal(diffRecords(before, structuredClone(before)), null);
  });
  it('returns only added, changed and removed records', () => {
    const before = { ...emptyRecords(), guests: [buildGuest(100), buildGuest(101), buildGuest(102)] };
    const after = {
      ...emptyRecords(),
      guests: [buildGuest(100), buildGuest(101, { node: 'pve2' }), buildGuest(103)],
    };
    const diff = diffRecords(before, after);
    assert.deepEqual(
      diff?.upserted.guests.map((guest) => guest.vmid),
      [101, 103],
    );
    assert.deepEqual(diff?.removed, ['guest:prod/102']);
  });
});
