import assert from 'node:assert/strict';
import { parseMoment } from '../../../src/domain/text/nodeJournalText.ts';

describe('the moment of a system log', () => {
  const nowMs = new Date(2026, 2, 10, 12, 0).getTime();

  it('can be an age, a time of day, or a date', () => {
    assert.deepEqual(
      ['2h', ' 9:05 ', '14:05:30', '2026-03-01', '2026-03-01 14:05', '2026-03-01T14:05:30+01:00'].map(
        (text) => parseMoment(text, nowMs),
      ),
      [
        nowMs - 7_200_000,
        new Date(2026, 2, 10, 9, 5).getTime(),
        new Date(2026, 2, 9, 14, 5, 30).getTime(),
        new Date(2026, 2, 1).getTime(),
        new Date(2026, 2, 1, 14, 5).getTime(),
        Date.UTC(2026, 2, 1, 13, 5, 30),
      ],
    );
  });

  it('is rejected if it does not exist, or Proxmox cannot select it', () => {
    for (const text of [
      '',
      'noon',
      '25:00',
      '2026-02-30',
      '2026-03-01 14:65',
      '1969-01-01',
      '999999d',
      '-2h',
      '5',
    ])
      assert.equal(parseMoment(text, nowMs), null, text);
  });
});
