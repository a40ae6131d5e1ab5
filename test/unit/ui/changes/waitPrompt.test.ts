import assert from 'node:assert/strict';
import { type WaitPromptButton, watchWithPrompt } from '../../../../src/ui/changes/waitPrompt.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';

describe('watching a long operation', () => {
  let clock: FakeClock;
  let events: string[];
  let end: () => void;
  let answer: (button: WaitPromptButton | undefined) => Promise<void>;
  let result: string | null;

  beforeEach(() => {
    clock = new FakeClock();
    events = [];
    result = null;
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    void watchWithPrompt({
      clock,
      limitMs: 120_000,
      ended,
      showProgress: async (until) => {
        events.push('shown');
        await until;
        events.push('closed');
      },
      prompt: (watchedMs) => {
        events.push(`prompt at ${watchedMs / 1000}s`);
        return new Promise((resolve) => {
          answer = (button) => {
            resolve(button);
            return settle();
          };
        });
      },
      openLog: async () => {
        events.push('log');
      },
    }).then((how) => {
      result = how;
    });
  });

  it('does not prompt if the operation finishes in time', async () => {
    await clock.advance(119_000);
    end();
    await settle();
    assert.equal(result, 'ended');
    assert.deepEqual(events, ['shown', 'closed']);
    assert.equal(clock.pendingTimers, 0);
  });

  it('prompts at the limit, again after opening the log, and again after waiting', async () => {
    await clock.advance(120_000);
    await answer('openTaskLog');
    await answer('keepWaiting');
    await clock.advance(120_000);
    assert.deepEqual(events, ['shown', 'prompt at 120s', 'log', 'prompt at 120s', 'prompt at 240s']);
    assert.equal(result, null);
  });

  for (const [how, isAnswered] of [
    ['is ignored', false],
    ['is dismissed', true],
  ] as const)
    it(`shows progress until the end if the prompt ${how}`, async () => {
      await clock.advance(120_000);
      if (isAnswered) await answer(undefined);
      await clock.advance(600_000);
      assert.deepEqual([result, events], [null, ['shown', 'prompt at 120s']]);
      end();
      await settle();
      assert.deepEqual([result, events.at(-1)], ['ended', 'closed']);
    });

  it('opens the log from a prompt that is answered after the end, and does not prompt again', async () => {
    await clock.advance(120_000);
    end();
    await settle();
    await answer('openTaskLog');
    assert.deepEqual(events, ['shown', 'prompt at 120s', 'closed', 'log']);
    assert.equal(clock.pendingTimers, 0);
  });

  it('does not report an end after the user stops watching', async () => {
    await clock.advance(120_000);
    await answer('stopWatching');
    assert.deepEqual([result, events.at(-1)], ['stopped', 'closed']);
    end();
    await clock.advance(600_000);
    assert.deepEqual([result, events.length], ['stopped', 3]);
  });
});
