import assert from 'node:assert/strict';
import { deepCopy } from '../../../src/base/deepCopy.ts';

describe('deep copy', () => {
  it('is equal to the original and shares no objects with it', () => {
    const value = { list: [{ a: 1 }, null], text: 'x', none: undefined };
    const copy = deepCopy(value);
    assert.deepEqual(copy, value);
    assert.notEqual(copy.list, value.list);
    assert.notEqual(copy.list[0], value.list[0]);
  });
});
