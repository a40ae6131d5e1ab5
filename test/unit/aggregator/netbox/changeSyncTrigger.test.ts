import assert from 'node:assert/strict';
import type { FleetCollector } from '../../../../src/aggregator/collect/collector.ts';
import {
  ChangeSyncTrigger,
  type ChangeSyncTriggerOptions,
} from '../../../../src/aggregator/netbox/changeSyncTrigger.ts';
import { Emitter } from '../../../../src/base/event.ts';
import { toDisposable } from '../../../../src/base/lifecycle.ts';
import { emptyRecords, type FleetDelta, type FleetSnapshot } from '../../../../src/contract/model/fleet.ts';
import type { Guest } from '../../../../src/contract/model/guests/guest.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { buildCluster, buildGuest } from '../../../support/fleetBuilders.ts';

/** Watches one cluster of 60 guests without polling its nodes, and records the requested syncs. */
function startTrigger() {
  const clock = new FakeClock();
  const changes = new Emitter<FleetDelta>(() => undefined);
  const guests = Array.from({ length: 60 }, (_, index) => buildGuest(101 + index));
  const records = { ...emptyRecords(), clusters: [buildCluster('prod')], guests };
  const updates: (readonly string[] | null)[] = [];
  let isBusy = false;
  const update: ChangeSyncTriggerOptions['startSync'] = async ({ changed }) => {
    if (isBusy) return false;
    updates.push(changed ?? null);
    return true;
  };
  const trigger = new ChangeSyncTrigger({
    config: { followChanges: true, followOwnChanges: false },
    collector: {
      readers: [],
      snapshot: () => records as FleetSnapshot,
      watch: () => toDisposable(() => undefined),
      onDidChange: changes.event,
    } as unknown as FleetCollector,
    clock,
    startSync: update,
  });
  trigger.start();
  return {
    clock,
    updates,
    follower: trigger,
    setBusy: (value: boolean) => {
      isBusy = value;
    },
    emit: (upserted: readonly Guest[], removed: readonly string[] = []) =>
      changes.fire({ upserted: { ...emptyRecords(), guests: upserted }, removed } as unknown as FleetDelta),
    guests,
  };
}

describe('NetBox syncs that are triggered by changes', () => {
  it('sync the changed guests immediately, and everything after five minutes', async () => {
    const { clock, updates, emit, guests, follower: trigger } = startTrigger();
    const [first = assert.fail(), second = assert.fail()] = guests;
    emit([{ ...first, cpuRatio: 0.9 }]);
    await clock.advance(10_000);
    assert.deepEqual(updates, [], 'NetBox does not store the load');
    emit([{ ...first, name: 'renamed' }]);
    await clock.advance(1_000);
    emit([{ ...second, status: 'stopped' }]);
    await clock.advance(1_000);
    assert.deepEqual(updates, [['vm:prod/101'], ['vm:prod/102']]);
    await clock.advance(20 * 60_000);
    assert.deepEqual(updates.slice(2), [null]);
    trigger.dispose();
    await clock.advance(1_000);
    assert.equal(clock.pendingTimers, 0);
  });

  it('sync everything if many guests change at once', async () => {
    const { clock, updates, emit, guests, follower: trigger } = startTrigger();
    emit(guests.map((guest) => ({ ...guest, status: 'stopped' })));
    await clock.advance(20 * 60_000);
    assert.deepEqual(updates, [null]);
    trigger.dispose();
  });

  it('sync everything five minutes after a guest is deleted', async () => {
    const { clock, updates, emit, guests, follower: trigger } = startTrigger();
    emit([], [guests[0]?.id ?? '']);
    await clock.advance(60_000);
    assert.deepEqual(updates, []);
    await clock.advance(5 * 60_000);
    assert.deepEqual(updates, [null]);
    trigger.dispose();
  });

  it('keep changes pending while another sync is running', async () => {
    const { clock, updates, emit, guests, follower: trigger, setBusy } = startTrigger();
    setBusy(true);
    for (const guest of guests.slice(0, 2)) {
      emit([{ ...guest, name: 'renamed' }]);
      await clock.advance(5_000);
    }
    setBusy(false);
    await clock.advance(1_000);
    assert.deepEqual(updates, [['vm:prod/101', 'vm:prod/102']]);
    trigger.dispose();
  });
});
