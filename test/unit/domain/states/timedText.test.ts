import assert from 'node:assert/strict';
import { defaultTimedText, formatTimedText, timedText } from '../../../../src/contract/timedText.ts';

describe('timed text', () => {
  it('splits a text around the elapsed time', () => {
    assert.deepEqual(
      timedText((age) => `a ${age}, b`),
      { before: 'a ', after: ', b' },
    );
  });

  it('appends the elapsed time to a text that has no place for it', () => {
    const text = timedText(() => 'a');
    assert.deepEqual(text, defaultTimedText('a'));
    assert.match(formatTimedText(text, '20s'), /a.*20s/);
  });
});
