import assert from 'node:assert/strict';
import { waitForDismissal } from '../../../../src/domain/notifications/notificationDismissal.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { builtAtMs } from '../../../support/fleetBuilders.ts';

describe('dismissal of a notification', () => {
  const open = (isUserActive: () => boolean) => {
    const clock = new FakeClock(builtAtMs);
    const shown = { isRelevant: true, isDismissed: false };
    void waitForDismissal({ isRelevant: () => shown.isRelevant }, clock, isUserActive).then(() => {
      shown.isDismissed = true;
    });
    return { clock, shown };
  };

  it('happens as soon as it no longer applies, even if it was not read', async () => {
    const { clock, shown } = open(() => false);
    await clock.advance(3_600_000);
    assert.equal(shown.isDismissed, false);
    shown.isRelevant = false;
    await clock.advance(1_000);
    assert.equal(shown.isDismissed, true);
    assert.equal(clock.pendingTimers, 0);
  });

  it('happens after the user has been active for a total of 30 seconds', async () => {
    let isActive = true;
    const { clock, shown } = open(() => isActive);
    await clock.advance(20_000);
    isActive = false;
    await clock.advance(600_000);
    assert.equal(shown.isDismissed, false);
    isActive = true;
    await clock.advance(9_000);
    assert.equal(shown.isDismissed, false);
    await clock.advance(1_000);
    assert.equal(shown.isDismissed, true);
  });
});
