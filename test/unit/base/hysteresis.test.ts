import assert from 'node:assert/strict';
import { roundWithHysteresis } from '../../../src/base/hysteresis.ts';

describe('rounding with hysteresis', () => {
  it('keeps the previous value while the new one is less than a step away', () => {
    assert.equal(roundWithHysteresis(0.1234, null, 0.01), 0.12);
    assert.equal(roundWithHysteresis(0.1279, 0.12, 0.01), 0.12);
    assert.equal(roundWithHysteresis(0.135, 0.12, 0.01), 0.14);
  });
  it('preserves zero and null', () => {
    assert.equal(roundWithHysteresis(0, null, 0.01), 0);
    assert.equal(roundWithHysteresis(null, 0.5, 0.01), null);
  });
});
