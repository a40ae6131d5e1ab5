import assert from 'node:assert/strict';
import {
  createSharedReadSchedule,
  GuestConfigView,
} from '../../../../src/aggregator/guestConfigs/guestConfigView.ts';
import { GuestReadThrottle } from '../../../../src/aggregator/guestConfigs/guestReadThrottle.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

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
        changed: () => undefined,
        refreshAfterMs: 3_600_000,
        read: async () => starts.push({ name, atMs: clock.monotonicMs() }),
      });
      reader.setGuests(guests, { online: new Set(['pve1']), isReadable: true });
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

describe('a guest configuration view in a large fleet', () => {
  /** Returns the start times of guest reads while a polling request is in flight during the given period. */
  const startsDuring = async (busyFromMs: number, busyUntilMs: number): Promise<number[]> => {
    const clock = new FakeClock(0);
    const starts: number[] = [];
    const reader = new GuestConfigView({
      schedule: createSharedReadSchedule(() => clock.now() >= busyFromMs && clock.now() < busyUntilMs),
      clock,
      random: () => 0.5,
      changed: () => undefined,
      refreshAfterMs: 3_600_000,
      read: async () => starts.push(clock.now()),
    });
    reader.throttle = new GuestReadThrottle(() => 0, 1_000);
    const guests = [101, 102, 103].map((vmid) => ({ vmid, kind: 'qemu' as const, node: 'pve1' }));
    reader.setGuests(guests, { online: new Set(['pve1']), isReadable: true });
    reader.setEnabled(true);
    await clock.advance(10_000);
    reader.dispose();
    return starts;
  };

  it('waits while a round is using the connection', async () => {
    assert.deepEqual(await startsDuring(900, 1_100), [0, 1_250, 2_250]);
  });

  it('continues at half its rate while a list hangs', async () => {
    assert.deepEqual(await startsDuring(900, 60_000), [0, 2_000, 4_000]);
  });
});
