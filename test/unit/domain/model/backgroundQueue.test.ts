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
