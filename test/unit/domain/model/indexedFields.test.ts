import assert from 'node:assert/strict';
import { guestSchema } from '../../../../src/contract/model/guests/guest.ts';
import { differsOnlyInLoad } from '../../../../src/domain/model/indexedFields.ts';

describe('differsOnlyInLoad', () => {
  it('compares every field of a guest except for its CPU and memory usage', () => {
    const guest = guestSchema.parse({ id: 'guest:lab/101', cluster: 'lab', vmid: 101 });
    const ignored = Object.keys(guestSchema.shape).filter((field) =>
      differsOnlyInLoad(guest, { ...guest, [field]: 'changed' }),
    );
    assert.deepEqual(ignored.sort(), ['cpuRatio', 'memoryBytes']);
  });
});
