import assert from 'node:assert/strict';
import { clusterMode, isStandalone } from '../../../../src/pve/clusterStatus.ts';
import { CollectedCluster, failure, rowsOf } from './harness.ts';

const lone = { type: 'node', id: 'node/n1', name: 'n1', nodeid: 0, ip: '10.0.0.1', local: 1, online: 1 };
const row = { version: null, quorate: null, level: null, id: null, ip: null, online: true, nodes: null };

describe('a standalone node', () => {
  it('is recognized by a single local row with node ID 0', async () => {
    const cluster = new CollectedCluster();
    cluster.lists['/cluster/status'] = [lone];
    cluster.lists['/cluster/config/nodes'] = [];
    await cluster.round();
    assert.deepEqual(
      [cluster.cluster.mode, cluster.cluster.quorum.state, cluster.cluster.name],
      ['standalone', 'standalone', 'n1'],
    );
  });

  it('clears earlier failures of the votes and quorum device lists', async () => {
    const cluster = new CollectedCluster();
    cluster.lists['/cluster/status'] = [lone];
    cluster.lists['/cluster/config/nodes'] = failure('timeout');
    cluster.lists['/cluster/config/qdevice'] = failure('timeout');
    await cluster.round();
    assert.equal(cluster.section('configNodes').state, 'failed');
    cluster.lists['/cluster/config/nodes'] = [];
    cluster.lists['/cluster/config/qdevice'] = {};
    await cluster.round();
    assert.deepEqual([cluster.section('configNodes').error, cluster.section('qdevice').error], [null, null]);
    cluster.proxmox.calls.length = 0;
    await cluster.round();
    assert.ok(!cluster.proxmox.calls.some((path) => path.startsWith('/cluster/config')));
  });

  const partial: readonly (readonly [what: string, rows: readonly unknown[]])[] = [
    ['lacks its node id', [{ ...lone, nodeid: undefined }]],
    ['has a nonzero node ID', [{ ...lone, nodeid: 3 }]],
    ['is not marked as local', [{ ...lone, local: undefined }]],
    ['comes with entries that are not objects', [lone, 'x', 'y']],
    ['comes with a malformed row', [lone, { type: 5 }]],
  ];
  for (const [what, rows] of partial) {
    it(`is not assumed for a single row that ${what}`, async () => {
      const cluster = new CollectedCluster();
      cluster.lists['/cluster/status'] = rows;
      const status = rowsOf(cluster.lists['/cluster/ha/status/current']);
      delete status[0]?.quorate;
      await cluster.round();
      assert.deepEqual([cluster.cluster.mode, cluster.cluster.quorum.state], ['undefined', 'unknown']);
    });
  }

  it('does not replace a known cluster after one response', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    const whole = cluster.lists['/cluster/status'];
    cluster.lists['/cluster/status'] = [lone];
    cluster.lists['/cluster/config/nodes'] = [];
    await cluster.round();
    assert.deepEqual([cluster.cluster.mode, cluster.records.nodes.length], ['cluster', 3]);
    assert.equal(cluster.section('status').state, 'failed');
    assert.equal(cluster.cluster.quorum.state, 'quorate');
    cluster.lists['/cluster/status'] = whole;
    await cluster.round();
    assert.equal(cluster.cluster.freshness.error, null);
  });

  it('is accepted after repeated responses, because a node can leave its cluster', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    cluster.lists['/cluster/status'] = [lone];
    cluster.lists['/cluster/config/nodes'] = [];
    await cluster.round();
    await cluster.round();
    assert.equal(cluster.cluster.mode, 'cluster');
    await cluster.round();
    assert.deepEqual([cluster.cluster.mode, cluster.records.nodes.length], ['standalone', 1]);
  });

  it('is never inferred from an incomplete status', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    cluster.lists['/cluster/status'] = [{ ...lone, nodeid: 1 }];
    for (let round = 0; round < 5; round += 1) await cluster.round();
    assert.deepEqual([cluster.cluster.mode, cluster.records.nodes.length], ['cluster', 3]);
    assert.equal(cluster.section('status').state, 'failed');
  });
});

describe('a member that has booted without Corosync', () => {
  for (const isColdStart of [false, true]) {
    async function collect(lists: object = {}): Promise<CollectedCluster> {
      const cluster = new CollectedCluster();
      if (!isColdStart) await cluster.round();
      const haStatus = [{ id: 'quorum', type: 'quorum', node: 'n1', quorate: 0 }];
      Object.assign(
        cluster.lists,
        { '/cluster/status': [lone], '/cluster/ha/status/current': haStatus },
        lists,
      );
      for (let round = 0; round < 5; round += 1) await cluster.round();
      return cluster;
    }
    const when = isColdStart ? 'before the first round' : 'while it is watched';

    it(`keeps its peers if that happened ${when}`, async () => {
      const { cluster, records } = await collect();
      assert.deepEqual(
        [cluster.mode, cluster.quorum.state, cluster.quorum.isCorosyncStopped],
        ['cluster', 'notQuorate', true],
      );
      assert.deepEqual(
        records.nodes.map(({ online }) => online),
        [true, false, false],
      );
    });

    it(`has no quorum if that happened ${when} and its configuration is unreadable`, async () => {
      const { cluster } = await collect({ '/cluster/config/nodes': failure('timeout') });
      assert.equal(cluster.quorum.state, 'notQuorate');
    });
  }
});

describe('the mode badge', () => {
  const node = (name: string, nodeid = 1) => ({ ...row, type: 'node', name, nodeid, local: true });
  const named = { ...row, type: 'cluster', name: 'c', nodeid: null, local: null };
  it('is standalone for a single-node cluster, which still has quorum', async () => {
    assert.equal(clusterMode([named, node('a')], 0), 'standalone');
    assert.equal(isStandalone([named, node('a')], 0), false);
    const cluster = new CollectedCluster();
    const status = rowsOf(cluster.lists['/cluster/status']).slice(0, 2);
    cluster.lists['/cluster/status'] = [{ ...status[0], nodes: 1, quorate: 0 }, status[1]];
    cluster.lists['/cluster/ha/status/current'] = [{ id: 'quorum', type: 'quorum', node: 'n1', quorate: 0 }];
    cluster.lists['/cluster/config/nodes'] = [{ node: 'n1', quorum_votes: '1' }];
    await cluster.round();
    const { mode, quorum } = cluster.cluster;
    assert.deepEqual([mode, quorum.state, quorum.expectedVotes], ['standalone', 'notQuorate', 1]);
  });

  it('is undefined for several nodes without a cluster row, and cluster if a node row is missing', () => {
    assert.equal(clusterMode([node('a'), node('b', 2)], 0), 'undefined');
    assert.equal(clusterMode([named, node('a')], 1), 'cluster');
    assert.equal(clusterMode([{ ...named, nodes: 3 }, node('a')], 0), 'cluster');
    assert.equal(clusterMode([named, node('a'), node('b', 2)], 0), 'cluster');
  });
});
