import assert from 'node:assert/strict';
import { createFleetCollector } from '../../../../../src/aggregator/collect/fleetCollector.ts';
import { AdaptivePollInterval } from '../../../../../src/aggregator/collect/rounds/adaptivePollInterval.ts';
import { nullLogger } from '../../../../../src/base/logger.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { createReader, FakeProxmox } from '../harness.ts';

describe('the poll interval', () => {
  /** Returns the interval after each round of all clusters, given the CPU time of those rounds. */
  async function intervals(timesMs: readonly number[], clusterCount = 1): Promise<number[]> {
    const clock = new FakeClock();
    let roundsTimeMs = 0;
    const interval = new AdaptivePollInterval({
      clock,
      intervalMs: 5_000,
      roundsTimeMs: () => roundsTimeMs,
      clusterCount: () => clusterCount,
      isLargeFleet: () => clusterCount > 10,
    });
    const seen: number[] = [];
    for (const timeMs of timesMs) {
      const { intervalMs } = interval;
      for (let round = 1; round <= clusterCount; round++) {
        if (round === clusterCount) await clock.advance(intervalMs);
        roundsTimeMs += timeMs / clusterCount;
        interval.recordRound();
      }
      seen.push(interval.intervalMs);
    }
    return seen;
  }

  it('stays at the configured value while rounds are cheap', async () => {
    assert.deepEqual(await intervals([0, 500, 2_000]), [5_000, 5_000, 5_000]);
  });

  it('follows the time of the rounds, up to one minute', async () => {
    const timesMs = [5_000, 5_000, 5_000, 2_700, 1_000];
    assert.deepEqual(await intervals(timesMs), [7_500, 11_250, 13_000, 7_000, 5_000]);
    assert.equal((await intervals(Array.from({ length: 20 }, () => 60_000))).at(-1), 60_000);
  });

  it('grows earlier in a large fleet, but only slightly', async () => {
    assert.deepEqual(await intervals([400, 550, 2_000, 2_000], 100), [5_000, 6_000, 7_000, 7_000]);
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
