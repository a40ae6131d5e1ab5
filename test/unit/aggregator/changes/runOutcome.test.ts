import assert from 'node:assert/strict';
import { runCompletion } from '../../../../src/aggregator/changes/execution/runs/runView.ts';

describe('the audit log result of a run', () => {
  const done = { status: 'succeeded', outcome: 'done' } as const;
  const waits = { status: 'succeeded', outcome: 'waits_for_restart' } as const;
  const warned = { status: 'succeeded', outcome: 'done_with_warnings' } as const;
  const rejected = { status: 'failed', outcome: 'refused' } as const;
  const partly = { status: 'failed', outcome: 'partly_done' } as const;
  const unknown = { status: 'outcome_unknown', outcome: 'unknown' } as const;
  const filed = { status: 'delete-pending-approval', outcome: null } as const;
  const cancelled = { status: 'cancelled', outcome: null } as const;

  for (const [items, result, outcome] of [
    [[done, done], 'succeeded', 'done'],
    [[done, waits], 'succeeded', 'waits_for_restart'],
    [[waits, warned], 'succeeded', 'done_with_warnings'],
    [[done, rejected], 'failed', 'partly_done'],
    [[done, cancelled], 'failed', 'partly_done'],
    [[partly], 'failed', 'partly_done'],
    [[rejected], 'failed', 'refused'],
    [[done, unknown], 'outcome_unknown', 'unknown'],
    [[filed], 'succeeded', null],
    [[cancelled], 'failed', null],
    [[], 'succeeded', null],
  ] as const)
    it(`${items.map((item) => item.outcome ?? item.status).join(' and ') || 'nothing'}: ${outcome ?? result}`, () => {
      const end = runCompletion(items);
      assert.deepEqual([end.result, (end.outcome as { outcome: unknown }).outcome], [result, outcome]);
    });
});
