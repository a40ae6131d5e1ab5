import assert from 'node:assert/strict';
import { collectMessages } from '../../../../../src/aggregator/collect/collectMessages.ts';
import type { ListResult } from '../../../../../src/aggregator/collect/collector.ts';
import { VerifiedReader } from '../../../../../src/aggregator/collect/endpoints/verifiedReader.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';
import { createReader, FakeProxmox, failure, healthyLists, never, rowsOf } from '../harness.ts';

/** Creates a reader over a cluster with one endpoint per node and no polling. */
function cluster() {
  const clock = new FakeClock();
  const nodes = ['n1', 'n2', 'n3'].map((name) => {
    const proxmox = new FakeProxmox(healthyLists(), `${name}:8006`);
    for (const row of rowsOf(proxmox.lists['/cluster/status']))
      if (row.type === 'node') row.local = row.name === name ? 1 : 0;
    for (const row of rowsOf(proxmox.lists['/nodes'])) row.told_by = name;
    return proxmox;
  });
  const raw = createReader(nodes, clock);
  return { clock, nodes, raw, reader: new VerifiedReader(raw, clock) };
}

function cutOff(proxmox: FakeProxmox | undefined): void {
  for (const row of rowsOf(proxmox?.lists['/cluster/status'])) if (row.type === 'cluster') row.quorate = 0;
}

const servedBy = (result: ListResult): unknown =>
  result.state === 'read' ? result.rows[0]?.told_by : result.state;

describe('VerifiedReader', () => {
  it('switches to a node with quorum if the preferred one has none', async () => {
    const { clock, nodes, reader } = cluster();
    assert.equal(servedBy(await reader.read('nodes')), 'n1');
    cutOff(nodes[0]);
    await clock.advance(2_000);
    assert.equal(servedBy(await reader.read('nodes')), 'n2');
    assert.equal(servedBy(await reader.read('nodes')), 'n2');
  });

  it('keeps the preferred node if none has quorum', async () => {
    const { nodes, reader } = cluster();
    for (const node of nodes) cutOff(node);
    assert.equal(servedBy(await reader.read('nodes')), 'n1');
  });

  it('adds one verification request for concurrent and consecutive reads', async () => {
    const { nodes, reader } = cluster();
    await Promise.all([reader.read('haStatus'), reader.read('haResources'), reader.read('nodes')]);
    // There is also a one-time request for the cluster's CA.
    assert.deepEqual(
      nodes.map(({ calls }) => calls.length),
      [5, 0, 0],
    );
    await reader.read('nodes');
    assert.equal(nodes[0]?.calls.length, 6);
  });

  it('needs only three requests for a summary, because the HA status verifies the cluster', async () => {
    const { clock, nodes, reader } = cluster();
    const lists = ['haStatus', 'haResources', 'haGroups', 'haRules'] as const;
    const summary = () => Promise.all(lists.map((list) => reader.read(list)));
    await summary();
    for (const pauseMs of [0, 30_000, 120_000]) {
      await clock.advance(pauseMs);
      for (const node of nodes) node.calls.length = 0;
      const [, , groups] = await summary();
      assert.equal(groups?.state, 'movedToRules');
      assert.deepEqual(
        nodes.map(({ calls }) => calls.length),
        [3, 0, 0],
      );
    }
    for (const row of rowsOf(nodes[0]?.lists['/cluster/ha/status/current']))
      if (row.type === 'quorum') row.quorate = 0;
    cutOff(nodes[0]);
    await clock.advance(30_000);
    await summary();
    assert.equal(servedBy(await reader.read('nodes')), 'n2');
  });

  it('returns the rules immediately after an upgrade', async () => {
    const { clock, nodes, reader } = cluster();
    const lists = ['haGroups', 'haRules'] as const;
    for (const node of nodes) {
      const { lists: reported } = node;
      reported['/cluster/ha/rules'] = failure('httpError', 'not implemented', 501);
      reported['/cluster/ha/groups'] = [{ group: 'web' }];
    }
    const states = async () =>
      (await Promise.all(lists.map((list) => reader.read(list)))).map(({ state }) => state);
    assert.deepEqual(await states(), ['read', 'unsupported']);
    await clock.advance(60_000);
    for (const node of nodes) node.lists = healthyLists();
    assert.deepEqual(await states(), ['movedToRules', 'read']);
  });

  it('rechecks migrated groups only occasionally, or after a failure', async () => {
    const { clock, nodes, reader } = cluster();
    const requested = (): number =>
      nodes[0]?.calls.filter((path) => path === '/cluster/ha/groups').length ?? 0;
    for (const _ of [1, 2]) assert.equal((await reader.read('haGroups')).state, 'movedToRules');
    assert.equal(requested(), 1);
    await clock.advance(10_000);
    await reader.read('haGroups');
    assert.equal(requested(), 2);
    for (const node of nodes) node.forcedError = failure('connectionRefused');
    await reader.read('haStatus');
    assert.equal((await reader.read('haGroups')).state, 'failed');
  });

  it('picks up a new cluster name after five minutes', async () => {
    const { clock, nodes, raw, reader } = cluster();
    assert.equal(await raw.name(), 'c1');
    await clock.advance(5 * 60_000);
    for (const node of nodes) node.lists = healthyLists('renamed');
    await reader.read('haStatus');
    assert.equal(await raw.name(), 'renamed');
  });

  it('rejects an address that now leads to another cluster', async () => {
    const clock = new FakeClock();
    const proxmox = new FakeProxmox();
    const reader = new VerifiedReader(createReader([proxmox], clock), clock);
    await reader.read('haResources');
    proxmox.lists = healthyLists('OTHER', ['o1', 'o2']);
    await clock.advance(2_000);
    const result = await reader.read('haResources');
    assert.match(
      result.state === 'failed' ? result.error.message : result.state,
      messagePattern(collectMessages.wrongCluster),
    );
  });

  it('waits 300ms for a hanging status, and not at all once it is known to fail', async () => {
    const { clock, nodes, reader } = cluster();
    let fail: (error: Error) => void = () => undefined;
    const hanging = new Promise((_resolve, reject) => {
      fail = reject;
    });
    for (const node of nodes) node.lists['/cluster/status'] = hanging;
    const waitedMs = async (): Promise<number> => {
      const startedMs = clock.now();
      let endedMs = Number.NaN;
      const result = reader.read('nodes').then((answer) => {
        endedMs = clock.now();
        return answer;
      });
      await clock.advance(1_000);
      assert.equal(servedBy(await result), 'n1');
      return endedMs - startedMs;
    };
    assert.equal(await waitedMs(), 300);
    for (const node of nodes) node.lists['/cluster/status'] = never;
    fail(failure('forbidden', 'not for you', 403));
    await clock.advance(0);
    assert.equal(await waitedMs(), 0);
  });
});
