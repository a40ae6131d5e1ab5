import assert from 'node:assert/strict';
import {
  isPastRemovalDate,
  parseRemovalDate,
  removalDateIn,
  withRemovalDate,
} from '../../../src/domain/snapshots/removalDate.ts';

describe('the removal date of a snapshot', () => {
  it('is read back from the description, and replaces an earlier one', () => {
    const date = removalDateIn(7, Date.parse('2026-12-30T22:00:00Z'));
    const description = withRemovalDate(withRemovalDate('Before the patch', '2026-01-01'), date);
    assert.equal(parseRemovalDate(`${description}\n`), '2027-01-06');
    assert.equal(description.split('\n')[0], 'Before the patch');
  });

  it('is not taken from a sentence or an impossible date', () => {
    for (const text of [
      null,
      'Do not remove after 2020-01-01',
      'Remove after 2026-02-31',
      'Remove after 2026-13-01',
    ])
      assert.equal(parseRemovalDate(text), null);
  });

  it('has passed only once its day has ended', () => {
    const isPast = (time: string) => isPastRemovalDate({ removeAfter: '2027-01-06' }, Date.parse(time));
    assert.deepEqual([isPast('2027-01-06T23:59:59Z'), isPast('2027-01-07T00:00:00Z')], [false, true]);
    assert.equal(isPastRemovalDate({}, Number.MAX_SAFE_INTEGER), false);
  });
});
