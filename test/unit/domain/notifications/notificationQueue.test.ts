import assert from 'node:assert/strict';
import {
  minDisplayMs,
  NotificationQueue,
  type NotificationQueueOptions,
} from '../../../../src/domain/notifications/notificationQueue.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

function openQueue(level: ReturnType<NotificationQueueOptions['minSeverity']> = 'info') {
  const clock = new FakeClock();
  const shown: string[] = [];
  const queue = new NotificationQueue({
    clock,
    minSeverity: () => level,
    show: ({ text }) => new Promise(() => shown.push(text)),
  });
  const add = (text: string, severity: 'warning' | 'critical', isRelevant = true) =>
    queue.add({
      kind: 'node',
      transition: 'nodeLost',
      eventId: text,
      text,
      severity,
      buttons: [],
      isRelevant: () => isRelevant,
    });
  return { clock, shown, add };
}

describe('the notification queue', () => {
  it('shows one at a time, the most severe first, and drops those that have ended', async () => {
    const { clock, shown, add } = openQueue();
    add('first', 'critical');
    add('last', 'warning');
    add('ended', 'critical', false);
    add('second', 'critical');
    assert.deepEqual(shown, ['first']);
    await clock.advance(minDisplayMs);
    assert.deepEqual(shown, ['first', 'second']);
    await clock.advance(5 * minDisplayMs);
    assert.deepEqual(shown, ['first', 'second', 'last']);
  });

  for (const [level, expected] of [
    ['info', ['warning', 'critical']],
    ['critical', ['critical']],
    ['off', []],
  ] as const)
    it(`applies the minimum severity ${level}, and lets no warning delay a critical alarm`, () => {
      const { shown, add } = openQueue(level);
      add('warning', 'warning');
      add('critical', 'critical');
      assert.deepEqual(shown, expected);
    });
});
