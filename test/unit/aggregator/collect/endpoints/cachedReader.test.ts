import assert from 'node:assert/strict';
import type { ClusterList, ListResult } from '../../../../../src/aggregator/collect/collector.ts';
import { CachedReader } from '../../../../../src/aggregator/collect/endpoints/cachedReader.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { createReader, FakeProxmox, failure, type ListPath, never, rowsOf } from '../harness.ts';

const summary = ['haStatus', 'haResources', 'haGroups', 'haRules'] as const;
const resourcesPath = '/cluster/ha/resources';

/** Creates a cached reader over a cluster that is polled every 5s by default. */
function cluster({ isWatched = false, intervalMs = 5_000 } = {}) {
  const clock = new FakeClock();
  const proxmox = new FakeProxmox();
  const raw = createReader([proxmox], clock);
  const reader = new CachedReader(raw, clock, {
    intervalMs: () => intervalMs,
    maxAgeMs: () => intervalMs + 1_000,
    isPolling: () => isWatched,
  });
  return {
    clock,
    raw,
    reader,
    proxmox,
    /** Simulates a polling round. */
    round: () => Promise.all((['status', 'resources', ...summary] as const).map((list) => raw.read(list))),
    ask: (lists: readonly ClusterList[] = summary) => Promise.all(lists.map((list) => reader.read(list))),
    /** Returns the requests since the last call. */
    calls: () => proxmox.calls.splice(0),
    setState(state: string) {
      // Copy the rows, so that earlier responses are unaffected.
      proxmox.lists[resourcesPath] = rowsOf(proxmox.lists[resourcesPath]).map((row) => ({ ...row, state }));
    },
  };
}

const stateOf = (reading: ListResult | undefined): unknown =>
  reading?.state === 'read' ? reading.rows[0]?.state : reading?.state;

describe('CachedReader', () => {
  it('serves the last round without a request, including migrated groups', async () => {
    const { clock, ask, round, calls } = cluster({ isWatched: true });
    await ask();
    for (let rounds = 0; rounds < 12; rounds += 1) {
      await clock.advance(5_000);
      await round();
      calls();
      await clock.advance(4_900);
      assert.deepEqual(
        (await ask()).map(({ state }) => state),
        ['read', 'read', 'movedToRules', 'read'],
      );
      assert.deepEqual(calls(), []);
    }
  });

  it('prefetches for one minute after a request and then stops', async () => {
    const { clock, ask, calls, setState, reader } = cluster();
    await ask();
    setState('disabled');
    await clock.advance(13_000);
    assert.equal(calls().filter((path) => path === resourcesPath).length, 3);
    assert.equal(stateOf((await ask())[1]), 'disabled');
    assert.deepEqual(calls(), []);
    await clock.advance(70_000);
    calls();
    await clock.advance(600_000);
    assert.deepEqual(calls(), []);
    assert.equal(clock.pendingTimers, 0);
    await ask(['resources']);
    calls();
    await clock.advance(30_000);
    assert.deepEqual(calls(), []);
    reader.dispose();
    assert.equal(clock.pendingTimers, 0);
  });

  it('does not prefetch lists that polling reads', async () => {
    const { clock, ask, calls } = cluster({ isWatched: true });
    await ask([...summary, 'nodes']);
    calls();
    await clock.advance(5_000);
    assert.deepEqual(
      calls().filter((path) => path !== '/cluster/status'),
      ['/nodes'],
    );
  });

  it('sends a request when the cache is older than a round or is bypassed', async () => {
    const { clock, reader, setState } = cluster({ isWatched: true });
    const state = async (bypassCache?: boolean) => stateOf(await reader.read('haResources', bypassCache));
    assert.equal(await state(), 'started');
    setState('stopped');
    await clock.advance(5_900);
    assert.equal(await state(), 'started');
    assert.equal(await state(true), 'stopped');
    setState('ignored');
    await clock.advance(6_100);
    assert.equal(await state(), 'ignored');
  });

  it('serves nothing older than ten seconds, and does not prefetch at long intervals', async () => {
    const { clock, ask, calls } = cluster({ intervalMs: 60_000 });
    await ask();
    calls();
    await clock.advance(10_000);
    await ask();
    assert.deepEqual(calls(), []);
    await clock.advance(1);
    await ask();
    assert.ok(calls().includes(resourcesPath));
    await clock.advance(55_000);
    assert.deepEqual(calls(), []);
  });

  it('reflects a write immediately, even while an earlier request is in flight', async () => {
    const { clock, raw, reader, proxmox, setState, ask } = cluster();
    await ask();
    await clock.advance(100);
    const before = proxmox.lists[resourcesPath];
    let answer: (rows: unknown) => void = () => undefined;
    proxmox.lists[resourcesPath] = new Promise((resolve) => {
      answer = resolve;
    });
    const round = raw.read('haResources');
    await clock.advance(10);
    await assert.rejects(raw.endpoints.write('PUT', `${resourcesPath}/vm:100`, { state: 'disabled' }));
    const requested = reader.read('haResources');
    await clock.advance(10);
    answer(before);
    proxmox.lists[resourcesPath] = before;
    setState('disabled');
    assert.equal(stateOf(await round), 'started');
    assert.equal(stateOf(await requested), 'disabled');
  });

  const faults: readonly [string, (proxmox: FakeProxmox) => void, string][] = [
    ['returns an error', ({ lists }) => fail(lists, failure('httpError', 'broken', 500)), 'failed'],
    [
      'cannot be reached',
      (proxmox) => {
        proxmox.forcedError = failure('connectionRefused');
      },
      'failed',
    ],
    ['sends malformed rows', ({ lists }) => rowsOf(lists[resourcesPath]).push(null as never), 'read'],
  ];
  for (const [what, begin, state] of faults) {
    it(`stops caching once the cluster ${what}`, async () => {
      const { clock, proxmox, raw, reader, calls } = cluster();
      await reader.read('haResources');
      await clock.advance(100);
      begin(proxmox);
      await raw.read('haResources');
      calls();
      assert.equal((await reader.read('haResources')).state, state);
      assert.ok(calls().includes(resourcesPath));
      if (state === 'read') return;
      await clock.advance(20_000);
      assert.deepEqual(calls(), []);
    });
  }

  it('does not serve cached data while the list hangs', async () => {
    const { clock, proxmox, raw, reader } = cluster();
    await reader.read('haResources');
    fail(proxmox.lists, never);
    await clock.advance(100);
    void raw.read('haResources');
    await clock.advance(401);
    let isAnswered = false;
    void reader.read('haResources').then(() => {
      isAnswered = true;
    });
    await clock.advance(1_000);
    assert.equal(isAnswered, false);
  });

  it('reports the timing of the rules for migrated groups', async () => {
    const { clock, reader } = cluster();
    for (const _ of [1, 2]) {
      await Promise.all(summary.map((list) => reader.read(list, true)));
      await clock.advance(1_000);
    }
    assert.equal(reader.timing('haRules').typicalMs, 0);
    assert.equal(reader.timing('haGroups').typicalMs, 0);
  });

  it('does not cache while the responding node has no quorum', async () => {
    const { clock, proxmox, ask, round, calls } = cluster({ isWatched: true });
    await ask();
    for (const row of rowsOf(proxmox.lists['/cluster/status'])) if (row.type === 'cluster') row.quorate = 0;
    for (const row of rowsOf(proxmox.lists['/cluster/ha/status/current']))
      if (row.type === 'quorum') row.quorate = 0;
    await clock.advance(5_000);
    await round();
    calls();
    await ask(['haResources']);
    assert.ok(calls().includes(resourcesPath));
  });
});

function fail(lists: FakeProxmox['lists'], answer: unknown, path: ListPath = resourcesPath): void {
  lists[path] = answer;
}
