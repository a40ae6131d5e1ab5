import assert from 'node:assert/strict';
import { collectMessages } from '../../../../src/aggregator/collect/collectMessages.ts';
import { createFleetCollector } from '../../../../src/aggregator/collect/fleetCollector.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { createReader, FakeProxmox, failure, never, rowsOf } from './harness.ts';

/** Creates a collector for one cluster with a two-second poll interval. */
function watched() {
  const clock = new FakeClock();
  const proxmox = new FakeProxmox();
  const collector = createFleetCollector({
    readers: [createReader([proxmox], clock)],
    clock,
    logger: nullLogger,
    random: () => 0.5,
    pollIntervalMs: 2_000,
  });
  const deltas: number[] = [];
  collector.onDidChange(() => deltas.push(clock.now()));
  const cluster = () => {
    const [record] = collector.snapshot().clusters;
    if (record === undefined) throw new Error('every configured cluster has a record');
    return record;
  };
  return { clock, proxmox, lists: proxmox.lists, collector, cluster, deltas };
}

function loseQuorum(lists: FakeProxmox['lists']): void {
  for (const row of rowsOf(lists['/cluster/status'])) if (row.type === 'cluster') row.quorate = 0;
  for (const row of rowsOf(lists['/cluster/ha/status/current'])) if (row.type === 'quorum') row.quorate = 0;
}

describe('a late list', () => {
  for (const late of [
    ['/cluster/ha/rules', '/cluster/config/qdevice'],
    ['/cluster/resources'],
    ['/cluster/ha/resources', '/cluster/config/nodes'],
  ] as const) {
    it(`does not delay reporting a loss of quorum (${late.join(', ')})`, async () => {
      const { clock, lists, collector, cluster } = watched();
      collector.watch();
      await clock.advance(0);
      assert.equal(cluster().quorum.state, 'quorate');
      for (const path of late) lists[path] = never;
      await clock.advance(4_500);
      loseQuorum(lists);
      await clock.advance(3_600);
      assert.equal(cluster().quorum.state, 'notQuorate');
      collector.dispose();
    });
  }

  it('neither delays later rounds nor is requested twice', async () => {
    const { clock, proxmox, lists, collector } = watched();
    collector.watch();
    await clock.advance(0);
    lists['/cluster/ha/rules'] = never;
    proxmox.calls.length = 0;
    await clock.advance(32_000);
    const requested = (path: string): number => proxmox.calls.filter((call) => call === path).length;
    assert.ok(requested('/cluster/status') >= 9, String(requested('/cluster/status')));
    assert.equal(requested('/cluster/ha/rules'), 1);
    collector.dispose();
  });

  it('is applied when it arrives', async () => {
    const { clock, lists, collector, cluster } = watched();
    collector.watch();
    await clock.advance(0);
    let answer: (rows: unknown) => void = () => undefined;
    lists['/cluster/ha/rules'] = new Promise((resolve) => {
      answer = resolve;
    });
    await clock.advance(4_000);
    assert.equal(collector.snapshot().rules.length, 1);
    answer([]);
    await clock.advance(0);
    assert.deepEqual(collector.snapshot().rules, []);
    assert.equal(cluster().sections.haRules.readAtMs, clock.now());
    collector.dispose();
  });

  it('makes only the guests stale, after a failure or 15s', async () => {
    const { clock, lists, collector, cluster } = watched();
    collector.watch();
    await clock.advance(0);
    const guestsMs = clock.now();
    let fail: (error: unknown) => void = () => undefined;
    lists['/cluster/resources'] = new Promise((_resolve, reject) => {
      fail = reject;
    });
    await clock.advance(6_000);
    assert.equal(cluster().sections.resources.state, 'read');
    await clock.advance(14_000);
    const guests = cluster().sections.resources;
    assert.deepEqual([guests.state, guests.readAtMs], ['failed', guestsMs]);
    assert.equal(guests.error?.message, collectMessages.listTimedOut({ seconds: 15 }));
    fail(failure('httpError', 'out of memory', 500));
    await clock.advance(0);
    assert.equal(cluster().sections.resources.error?.httpStatus, 500);
    assert.equal(cluster().freshness.error, null);
    assert.ok(clock.now() - (cluster().freshness.lastSuccessMs ?? 0) < 4_000);
    assert.equal(collector.snapshot().guests.length, 2);
    collector.dispose();
  });

  it('is not assumed for a fast cluster, which emits one delta per round', async () => {
    const { clock, collector, deltas } = watched();
    collector.watch();
    await clock.advance(6_000);
    assert.equal(deltas.length, 4);
    collector.dispose();
  });
});
