import assert from 'node:assert/strict';
import { CachedReader } from '../../../../src/aggregator/collect/cachedReader.ts';
import type { ClusterList, Reading } from '../../../../src/aggregator/collector.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { FakeProxmox, failure, type ListPath, never, readerOver, rowsOf } from './harness.ts';

const summary = ['haStatus', 'haResources', 'haGroups', 'haRules'] as const;
const resourcesPath = '/cluster/ha/resources';

/** A cluster with rounds of 5 s if not said otherwise, which are on or off. */
function cluster({ isWatched = false, intervalMs = 5_000 } = {}) {
  const clock = new FakeClock();
  const proxmox = new FakeProxmox();
  const raw = readerOver([proxmox], clock);
  const reader = new CachedReader(raw, clock, {
    intervalMs: () => intervalMs,
    goodForMs: () => intervalMs + 1_000,
    isOn: () => isWatched,
  });
  return {
    clock,
    raw,
    reader,
    proxmox,
    /** What a round reads of it. */
    round: () => Promise.all((['status', 'resources', ...summary] as const).map((list) => raw.read(list))),
    ask: (lists: readonly ClusterList[] = summary) => Promise.all(lists.map((list) => reader.read(list))),
    /** Calls since the last look. */
    calls: () => proxmox.calls.splice(0),
    setState(state: string) {
      // Answers of before keep their rows.
      proxmox.lists[resourcesPath] = rowsOf(proxmox.lists[resourcesPath]).map((row) => ({ ...row, state }));
    },
  };
}

const stateOf = (reading: Reading | undefined): unknown =>
  reading?.state === 'read' ? reading.rows[0]?.state : reading?.state;

describe('a cluster that is asked for again', () => {
  it('answers from the last round, groups that became rules included, without a call', async () => {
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

  it('is read ahead for a minute, so that a pause costs nobody anything, and then left alone', async () => {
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

  it('is not read twice while rounds read it', async () => {
    const { clock, ask, calls } = cluster({ isWatched: true });
    await ask([...summary, 'nodes']);
    calls();
    await clock.advance(5_000);
    assert.deepEqual(
      calls().filter((path) => path !== '/cluster/status'),
      ['/nodes'],
    );
  });

  it('is asked when the last answer is older than a round, and when somebody wants it so', async () => {
    const { clock, reader, setState } = cluster({ isWatched: true });
    const state = async (isAnew?: boolean) => stateOf(await reader.read('haResources', isAnew));
    assert.equal(await state(), 'started');
    setState('stopped');
    await clock.advance(5_900);
    assert.equal(await state(), 'started');
    assert.equal(await state(true), 'stopped');
    setState('ignored');
    await clock.advance(6_100);
    assert.equal(await state(), 'ignored');
  });

  it('gives no answer older than ten seconds, however seldom rounds read it, and is not read ahead in vain', async () => {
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

  it('shows a change that was made through us at once, also when a call from before is still out', async () => {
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
    const asked = reader.read('haResources');
    await clock.advance(10);
    answer(before);
    proxmox.lists[resourcesPath] = before;
    setState('disabled');
    assert.equal(stateOf(await round), 'started');
    assert.equal(stateOf(await asked), 'disabled');
  });

  const troubles: readonly [string, (proxmox: FakeProxmox) => void, string][] = [
    ['refuses the list', ({ lists }) => fail(lists, failure('httpError', 'broken', 500)), 'failed'],
    [
      'cannot be reached',
      (proxmox) => {
        proxmox.dead = failure('connectionRefused');
      },
      'failed',
    ],
    ['sends rows that are none', ({ lists }) => rowsOf(lists[resourcesPath]).push(null as never), 'read'],
  ];
  for (const [what, begin, state] of troubles) {
    it(`is asked each time once it ${what}, and not read ahead`, async () => {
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

  it('does not answer from before while the list hangs', async () => {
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

  it('lets nobody wait longer for groups that became rules than for the rules', async () => {
    const { clock, reader } = cluster();
    for (const _ of [1, 2]) {
      await Promise.all(summary.map((list) => reader.read(list, true)));
      await clock.advance(1_000);
    }
    assert.equal(reader.pace('haRules').usualMs, 0);
    assert.equal(reader.pace('haGroups').usualMs, 0);
  });

  it('is asked each time while the node that answers has no quorum', async () => {
    const { clock, proxmox, ask, round, calls } = cluster({ isWatched: true });
    await ask();
    for (const row of rowsOf(proxmox.lists['/cluster/status'])) if (row.type === 'cluster') row.quorate = 0;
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
