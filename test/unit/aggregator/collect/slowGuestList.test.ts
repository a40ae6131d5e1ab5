import assert from 'node:assert/strict';
import { clusterRecordMessages } from '../../../../src/aggregator/collect/model/clusterRecordMessages.ts';
import { CollectedCluster, FakeProxmox, failure, healthyLists, never, rowsOf } from './harness.ts';

/** Makes the other nodes report this node as offline and fenced. */
function loseNode(lists: ReturnType<typeof healthyLists>, name: string): void {
  for (const row of rowsOf(lists['/cluster/status'])) if (row.name === name) row.online = 0;
  lists['/cluster/ha/status/manager_status'] = {
    manager_status: { node_status: { n1: 'online', n2: 'online', [name]: 'fence' } },
  };
}

describe('a cluster whose guest list cannot be read', () => {
  for (const [how, answer] of [
    ['fails', failure('timeout')],
    ['hangs', never],
  ] as const) {
    it(`still reports a node failure and its fencing (the list ${how})`, async () => {
      const cluster = new CollectedCluster();
      await cluster.round();
      cluster.lists['/cluster/resources'] = answer;
      const round = async (): Promise<void> => {
        await cluster.clock.advance(2_000);
        const ended = cluster.collector.round();
        await cluster.clock.advance(1_500);
        await ended;
      };
      await round();
      loseNode(cluster.lists, 'n3');
      await round();
      const node = () => cluster.records.nodes.find(({ name }) => name === 'n3');
      assert.equal(node()?.online, false);
      await round();
      assert.equal(node()?.haState, 'fence');
      assert.equal(cluster.cluster.freshness.error, null);
      assert.equal(cluster.cluster.freshness.consecutiveFailures, 0);
      assert.equal(cluster.cluster.quorum.state, 'quorate');
      assert.equal(cluster.records.guests.length, 2);
    });
  }
});

describe('a rolling upgrade', () => {
  it('keeps the rules while an older node responds, and drops them when they are deleted', async () => {
    const newer = new FakeProxmox();
    const older = new FakeProxmox(healthyLists(), 'n2:8006');
    older.lists['/version'] = { version: '8.4.14' };
    older.lists['/cluster/ha/rules'] = failure('httpError', 'not implemented', 501);
    older.lists['/cluster/ha/groups'] = [{ group: 'web', nodes: 'n1:2,n2' }];
    const cluster = new CollectedCluster(newer, older);
    await cluster.round();
    assert.equal(cluster.records.rules.length, 1);
    newer.forcedError = failure('connectionRefused');
    for (let round = 0; round < 3; round += 1) await cluster.round();
    assert.equal(cluster.cluster.pveVersion, '8.4.14');
    assert.equal(cluster.records.rules.length, 1);
    assert.equal(cluster.section('haRules').state, 'failed');
    assert.equal(cluster.section('haRules').error?.message, clusterRecordMessages.olderNode());
    assert.equal(cluster.cluster.freshness.error, null);
    older.lists['/cluster/ha/rules'] = [];
    await cluster.round();
    assert.deepEqual([cluster.records.rules.length, cluster.section('haRules').state], [0, 'read']);
  });
});
