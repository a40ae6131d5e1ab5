import assert from 'node:assert/strict';
import { itemsByEntry } from '../../../../src/ui/plans/itemsByEntry.ts';

describe('the run of a document with downloads', () => {
  it('shows each result with its own entry', () => {
    const verdicts = [800, null, null].map((vmid, index) => ({ index, vmid, no_change: index === 1 }));
    const items = (['download_image', 'create', 'start'] as const).map((op, index) => ({ index, op }));
    assert.deepEqual(
      verdicts.map(({ index }) => itemsByEntry(verdicts, items).get(index)?.op),
      ['create', undefined, 'download_image'],
    );
  });
});
