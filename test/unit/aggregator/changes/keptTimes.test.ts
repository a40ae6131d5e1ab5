import assert from 'node:assert/strict';
import {
  applyRetention,
  listKeptTimes,
} from '../../../../src/aggregator/changes/checks/guards/backups/applyRetention.ts';
import { dayMs } from '../../../../src/base/units.ts';
import { nextOccurrence, parseCalendarEvent } from '../../../../src/pve/calendarEvent.ts';

const nowMs = Date.UTC(2027, 3, 14, 12);
const eventOf = (schedule: string) => parseCalendarEvent(schedule) ?? assert.fail();

describe('the backups that a retention keeps in the long run', () => {
  for (const [schedule, retention, zone, days] of [
    ['02:30', 'keep-last=3,keep-daily=7,keep-weekly=4,keep-monthly=6', 'Europe/Berlin', 280],
    ['sun 23:00', 'keep-daily=3,keep-monthly=2,keep-yearly=2', 'America/Los_Angeles', 900],
    ['*:0/30', 'keep-last=2,keep-hourly=5,keep-daily=2', 'Asia/Kolkata', 4],
  ] as const)
    it(`are those that remain after many runs on ${schedule} with ${retention}`, () => {
      const event = eventOf(schedule);
      let backups: { ctime: number }[] = [];
      let atMs = nextOccurrence(event, zone, nowMs - days * dayMs);
      for (; atMs !== null && atMs <= nowMs; atMs = nextOccurrence(event, zone, atMs))
        backups = applyRetention([...backups, { ctime: atMs / 1000 }], retention, zone);
      const actual = backups.map(({ ctime }) => ctime * 1000).sort((a, b) => b - a);
      const listed = listKeptTimes(retention, event, zone, nowMs);
      const toleranceMs = retention.includes('weekly') ? 7 * dayMs : 0;
      assert.equal(listed.length, actual.length);
      for (const [index, timeMs] of listed.entries())
        assert.ok(Math.abs(timeMs - (actual[index] ?? 0)) <= toleranceMs, new Date(timeMs).toISOString());
    });

  it('are not listed without a limit, and are cut off at 500', () => {
    assert.deepEqual(listKeptTimes('keep-all=1', eventOf('02:00'), 'UTC', nowMs), []);
    assert.equal(listKeptTimes('keep-last=99999', eventOf('02:00'), 'UTC', nowMs).length, 500);
  });
});
