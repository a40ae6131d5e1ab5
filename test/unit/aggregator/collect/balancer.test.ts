import assert from 'node:assert/strict';
import { collectMessages } from '../../../../src/aggregator/collect/collectMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { CollectedCluster, FakeProxmox, healthyLists, rowsOf } from './harness.ts';

type Lists = ReturnType<typeof healthyLists>;

/** Returns the same cluster as another node reports it. */
function seenBy(node: string, quorate: 0 | 1): Lists {
  const lists = healthyLists();
  for (const row of rowsOf(lists['/cluster/status'])) {
    if (row.type === 'cluster') row.quorate = quorate;
    else row.local = row.name === node ? 1 : 0;
  }
  for (const row of rowsOf(lists['/cluster/ha/status/current']))
    if (row.type === 'quorum')
      Object.assign(row, { node, quorate, status: quorate === 1 ? 'OK' : 'No quorum!' });
  return lists;
}

/** Polls one address that rotates through these responses, and returns the cluster state after each round. */
async function alternate(responses: readonly Lists[], rounds: number) {
  const cluster = new CollectedCluster(new FakeProxmox());
  const states: string[] = [];
  for (let round = 0; round < rounds; round += 1) {
    cluster.proxmox.lists = responses[round % responses.length] ?? healthyLists();
    await cluster.round();
    const { quorum, freshness } = cluster.cluster;
    states.push(`${quorum.state}${freshness.error === null ? '' : ' failing'}`);
  }
  return { cluster, states };
}

describe('a load balancer in front of a cluster', () => {
  it('reports both sides of a partition as a stable split', async () => {
    const { cluster, states } = await alternate([seenBy('n1', 1), seenBy('n3', 0)], 8);
    assert.deepEqual(states, ['quorate', ...new Array<string>(7).fill('split')]);
    assert.deepEqual(cluster.cluster.quorum.views.map(({ node, quorate }) => `${node} ${quorate}`).sort(), [
      'n1 true',
      'n3 false',
    ]);
    assert.equal(cluster.cluster.quorum.answeringNode, 'n1');
  });

  it('reports no split while the nodes agree, or once they agree again', async () => {
    const { states } = await alternate([seenBy('n1', 1), seenBy('n2', 1)], 6);
    assert.deepEqual(new Set(states), new Set(['quorate']));
    const healed = await alternate([seenBy('n1', 1), seenBy('n3', 0)], 4);
    for (const lists of Array.from({ length: 16 }, () => seenBy('n1', 1))) {
      healed.cluster.proxmox.lists = lists;
      await healed.cluster.round();
    }
    assert.equal(healed.cluster.cluster.quorum.state, 'quorate');
  });

  it('reports a persistent failure that names both clusters behind it', async () => {
    const { cluster, states } = await alternate([healthyLists(), healthyLists('OTHER', ['o1', 'o2'])], 10);
    assert.deepEqual(new Set(states.slice(3)), new Set(['quorate failing']));
    assert.match(
      cluster.cluster.freshness.error?.message ?? '',
      messagePattern(collectMessages.alternatingClusters, {
        expected: collectMessages.clusterWithNodes({ name: 'c1', nodes: 'n1, n2, n3' }),
        other: collectMessages.clusterWithNodes({ name: 'OTHER', nodes: 'o1, o2' }),
      }),
    );
    for (let round = 0; round < 31; round += 1) {
      cluster.proxmox.lists = healthyLists();
      await cluster.round();
    }
    assert.equal(cluster.cluster.freshness.error, null);
  });

  it('distinguishes two identically named clusters by their guests', async () => {
    const site = (name: string): Lists => {
      const lists = healthyLists();
      for (const row of rowsOf(lists['/cluster/resources'])) if (row.type === 'qemu') row.name = name;
      return lists;
    };
    const { cluster, states } = await alternate([site('till-north'), site('till-south')], 8);
    assert.deepEqual(new Set(states.slice(2)), new Set(['quorate failing']));
    assert.equal(cluster.cluster.freshness.error?.message, collectMessages.alternatingGuests());
    // Five minutes of identical responses.
    cluster.proxmox.lists = site('till-south');
    for (let round = 0; round < 152; round += 1) await cluster.round();
    assert.equal(cluster.cluster.freshness.error, null);
    const renamed = await alternate([site('till-north')], 3);
    renamed.cluster.proxmox.lists = site('till-south');
    for (let round = 0; round < 3; round += 1) await renamed.cluster.round();
    assert.equal(renamed.cluster.cluster.freshness.error, null);
  });

  it('is not assumed after a node restart or when guests are recreated', async () => {
    const named = (name: (vmid: unknown) => string | undefined): Lists => {
      const lists = healthyLists();
      for (const row of rowsOf(lists['/cluster/resources']))
        if (row.type === 'qemu') Object.assign(row, { name: name(row.vmid), status: 'unknown' });
      return lists;
    };
    const before = named((vmid) => `web-${vmid}`);
    const started = await alternate([before, named(() => undefined), before, named(() => undefined)], 8);
    assert.deepEqual(new Set(started.states), new Set(['quorate']));
    const recreated = await alternate(
      ['a', 'b', 'c', 'd'].map((name) => named((vmid) => `${name}-${vmid}`)),
      4,
    );
    assert.deepEqual(new Set(recreated.states), new Set(['quorate']));
  });
});
