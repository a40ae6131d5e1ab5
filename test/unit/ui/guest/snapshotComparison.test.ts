import assert from 'node:assert/strict';
import { formatConfigForDiff } from '../../../../src/ui/guest/snapshotComparison.ts';

describe('a configuration in the snapshot diff', () => {
  it('is sorted by key and omits snapshot metadata', () => {
    const config = {
      net10: 'b',
      net2: 'a',
      snaptime: '1700000000',
      parent: 'first',
      digest: 'x',
      memory: '512',
    };
    assert.equal(formatConfigForDiff(config), 'memory: 512\nnet2: a\nnet10: b\n');
    assert.equal(
      formatConfigForDiff({ memory: '512', net2: 'a', net10: 'b', digest: 'y' }),
      formatConfigForDiff(config),
    );
  });

  it('keeps the lines of a description and replaces invisible control characters', () => {
    assert.equal(formatConfigForDiff({ description: 'one\ntwo\n' }), 'description: one\n  two\n');
    assert.equal(formatConfigForDiff({ name: 'web\u202e1' }), 'name: web\ufffd1\n');
  });
});
