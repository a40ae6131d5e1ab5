import assert from 'node:assert/strict';
import { BackgroundQueue } from '../../../../src/domain/model/backgroundQueue.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

describe('background queue', () => {
  it('yields to other timers between two tasks that are due together', async () => {
    const clock = new FakeClock();
    const background = new BackgroundQueue(clock);
    const done: string[] = [];
    for (const name of ['a', 'b', 'c'])
      background.schedule(100, () => {
        done.push(name);
        clock.setTimeout(() => done.push(`after ${name}`), 0);
      });
    await clock.advance(100);
    assert.deepEqual(done, ['a', 'after a', 'b', 'after b', 'c', 'after c']);
    assert.equal(clock.pendingTimers, 0);
  });

  it('runs urgent tasks first and skips canceled ones', async () => {
    const clock = new FakeClock();
    const background = new BackgroundQueue(clock);
    const done: string[] = [];
    background.schedule(0, () => {
      done.push('a');
      c.dispose();
    });
    background.schedule(0, () => done.push('b'));
    const c = background.schedule(0, () => done.push('c'));
    background.schedule(0, () => done.push('urgent'), true);
    await clock.advance(10);
    assert.deepEqual(done, ['a', 'urgent', 'b']);
  });

  it('delays tasks that exceed the time budget, except urgent ones', async () => {
    const clock = new FakeClock();
    const background = new BackgroundQueue(clock, { timeFraction: 0.1, burstMs: 150 });
    const done: string[] = [];
    const slowTask = (name: string) => (): void => {
      clock.sleep(100);
      done.push(name);
    };
    for (const name of ['a', 'b', 'c']) background.schedule(0, slowTask(name));
    background.schedule(300, () => done.push('urgent'), true);
    await clock.advance(400);
    assert.deepEqual(done, ['a', 'b', 'urgent']);
    await clock.advance(300);
    assert.deepEqual(done, ['a', 'b', 'urgent', 'c']);
  });

  describe('with a preparation', () => {
    /** Queues a task that needs some slow items to be cached. It records those that are. */
    function prepare(items: readonly string[]) {
      const clock = new FakeClock();
      const cache = new Set<string>();
      const seen: string[][] = [];
      function* preparation(): Iterable<void> {
        for (const item of items) {
          if (!cache.has(item)) clock.sleep(100);
          cache.add(item);
          yield;
        }
      }
      const task = new BackgroundQueue(clock).schedulePrepared(0, preparation, () =>
        seen.push([...cache].sort()),
      );
      return { clock, cache, seen, task };
    }

    it('yields between slow steps, and repeats those that were invalidated meanwhile', async () => {
      const { clock, cache, seen } = prepare(['a', 'b', 'c']);
      clock.setTimeout(() => {
        seen.push([...cache]);
        cache.clear();
      }, 50);
      await clock.advance(1_000);
      assert.deepEqual(seen, [['a'], ['a', 'b', 'c']]);
    });

    it('runs the task even if the preparation takes too many turns', async () => {
      const { clock, seen } = prepare(Array.from({ length: 500 }, (_unused, index) => String(index)));
      await clock.advance(10_000);
      assert.equal(seen.length, 1);
    });

    it('can be canceled between two turns', async () => {
      const { clock, cache, seen, task } = prepare(['a', 'b', 'c']);
      clock.setTimeout(() => task.dispose(), 50);
      await clock.advance(1_000);
      assert.deepEqual([[...cache], seen], [['a'], []]);
    });
  });

  it('continues after a task throws', async () => {
    const clock = new FakeClock();
    const background = new BackgroundQueue(clock);
    const done: string[] = [];
    background.schedule(0, () => {
      throw new Error('defect');
    });
    background.schedule(1, () => done.push('next'));
    await assert.rejects(clock.advance(0));
    await clock.advance(10);
    assert.deepEqual(done, ['next']);
  });
});
