import assert from 'node:assert/strict';
import { detectReplicationDelay } from '../../../../../src/aggregator/collect/replication/replicationState.ts';
import { pveApi } from '../../../../../src/pve/api/pveApi.ts';

/** A Monday. */
const nowSeconds = Date.UTC(2026, 5, 8, 6) / 1000;
const hoursAgo = (hours: number): number => nowSeconds - hours * 3_600;

describe('late replication jobs', () => {
  for (const [title, fields, expected] of [
    [
      'a daily job that synced 23 hours ago',
      { schedule: '07:00', last_sync: hoursAgo(23), next_sync: hoursAgo(-1) },
      null,
    ],
    ['a weekday job after the weekend', { schedule: 'mon..fri */15', last_sync: hoursAgo(47) }, null],
    ['a job that is a few minutes late', { last_sync: hoursAgo(0.5), next_sync: hoursAgo(0.25) }, null],
    ['a disabled job', { disable: 1, last_sync: hoursAgo(200), next_sync: hoursAgo(199) }, null],
    ['a failing job, which has its own alarm', { fail_count: 2, last_sync: 0 }, null],
    ['an unknown schedule without a due time', { schedule: 'often', last_sync: hoursAgo(200) }, 'unknown'],
    [
      'a schedule that has ended',
      { schedule: '2026-01-01', last_sync: hoursAgo(200), next_sync: 0 },
      'unknown',
    ],
    ['a date that does not exist', { schedule: '02-30', last_sync: hoursAgo(0.1), next_sync: 0 }, 'unknown'],
    [
      'an unknown schedule with a due time',
      { schedule: 'often', last_sync: hoursAgo(3), next_sync: hoursAgo(-1) },
      null,
    ],
    [
      'an overdue job with an unknown schedule',
      { schedule: 'often', last_sync: hoursAgo(3), next_sync: hoursAgo(2) },
      'stale',
    ],
    [
      'a job whose attempts were killed',
      { last_sync: hoursAgo(5), last_try: hoursAgo(0.1), next_sync: hoursAgo(-0.1) },
      'stale',
    ],
    [
      'a sync that takes as long as usual',
      { pid: 7, last_sync: hoursAgo(26), last_try: hoursAgo(2), duration: 5_000 },
      null,
    ],
    [
      'a sync that takes much longer',
      { pid: 7, last_sync: hoursAgo(3), last_try: hoursAgo(2), duration: 4 },
      'stalled',
    ],
    ['a long first sync', { pid: 7, last_sync: 0, last_try: hoursAgo(5) }, 'neverCompleted'],
    ['a first sync that runs for days', { pid: 7, last_sync: 0, last_try: hoursAgo(50) }, 'stalled'],
  ] as const)
    it(`${expected === null ? 'exclude' : `include as ${expected}`} ${title}`, () => {
      const [state] =
        pveApi.replicationStates.parse([
          { id: '101-0', guest: 101, target: 'pve2', fail_count: 0, ...fields },
        ])?.rows ?? [];
      assert.ok(state);
      assert.equal(detectReplicationDelay(state, nowSeconds * 1000)?.problem ?? null, expected);
    });
});
