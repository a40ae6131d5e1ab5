import type { Clock } from '../../base/clock.ts';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import { expectedGuests } from '../alarms/expectedGuests.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import type { ClusterIndex } from '../model/clusterIndex.ts';

/** Precomputes each cluster's list of guests that should be running. */

const pauseMs = 20;

/**
 * Keeps each cluster's list of expected guests cached, and builds one list per turn of the event loop. When a server
 * becomes unreachable, the alarms of all its clusters need their lists at once, which would block the editor.
 */
export function precomputeExpectedGuests(model: FleetModel, clock: Clock): Disposable {
  const revisions = new WeakMap<ClusterIndex, number>();
  let timer: Disposable | null = null;
  const schedule = (): void => {
    timer ??= clock.setTimeout(computeNext, pauseMs);
  };
  const computeNext = (): void => {
    timer = null;
    for (const id of model.clusterIds()) {
      const entry = model.clusterEntry(id);
      const index = model.index(id);
      if (entry === undefined || index.ids.guest.size === 0 || revisions.get(index) === index.revision)
        continue;
      revisions.set(index, index.revision);
      model.attempt(id, 'expected guests', () => expectedGuests({ source: model, entry }));
      schedule();
      return;
    }
  };
  const subscription = model.onDidChange(schedule);
  schedule();
  return toDisposable(() => {
    subscription.dispose();
    timer?.dispose();
  });
}
