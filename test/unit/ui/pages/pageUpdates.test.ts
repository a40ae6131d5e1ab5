import assert from 'node:assert/strict';
import { Emitter } from '../../../../src/base/event.ts';
import { BackgroundQueue } from '../../../../src/domain/model/backgroundQueue.ts';
import type { PageController } from '../../../../src/ui/pages/pageController.ts';
import { watchPage } from '../../../../src/ui/pages/pageUpdates.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

function follow() {
  const clock = new FakeClock();
  const changed = new Emitter<void>();
  const counts = { updates: 0 };
  const page = { onDidChange: changed.event } as PageController;
  const subscription = watchPage(page, new BackgroundQueue(clock), () => {
    counts.updates += 1;
  });
  return { clock, changed, counts, subscription };
}

describe('following a page', () => {
  it('updates it once for the changes of one turn, and again for later ones', async () => {
    const { clock, changed, counts } = follow();
    for (const expected of [1, 2]) {
      changed.fire();
      changed.fire();
      assert.equal(counts.updates, expected - 1);
      await clock.advance(0);
      assert.equal(counts.updates, expected);
    }
  });

  it('drops a pending update when the page is closed', async () => {
    const { clock, changed, counts, subscription } = follow();
    changed.fire();
    subscription.dispose();
    await clock.advance(10);
    assert.equal(counts.updates, 0);
  });
});
