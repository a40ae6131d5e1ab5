import assert from 'node:assert/strict';
import { withCurrentWindow } from '../../../../../src/aggregator/alarms/silences/silenceWindow.ts';
import { formatSchedule, parseSchedule } from '../../../../../src/ui/silences/scheduleText.ts';

const utc = (time: string): number => Date.parse(`2026-${time}Z`);

function windowOf(text: string, now: string, untilMs: number | null = null): unknown {
  const schedule = parseSchedule(text) ?? assert.fail(text);
  assert.deepEqual(parseSchedule(formatSchedule(schedule)), schedule);
  const criteria = { id: 's', node: null, vmid: null, storage: null, kind: null, by: 'mira', comment: null };
  const silence = withCurrentWindow(
    { ...criteria, atMs: 0, startsAtMs: 0, expiresAtMs: untilMs, repeat: { ...schedule, untilMs } },
    utc(now),
  );
  return silence && [silence.startsAtMs, silence.expiresAtMs];
}

describe('the window of a repeating silence', () => {
  for (const [title, text, now, start, end] of [
    ['continues past midnight', 'Mon-Fri 22:00-6:00 UTC', '01-03T05:59', '01-02T22:00', '01-03T06:00'],
    ['skips other days', 'Mon-Fri 22:00-06:00 UTC', '01-03T06:00', '01-05T22:00', '01-06T06:00'],
    ['uses the local day', 'mon 01:00-02:00 Pacific/Auckland', '01-04T00:00', '01-04T12:00', '01-04T13:00'],
    ['joins whole days', 'Sat-Mon 00:00-24:00 UTC', '01-04T00:00', '01-03T00:00', '01-06T00:00'],
    ['is shorter in spring', '22:00-06:00 Europe/Vienna', '03-28T12:00', '03-28T21:00', '03-29T04:00'],
    ['is longer in fall', '22:00-06:00 Europe/Vienna', '10-24T12:00', '10-24T20:00', '10-25T05:00'],
    ['starts after a skipped time', '02:30-04:00 Europe/Vienna', '03-28T12:00', '03-29T01:00', '03-29T02:00'],
    ['can be skipped', 'Sun 02:10-02:40 Europe/Vienna', '03-22T12:00', '04-05T00:10', '04-05T00:40'],
    ['spans a repeated hour', '01:10-01:40 America/New_York', '10-31T12:00', '11-01T05:10', '11-01T06:40'],
  ] as const)
    it(title, () => assert.deepEqual(windowOf(text, now), [utc(start), utc(end)]));

  it('ends with the series', () => {
    const untilMs = utc('01-02T01:00');
    assert.deepEqual(windowOf('22:00-06:00 UTC', '01-01T12:00', untilMs), [utc('01-01T22:00'), untilMs]);
    assert.equal(windowOf('02:00-06:00 UTC', '01-01T12:00', untilMs), null);
  });

  it('cannot be entered with an unknown day, time or zone', () => {
    for (const text of ['', 'Mon', 'Mo 1:00-2:00', '25:00-2:00', '1:00-2:00 Mars/Base'])
      assert.equal(parseSchedule(text), null, text);
  });
});
