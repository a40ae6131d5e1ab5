import assert from 'node:assert/strict';
import { createFleetCollector } from '../../../../../src/aggregator/collect/fleetCollector.ts';
import { AdaptivePollInterval } from '../../../../../src/aggregator/collect/rounds/adaptivePollInterval.ts';
import { nullLogger } from '../../../../../src/base/logger.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { createReader, FakeProxmox } from '../harness.ts';

describe('the poll interval', () => {
  /** Returns the interval after each round, given the CPU load during it. */
  async function intervals(shares: readonly number[], uploadRounds = 0): Promise<number[]> {
    const clock = new FakeClock();
    let busyMs = 0;
    const interval = new AdaptivePollInterval({
      clock,
      intervalMs: 5_000,
      cpuTimeMs: () => busyMs,
      uploadedBytes: () => Math.min(seen.length + 1, uploadRounds),
    });
    const seen: number[] = [];
    for (const share of shares) {
      const { intervalMs } = interval;
      await clock.advance(intervalMs);
      busyMs += share * intervalMs;
      interval.update();
      seen.push(interval.intervalMs);
    }
    return seen;
  }

  it('stays at the configured value under low load', async () => {
    assert.deepEqual(await intervals([0.1, 0.5, 0.6]), [5_000, 5_000, 5_000]);
  });

  it('follows the load, up to one minute', async () => {
    assert.deepEqual(await intervals([1, 1, 0.66, 0.3, 0.3]), [7_500, 11_250, 13_000, 7_000, 5_000]);
    assert.equal((await intervals(Array.from({ length: 20 }, () => 1))).at(-1), 60_000);
  });

  it('ignores the load of an upload', async () => {
    assert.deepEqual(await intervals([1, 1, 1], 2), [5_000, 5_000, 7_500]);
  });

  it('stays constant if the load is unknown', async () => {
    const clock = new FakeClock();
    const interval = new AdaptivePollInterval({ clock, intervalMs: 5_000, cpuTimeMs: null });
    await clock.advance(60_000);
    interval.update();
    assert.deepEqual([interval.intervalMs, interval.load], [5_000, 0]);
  });
});

describe('many clusters', () => {
  it('start polling at staggered times', async () => {
    const clock = new FakeClock();
    const proxmoxes = Array.from({ length: 20 }, () => new FakeProxmox());
    const collector = createFleetCollector({
      readers: proxmoxes.map((proxmox, index) => createReader([proxmox], clock, `c${index}`)),
      clock,
      logger: nullLogger,
      random: () => 0.5,
      pollIntervalMs: 5_000,
    });
    const begun = (): number => proxmoxes.filter(({ calls }) => calls.length > 0).length;
    const watch = collector.watch();
    await clock.advance(0);
    assert.equal(begun(), 8);
    await clock.advance(300);
    assert.equal(begun(), 14);
    await clock.advance(300);
    assert.equal(begun(), 20);
    watch.dispose();
    collector.dispose();
  });
});

describe('duplicate clusters', () => {
  it('are published once, not in every round', async () => {
    const clock = new FakeClock();
    const collector = createFleetCollector({
      // Both have the same address.
      readers: ['a', 'b'].map((key) => createReader([new FakeProxmox()], clock, key)),
      clock,
      logger: nullLogger,
      random: () => 0.5,
      pollIntervalMs: 5_000,
    });
    const announced: string[] = [];
    collector.onDidChange(({ upserted }) => announced.push(...upserted.clusters.map(({ key }) => key)));
    await collector.refresh('a');
    assert.deepEqual(announced.splice(0).sort(), ['a', 'b']);
    assert.equal(collector.records('b')?.clusters[0]?.duplicateOf, 'a');
    await clock.advance(1_000);
    await collector.refresh('a');
    assert.deepEqual(announced, ['a']);
    assert.equal(collector.records('nobody'), null);
    collector.dispose();
  });
});
