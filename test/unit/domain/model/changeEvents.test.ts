import assert from 'node:assert/strict';
import { ChangeEvents } from '../../../../src/domain/model/changeEvents.ts';
import { newChange } from '../../../../src/domain/model/modelChange.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

/** Publishes a change, and returns the batches of the following second with the preparation turns before each. */
async function batchesWith(prepare: (turn: number, publish: (id: string) => void) => boolean) {
  const clock = new FakeClock();
  const batches: { turns: number; ids: string[] }[] = [];
  let turns = 0;
  const publish = (id: string): void => events.publish({ ...newChange(), changed: new Set([id]) });
  const events: ChangeEvents = new ChangeEvents(clock, () => prepare(++turns, publish));
  events.batched(({ changed }) => batches.push({ turns, ids: [...changed] }));
  publish('first');
  await clock.advance(1_000);
  return batches;
}

describe('a batch of model changes', () => {
  it('waits until it is prepared, and includes the changes that arrive meanwhile', async () => {
    const batches = await batchesWith((turn, publish) => {
      if (turn === 2) publish('second');
      return turn === 3;
    });
    assert.deepEqual(batches, [{ turns: 3, ids: ['first', 'second'] }]);
  });

  it('is emitted even if its preparation never ends', async () => {
    assert.deepEqual(
      (await batchesWith(() => false)).map(({ ids }) => ids),
      [['first']],
    );
  });
});
