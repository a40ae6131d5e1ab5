import assert from 'node:assert/strict';
import {
  changeResult,
  deriveOutcome,
  type ObservedState,
  type ReportedResult,
} from '../../../../src/aggregator/changes/execution/changeResult.ts';

describe('the outcome of a change', () => {
  const reportedResults: readonly ReportedResult[] = ['success', 'warnings', 'error', 'noReply'];
  const table: Readonly<Record<ObservedState, readonly string[]>> = {
    all: ['done', 'done_with_warnings', 'done_with_warnings', 'done'],
    pending: ['waits_for_restart', 'waits_for_restart', 'partly_done', 'waits_for_restart'],
    partial: ['partly_done', 'partly_done', 'partly_done', 'partly_done'],
    none: ['unknown', 'unknown', 'refused', 'refused'],
    unknown: ['unknown', 'unknown', 'unknown', 'unknown'],
  };
  for (const [observed, outcomes] of Object.entries(table))
    it(`is derived from the observed state "${observed}"`, () =>
      assert.deepEqual(
        reportedResults.map((item) => deriveOutcome(observed as ObservedState, item)),
        outcomes,
      ));

  it('has a successful status only when the guest shows the change', () => {
    for (const observed of Object.keys(table) as ObservedState[])
      for (const item of reportedResults)
        assert.equal(
          changeResult(observed, item, '').status === 'succeeded',
          observed === 'all' || (observed === 'pending' && item !== 'error'),
          `${observed}, ${item}`,
        );
  });
});
