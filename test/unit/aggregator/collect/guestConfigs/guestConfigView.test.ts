import assert from 'node:assert/strict';
import {
  createSharedReadSchedule,
  GuestConfigView,
} from '../../../../../src/aggregator/collect/guestConfigs/guestConfigView.ts';
import { GuestReadThrottle } from '../../../../../src/aggregator/collect/guestConfigs/guestReadThrottle.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';

describe('two guest configuration views of one cluster', () => {
  it('alternate their reads, so that they share one connection', async () => {
    const clock = new FakeClock();
    const schedule = createSharedReadSchedule();
    const starts: { readonly name: string; readonly atMs: number }[] = [];
    const guests = Array.from({ length: 20 }, (_, index) => ({
      vmid: 101 + index,
      kind: 'qemu' as const,
      node: 'pve1',
    }));
    const readers = ['resources', 'missed'].map((name) => {
      const reader = new GuestConfigView({
        schedule,
        clock,
        random: () => 0.5,
        onDidChange: () => undefined,
        refreshAfterMs: 3_600_000,
        read: async () => starts.push({ name, atMs: clock.monotonicMs() }),
      });
      reader.setGuests(guests, { onlineNodes: new Set(['pve1']), isReadable: true });
      return reader;
    });
    for (const reader of readers) reader.setEnabled(true);
    await clock.advance(10_000);
    assert.equal(starts.length, 40);
    const gapsMs = starts.slice(1).map(({ atMs }, index) => atMs - (starts[index]?.atMs ?? 0));
    assert.deepEqual([...new Set(gapsMs)], [20]);
    assert.deepEqual(
      starts.slice(0, 4).map(({ name }) => name),
      ['resources', 'missed', 'resources', 'missed'],
    );
    for (const reader of readers) reader.dispose();
  });
});

describe('the throttle of guest configuration reads', () => {
  it('divides the rate that the budget leaves among the clusters', () => {
    const throttle = new GuestReadThrottle(() => 3);
    for (let cluster = 0; cluster < 100; cluster += 1) throttle.setActive({}, true);
    assert.equal(throttle.intervalMs, 3_000);
  });
});
