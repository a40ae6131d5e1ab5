import assert from 'node:assert/strict';
import { waitForDismissal } from '../../../../src/domain/notifications/noticeEnd.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { builtAtMs } from '../../../support/fleetBuilders.ts';

describe('dismissal of a notification', () => {
  const open = (isSomebodyThere: () => boolean) => {
    const clock = new FakeClock(builtAtMs);
    const shown = { holds: true, isOver: false };
    void waitForDismissal({ holds: () => shown.holds }, clock, isSomebodyThere).then(() => {
      shown.isOver = true;
    });
    return { clock, shown };
  };

  it('happens as soon as it no longer applies, even if it was not read', async () => {
    const { clock, shown } = open(() => false);
    await clock.advance(3_600_000);
    assert.equal(shown.isOver, false);
    shown.holds = false;
    await clock.advance(1_000);
    assert.equal(shown.isOver, true);
    assert.equal(clock.pendingTimers, 0);
  });

  it('happens after the user has been active for a total of 30 seconds', async () => {
    let isThere = true;
    const { clock, shown } = open(() => isThere);
    await clock.advance(20_000);
    isThere = false;
    await clock.advance(600_000);
    assert.equal(shown.isOver, false);
    isThere = true;
    await clock.advance(9_000);
    assert.equal(shown.isOver, false);
    await clock.advance(1_000);
    assert.equal(shown.isOver, true);
  });
});
