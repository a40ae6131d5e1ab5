import assert from 'node:assert/strict';
import { GuestPace } from '../../../../src/aggregator/collect/guestPace.ts';
import { createReadingTurns, GuestReader } from '../../../../src/aggregator/collect/guestReader.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

describe('two readers of guests in one cluster', () => {
  it('take turns, so that one connection serves both and is never idle for long', async () => {
    const clock = new FakeClock();
    const turns = createReadingTurns();
    const starts: { readonly who: string; readonly atMs: number }[] = [];
    const guests = Array.from({ length: 20 }, (_, index) => ({
      vmid: 101 + index,
      kind: 'qemu' as const,
      node: 'pve1',
    }));
    const readers = ['ties', 'missed'].map((who) => {
      const reader = new GuestReader({
        turns,
        clock,
        random: () => 0.5,
        changed: () => undefined,
        rereadMs: 3_600_000,
        read: async () => starts.push({ who, atMs: clock.monotonicMs() }),
      });
      reader.note(guests, { online: new Set(['pve1']), isReadable: true });
      return reader;
    });
    for (const reader of readers) reader.setOn(true);
    await clock.advance(10_000);
    assert.equal(starts.length, 40);
    const apartMs = starts.slice(1).map(({ atMs }, index) => atMs - (starts[index]?.atMs ?? 0));
    assert.deepEqual([...new Set(apartMs)], [20]);
    assert.deepEqual(
      starts.slice(0, 4).map(({ who }) => who),
      ['ties', 'missed', 'ties', 'missed'],
    );
    for (const reader of readers) reader.dispose();
  });
});

describe('a reader of guests in a large fleet', () => {
  /** When guests are begun with, milliseconds, while lists of the cluster are read in a span of that time. */
  const startsBeside = async (busyFromMs: number, busyUntilMs: number): Promise<number[]> => {
    const clock = new FakeClock(0);
    const starts: number[] = [];
    const reader = new GuestReader({
      turns: createReadingTurns(() => clock.now() >= busyFromMs && clock.now() < busyUntilMs),
      clock,
      random: () => 0.5,
      changed: () => undefined,
      rereadMs: 3_600_000,
      read: async () => starts.push(clock.now()),
    });
    reader.pace = new GuestPace(() => 0, 1_000);
    const guests = [101, 102, 103].map((vmid) => ({ vmid, kind: 'qemu' as const, node: 'pve1' }));
    reader.note(guests, { online: new Set(['pve1']), isReadable: true });
    reader.setOn(true);
    await clock.advance(10_000);
    reader.dispose();
    return starts;
  };

  it('leaves the connection to a round that is under way', async () => {
    assert.deepEqual(await startsBeside(900, 1_100), [0, 1_250, 2_250]);
  });

  it('goes on at half its pace beside a list that hangs', async () => {
    assert.deepEqual(await startsBeside(900, 60_000), [0, 2_000, 4_000]);
  });
});
