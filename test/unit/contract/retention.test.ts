import assert from 'node:assert/strict';
import { keepsAtLeast, validateRetention } from '../../../src/contract/operate/retention.ts';

describe('a retention', () => {
  it('is rejected unless its meaning is clear', () => {
    for (const text of [
      '',
      '7',
      'keep-dayly=7',
      'keep-last=-1',
      'keep-last=1.5',
      'keep-last=0',
      'keep-last=1,',
      'keep-last=1,keep-last=2',
      'keep-all=1,keep-last=2',
      'keep-last=1\n',
    ])
      assert.notEqual(validateRetention(text), null, text);
    for (const text of ['keep-all=1', 'keep-weekly=4,keep-last=0'])
      assert.equal(validateRetention(text), null);
  });

  it('keeps more only if it has every rule of the other', () => {
    assert.ok(keepsAtLeast('keep-last=3,keep-daily=1', 'keep-last=2'));
    assert.ok(keepsAtLeast('keep-all=1', 'keep-yearly=9'));
    assert.ok(!keepsAtLeast('keep-last=999', 'keep-yearly=1'));
    assert.ok(!keepsAtLeast('keep-last=999', 'keep-last=0'));
  });
});
