import assert from 'node:assert/strict';
import { waitForDismissal } from '../../../../src/domain/notifications/notificationDismissal.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { builtAtMs } from '../../../support/fleetBuilders.ts';

describe('dismissal of a notification', () => {
  const open = (isUserActive: () => boolean, transition: 'nodeLost' | 'quorumRegained') => {
    const clock = new FakeClock(builtAtMs);
    const shown = { isRelevant: true, isDismissed: false };
    void waitForDismissal({ isRelevant: () => shown.isRelevant, transition }, clock, isUserActive).then(
      () => {
        shown.isDismissed = true;
      },
    );
    return { clock, shown };
  };

  it('happens only when the problem has ended, however long the user is active', async () => {
    const { clock, shown } = open(() => true, 'nodeLost');
    await clock.advance(3_600_000);
    assert.equal(shown.isDismissed, false);
    shown.isRelevant = false;
    await clock.advance(1_000);
    assert.equal(shown.isDismissed, true);
    assert.equal(clock.pendingTimers, 0);
  });

  it('happens for a recovery after the user has been active for a total of 30 seconds', async () => {
    let isActive = true;
    const { clock, shown } = open(() => isActive, 'quorumRegained');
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
