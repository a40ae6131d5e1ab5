import assert from 'node:assert/strict';
import { type LongWatchButton, watchLong } from '../../../../src/ui/changes/longWatch.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';

describe('watching something that takes long', () => {
  let clock: FakeClock;
  let seen: string[];
  let end: () => void;
  let answer: (button: LongWatchButton | undefined) => Promise<void>;
  let result: string | null;

  beforeEach(() => {
    clock = new FakeClock();
    seen = [];
    result = null;
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    void watchLong({
      clock,
      limitMs: 120_000,
      ended,
      show: async (until) => {
        seen.push('shown');
        await until;
        seen.push('put away');
      },
      ask: (watchedMs) => {
        seen.push(`asked after ${watchedMs / 1000} s`);
        return new Promise((resolve) => {
          answer = (button) => {
            resolve(button);
            return settle();
          };
        });
      },
      openLog: async () => {
        seen.push('log');
      },
    }).then((how) => {
      result = how;
    });
  });

  it('asks nothing about what ends in time', async () => {
    await clock.advance(119_000);
    end();
    await settle();
    assert.equal(result, 'ended');
    assert.deepEqual(seen, ['shown', 'put away']);
    assert.equal(clock.pendingTimers, 0);
  });

  it('asks at the limit, shows the log as often as wanted, and waits on when told to', async () => {
    await clock.advance(120_000);
    await answer('Open Task Log');
    await answer('Keep Waiting');
    await clock.advance(120_000);
    assert.deepEqual(seen, ['shown', 'asked after 120 s', 'log', 'asked after 120 s', 'asked after 240 s']);
    assert.equal(result, null);
  });

  for (const [how, isAnswered] of [
    ['is never seen', false],
    ['is put away', true],
  ] as const)
    it(`shows the progress to the end, and notices it, when the question ${how}`, async () => {
      await clock.advance(120_000);
      if (isAnswered) await answer(undefined);
      await clock.advance(600_000);
      assert.deepEqual([result, seen], [null, ['shown', 'asked after 120 s']]);
      end();
      await settle();
      assert.deepEqual([result, seen.at(-1)], ['ended', 'put away']);
    });

  it('opens the log also when the question is answered after the end, and asks no more', async () => {
    await clock.advance(120_000);
    end();
    await settle();
    await answer('Open Task Log');
    assert.deepEqual(seen, ['shown', 'asked after 120 s', 'put away', 'log']);
    assert.equal(clock.pendingTimers, 0);
  });

  it('claims no end after it was told to stop', async () => {
    await clock.advance(120_000);
    await answer('Stop Watching');
    assert.deepEqual([result, seen.at(-1)], ['stopped', 'put away']);
    end();
    await clock.advance(600_000);
    assert.deepEqual([result, seen.length], ['stopped', 3]);
  });
});
