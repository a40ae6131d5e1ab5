import assert from 'node:assert/strict';
import {
  endWith,
  judgeOutcome,
  type Said,
  type Seen,
} from '../../../../src/aggregator/changes/judgeOutcome.ts';

describe('the outcome of a change', () => {
  const said: readonly Said[] = ['well', 'warnings', 'error', 'nothing'];
  const table: Readonly<Record<Seen, readonly string[]>> = {
    all: ['done', 'done_with_warnings', 'done_with_warnings', 'done'],
    waiting: ['waits_for_restart', 'waits_for_restart', 'waits_for_restart', 'waits_for_restart'],
    part: ['partly_done', 'partly_done', 'partly_done', 'partly_done'],
    none: ['unknown', 'unknown', 'refused', 'refused'],
    unclear: ['unknown', 'unknown', 'unknown', 'unknown'],
  };
  for (const [seen, outcomes] of Object.entries(table))
    it(`with ${seen} of it there`, () =>
      assert.deepEqual(
        said.map((one) => judgeOutcome(seen as Seen, one)),
        outcomes,
      ));

  it('is good in the published words only when the guest shows it', () => {
    for (const seen of Object.keys(table) as Seen[])
      for (const one of said)
        assert.equal(
          endWith(seen, one, '').status === 'succeeded',
          seen === 'all' || seen === 'waiting',
          `${seen}, ${one}`,
        );
  });
});
