import assert from 'node:assert/strict';
import { minDisplayMs } from '../../../../src/domain/notifications/notificationQueue.ts';
import {
  infoLifetimeMs,
  NotificationSlot,
  type SlotNotification,
} from '../../../../src/ui/host/notificationSlot.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

function openSlot() {
  const clock = new FakeClock();
  let screen = '';
  const slot = new NotificationSlot(clock, (notification, otherCount) => {
    screen = notification === undefined ? '' : `${notification.text} +${otherCount}`;
  });
  const add = (severity: SlotNotification['severity'], text: string) => {
    const notification = { severity, text, onClose: () => undefined };
    slot.add(notification);
    return () => slot.close(notification);
  };
  const shownAfter = async (ms: number) => {
    await clock.advance(ms);
    return screen;
  };
  return { add, shownAfter };
}

describe('the notification slot', () => {
  it('shows one at a time, and keeps every error until it is closed', async () => {
    const { add, shownAfter } = openSlot();
    add('error', 'first');
    add('info', 'done');
    const closeSecond = add('error', 'second');
    assert.equal(await shownAfter(0), 'first +2');
    assert.equal(await shownAfter(2 * minDisplayMs), 'done +2');
    assert.equal(await shownAfter(infoLifetimeMs), 'second +1');
    closeSecond();
    assert.equal(await shownAfter(infoLifetimeMs), 'first +0');
  });

  it('shows a repeated text once, and drops what was withdrawn while it waited', async () => {
    const { add, shownAfter } = openSlot();
    add('error', 'failed');
    const close = add('error', 'failed');
    const withdraw = add('warning', 'outdated');
    withdraw();
    assert.equal(await shownAfter(minDisplayMs), 'failed +0');
    close();
    assert.equal(await shownAfter(minDisplayMs), '');
  });
});
