import assert from 'node:assert/strict';
import { defineMessages } from '../../../src/base/messageCatalog.ts';
import { messagePattern } from '../../support/messagePattern.ts';

const messages = defineMessages('sample', {
  healthy: 'No active alarms',
  down: '{count} {count:guest is|guests are} down on {node}.',
});

describe('defineMessages', () => {
  it('selects the singular only for a count of one', () => {
    assert.deepEqual(
      [0, 1, 2].map((count) => messages.down({ count, node: 'a' })),
      ['0 guests are down on a.', '1 guest is down on a.', '2 guests are down on a.'],
    );
  });

  it('inserts a parameter that looks like a placeholder as plain text', () => {
    assert.equal(messages.down({ count: 1, node: '{count} $&' }), '1 guest is down on {count} $&.');
  });

  it('returns the code and the parameters with the text', () => {
    assert.deepEqual(messages.healthy.message(), {
      code: 'sample.healthy',
      params: {},
      text: 'No active alarms',
    });
  });
});

describe('messagePattern', () => {
  it('compares the given parameters and accepts any value for the others', () => {
    const text = messages.down({ count: 2, node: 'a.b' });
    assert.match(text, messagePattern(messages.down, { node: 'a.b' }));
    assert.doesNotMatch(text, messagePattern(messages.down, { count: 3 }));
    assert.doesNotMatch(text, messagePattern(messages.healthy));
  });
});
