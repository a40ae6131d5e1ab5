import assert from 'node:assert/strict';
import { Emitter } from '../../../../src/base/event.ts';
import type { PageController } from '../../../../src/ui/pages/pageController.ts';
import { watchPage } from '../../../../src/ui/pages/pageUpdates.ts';
import { buildFleet, joinFleets } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

function follow({ isVisible = true, clusterCount = 0 } = {}) {
  const fleets = Array.from({ length: clusterCount }, (_unused, index) => buildFleet(`c${index}`));
  const { clock, model } = openModel({ demo: joinFleets(...fleets) });
  const changed = new Emitter<void>();
  const counts = { updates: 0, preparations: 0 };
  function* prepare(): Iterable<void> {
    counts.preparations += 1;
    yield;
  }
  const page = { onDidChange: changed.event, prepare } as PageController;
  const update = (): void => {
    counts.updates += 1;
  };
  const subscription = watchPage(page, model, update, () => isVisible);
  return { clock, model, changed, counts, subscription };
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

  it('prepares the page and the alarms of a large fleet before a requested update', async () => {
    const { clock, model, counts, subscription } = follow({ clusterCount: 21 });
    const evaluated = () => model.clusterIds().filter((id) => model.alarms.cached(id) !== undefined);
    assert.deepEqual(evaluated(), []);
    subscription.requestUpdate();
    await clock.advance(0);
    assert.deepEqual([counts, evaluated().length], [{ updates: 1, preparations: 1 }, 21]);
  });

  it('does not prepare a hidden page', async () => {
    const { clock, changed, counts } = follow({ isVisible: false });
    changed.fire();
    await clock.advance(0);
    assert.equal(counts.preparations, 0);
  });

  it('drops a pending update when the page is closed', async () => {
    const { clock, changed, counts, subscription } = follow();
    changed.fire();
    subscription.dispose();
    await clock.advance(10);
    assert.equal(counts.updates, 0);
  });
});
