import assert from 'node:assert/strict';
import {
  endWith,
  deriveOutcome,
  type ReportedResult,
  type Seen,
} from '../../../../src/aggregator/changes/judgeOutcome.ts';

describe('the outcome of a change', () => {
  const reportedResults: readonly ReportedResult[] = ['well', 'warnings', 'error', 'nothing'];
  const table: Readonly<Record<Seen, readonly string[]>> = {
    all: ['done', 'done_with_warnings', 'done_with_warnings', 'done'],
    waiting: ['waits_for_restart', 'waits_for_restart', 'waits_for_restart', 'waits_for_restart'],
    part: ['partly_done', 'partly_done', 'partly_done', 'partly_done'],
    none: ['unknown', 'unknown', 'refused', 'refused'],
    unclear: ['unknown', 'unknown', 'unknown', 'unknown'],
  };
  for (const [seen, outcomes] of Object.entries(table))
    it(`is derived from the observed state "${seen}"`, () =>
      assert.deepEqual(
        reportedResults.map((one) => deriveOutcome(seen as Seen, one)),
        outcomes,
      ));

  it('has a successful status only when the guest shows the change', () => {
    for (const seen of Object.keys(table) as Seen[])
      for (const one of reportedResults)
        assert.equal(
          endWith(seen, one, '').status === 'succeeded',
          seen === 'all' || seen === 'waiting',
          `${seen}, ${one}`,
        );
  });
});
