import assert from 'node:assert/strict';
import {
  fromLocalTime,
  nextOccurrence,
  parseCalendarEvent,
  previousOccurrence,
} from '../../../src/pve/calendarEvent.ts';

/** A Wednesday. */
const now = '2026-06-10T12:07';

function find(search: typeof nextOccurrence, schedule: string, timeZone = 'UTC', from = now): string | null {
  const event = parseCalendarEvent(schedule);
  assert.ok(event, schedule);
  const atMs = search(event, timeZone, Date.parse(`${from}Z`));
  return atMs === null ? null : new Date(atMs).toISOString().slice(0, 16);
}

describe('calendar events', () => {
  for (const [schedule, previous, next] of [
    ['*/15', '2026-06-10T12:00', '2026-06-10T12:15'],
    ['7', now, '2026-06-10T13:07'],
    ['21:00', '2026-06-09T21:00', '2026-06-10T21:00'],
    ['2,22:30', '2026-06-10T02:30', '2026-06-10T22:30'],
    ['*/2:00', '2026-06-10T12:00', '2026-06-10T14:00'],
    ['1/5:10:30', '2026-06-10T11:10', '2026-06-10T16:10'],
    ['mon..fri 7..11/2,22:0/20', '2026-06-10T11:40', '2026-06-10T22:00'],
    ['Sat..Mon', '2026-06-08T00:00', '2026-06-13T00:00'],
    ['tuesday,thu 1:05', '2026-06-09T01:05', '2026-06-11T01:05'],
    ['sat *-1..7 15:00', '2026-06-06T15:00', '2026-07-04T15:00'],
    ['*-*-31 3:00', '2026-05-31T03:00', '2026-07-31T03:00'],
    ['02-29', '2024-02-29T00:00', '2028-02-29T00:00'],
    ['2025-10-21 01:00', '2025-10-21T01:00', null],
    ['hourly', '2026-06-10T12:00', '2026-06-10T13:00'],
    ['weekly', '2026-06-08T00:00', '2026-06-15T00:00'],
    ['monthly', '2026-06-01T00:00', '2026-07-01T00:00'],
    ['quarterly', '2026-04-01T00:00', '2026-07-01T00:00'],
    ['yearly', '2026-01-01T00:00', '2027-01-01T00:00'],
  ] as const)
    it(`trigger as scheduled by "${schedule}"`, () => {
      assert.deepEqual(
        [find(previousOccurrence, schedule), find(nextOccurrence, schedule)],
        [previous, next],
      );
    });

  it("apply in the node's time zone unless they end in UTC", () => {
    assert.equal(find(nextOccurrence, 'thu 02:00', 'Asia/Kolkata'), '2026-06-10T20:30');
    assert.equal(find(nextOccurrence, 'daily', 'America/Los_Angeles'), '2026-06-11T07:00');
    assert.equal(find(nextOccurrence, 'daily UTC', 'America/Los_Angeles'), '2026-06-11T00:00');
  });

  it('keep their local time when daylight saving time starts and ends', () => {
    assert.equal(find(nextOccurrence, '21:00', 'Europe/Vienna', '2026-03-28T20:00'), '2026-03-29T19:00');
    assert.equal(find(nextOccurrence, '21:00', 'Europe/Vienna', '2026-10-24T19:00'), '2026-10-25T20:00');
    assert.equal(find(previousOccurrence, '*/15', 'Europe/Vienna', '2026-10-25T00:40'), '2026-10-25T00:30');
  });

  it('omit a run at a time that daylight saving time skips', () => {
    assert.equal(find(nextOccurrence, '02:30', 'Europe/Vienna', '2026-03-28T01:30'), '2026-03-30T00:30');
    assert.equal(find(nextOccurrence, '02:00', 'America/New_York', '2026-03-07T07:00'), '2026-03-09T06:00');
    assert.equal(find(previousOccurrence, '02:30', 'Europe/Vienna', '2026-03-29T12:00'), '2026-03-28T01:30');
  });

  it('are rejected if Proxmox would reject them', () => {
    for (const text of [
      '',
      'UTC',
      'someday',
      '24:00',
      '2:60',
      '17..8:00',
      'mon..',
      '*-13-01',
      '0 2 * * *',
      '1:2:3:4',
    ])
      assert.equal(parseCalendarEvent(text), null, text);
  });
});

describe('a local time', () => {
  for (const [timeZone, local, utc] of [
    ['Europe/Vienna', '2026-10-25T01:30', '2026-10-24T23:30'],
    ['Europe/Vienna', '2026-10-25T02:30', '2026-10-25T01:30'],
    ['Europe/Vienna', '2026-03-29T01:30', '2026-03-29T00:30'],
    ['Europe/Vienna', '2026-03-29T03:30', '2026-03-29T01:30'],
    ['America/New_York', '2026-06-10T22:00', '2026-06-11T02:00'],
  ] as const)
    it(`is ${utc} in UTC for ${local} in ${timeZone}`, () => {
      assert.equal(fromLocalTime(timeZone, Date.parse(`${local}Z`)), Date.parse(`${utc}Z`));
    });
});
