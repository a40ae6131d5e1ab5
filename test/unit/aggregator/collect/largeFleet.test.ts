import assert from 'node:assert/strict';
import { createFleetCollector } from '../../../../src/aggregator/collect/fleetCollector.ts';
import { delay } from '../../../../src/base/clock.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { createReader, FakeProxmox, healthyLists } from './harness.ts';

/** Responds after 20 ms, and counts the requests in flight. */
class SlowProxmox extends FakeProxmox {
  peak = 0;
  #inFlight = 0;
  readonly #clock: FakeClock;

  constructor(name: string, clock: FakeClock) {
    super(healthyLists(name));
    this.#clock = clock;
  }

  override async get(path: string): Promise<unknown> {
    this.peak = Math.max(this.peak, ++this.#inFlight);
    await delay(this.#clock, 20);
    this.#inFlight -= 1;
    return super.get(path);
  }
}

/** Polls a fleet in which publishing a round takes `roundMs` of CPU time, until the interval has settled. */
async function startFleet(size: number, roundMs: number, settleMs = 60_000) {
  const clock = new FakeClock();
  const proxmoxes = Array.from({ length: size }, (_, index) => new SlowProxmox(`c${index}`, clock));
  const cpu = { roundMs, otherLoad: 0, usedMs: 0, atMs: clock.monotonicMs() };
  const collector = createFleetCollector({
    readers: proxmoxes.map((proxmox, index) => createReader([proxmox], clock, `c${index}`)),
    clock,
    logger: nullLogger,
    random: () => 0.5,
    pollIntervalMs: 5_000,
    cpuTimeMs: () => {
      cpu.usedMs += cpu.otherLoad * (clock.monotonicMs() - cpu.atMs);
      cpu.atMs = clock.monotonicMs();
      return cpu.usedMs;
    },
  });
  const roundTimes = new Map<string, number | null>();
  collector.onDidChange(({ upserted }) => {
    for (const { key, freshness } of upserted.clusters) {
      if (roundTimes.get(key) !== freshness.lastSuccessMs) cpu.usedMs += cpu.roundMs;
      roundTimes.set(key, freshness.lastSuccessMs);
    }
  });
  collector.watch({ guestConfigs: true });
  await clock.advance(settleMs);
  const first = proxmoxes[0] as SlowProxmox;
  const count = (path: string): number => first.calls.filter((call) => call === path).length;
  return {
    clock,
    cpu,
    first,
    collector,
    records: () => collector.records('c0'),
    async guestListsIn(durationMs: number): Promise<number> {
      const before = count('/cluster/resources');
      await clock.advance(durationMs);
      return count('/cluster/resources') - before;
    },
    /** Advances to just after the next round. */
    async finishRound(): Promise<void> {
      const before = count('/cluster/resources');
      while (count('/cluster/resources') === before) await clock.advance(100);
      await clock.advance(500);
    },
  };
}

describe('polling a large fleet', () => {
  it('sends one request at a time to each cluster, unlike in a small fleet', async () => {
    const large = await startFleet(11, 0, 10_000);
    const small = await startFleet(10, 0, 10_000);
    assert.deepEqual(new Set(large.first.calls), new Set(small.first.calls));
    assert.ok(small.first.peak > 3, `${small.first.peak}`);
    // The first round requests the version alongside the lists.
    assert.ok(large.first.peak <= 2, `${large.first.peak}`);
    for (const { collector } of [large, small]) collector.dispose();
  });

  for (const [size, roundMs, rounds] of [
    [11, 40, 12],
    [11, 150, 8],
    [10, 150, 12],
  ] as const)
    it(`reads the guests about ${rounds} times a minute with ${size} clusters whose rounds take ${roundMs} ms`, async () => {
      const fleet = await startFleet(size, roundMs);
      const read = await fleet.guestListsIn(60_000);
      assert.ok(Math.abs(read - rounds) <= 1, `${read}`);
      fleet.collector.dispose();
    });

  it('keeps the interval while other work saturates the process', async () => {
    const fleet = await startFleet(11, 10, 10_000);
    fleet.cpu.otherLoad = 1;
    assert.ok((await fleet.guestListsIn(60_000)) >= 11);
    fleet.collector.dispose();
  });
});

describe('polling while the rounds overload the process', () => {
  const overloaded = () => startFleet(2, 30_000, 200_000);

  it('reads only the status between rounds while nothing changes', async () => {
    const fleet = await overloaded();
    await fleet.finishRound();
    assert.equal(await fleet.guestListsIn(50_000), 0);
    fleet.collector.dispose();
    assert.equal(fleet.clock.pendingTimers, 0);
  });

  it('reports an offline node within the configured interval', async () => {
    const fleet = await overloaded();
    for (const online of [0, 1]) {
      await fleet.finishRound();
      Object.assign((fleet.first.lists['/cluster/status'] as object[])[3] as object, { online });
      await fleet.clock.advance(5_000);
      assert.equal(fleet.records()?.nodes.find(({ name }) => name === 'n3')?.online, online === 1);
    }
    fleet.collector.dispose();
  });

  it('reports an unreachable cluster within the configured interval', async () => {
    const fleet = await overloaded();
    await fleet.finishRound();
    fleet.first.forcedError = new HttpFailure('connectionRefused', 'n1:8006', 'refused');
    await fleet.clock.advance(5_000);
    assert.equal(fleet.records()?.clusters[0]?.freshness.error?.code, 'connectionRefused');
    fleet.collector.dispose();
  });

  it('does not wait out a long interval once other rounds have become cheap', async () => {
    const fleet = await overloaded();
    await fleet.finishRound();
    fleet.cpu.roundMs = 0;
    for (let count = 0; count < 2; count++) {
      void fleet.collector.refresh('c1');
      await fleet.clock.advance(15_000);
    }
    void fleet.collector.refresh('c1');
    assert.ok((await fleet.guestListsIn(20_000)) >= 2);
    fleet.collector.dispose();
  });
});
