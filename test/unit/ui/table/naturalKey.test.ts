import assert from 'node:assert/strict';
import { naturalKey } from '../../../../src/ui/table/sortedRows.ts';

describe('naturalKey', () => {
  it('orders numbers of any length by their value', () => {
    const numbers = ['0', '2', '007', '10', '99999999', '100000000', '999999999', '20260101120000'];
    const keys = numbers.map((number) => naturalKey(`vm-${number}-a`));
    assert.equal(new Set(keys).size, numbers.length);
    assert.deepEqual(keys.toSorted(), keys);
  });
});
