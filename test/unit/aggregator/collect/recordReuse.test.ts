import assert from 'node:assert/strict';
import { CollectedCluster, rowsOf } from './harness.ts';

describe('record reuse across rounds', () => {
  it('keeps the same objects when only counters change', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    const before = cluster.records;
    const rows = structuredClone(rowsOf(cluster.lists['/cluster/resources']));
    cluster.lists['/cluster/resources'] = rows.map((row) => ({ ...row, uptime: 77, netin: 5_000 }));
    await cluster.round();
    const { guests, resources } = cluster.records;
    assert.deepEqual([guests.length, resources.length], [2, 1]);
    assert.ok(guests.every((guest, index) => guest === before.guests[index]));
    assert.equal(resources[0], before.resources[0]);
  });

  it('keeps the progress of a rolling update', async () => {
    const cluster = new CollectedCluster();
    const rollingUpdate = { mode: 'reboot', position: 1, total: 3 };
    await cluster.round();
    cluster.collector.setRollingUpdate({ rollingUpdate });
    await cluster.round();
    assert.deepEqual(cluster.records.clusters[0]?.rollingUpdate, rollingUpdate);
  });

  it('replaces only the guest that changed', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    const before = cluster.records.guests;
    const moved = rowsOf(cluster.lists['/cluster/resources']).find(({ vmid }) => vmid === 101);
    if (moved !== undefined) moved.node = 'n2';
    await cluster.round();
    const [unchanged, changed] = cluster.records.guests;
    assert.equal(unchanged, before[0]);
    assert.deepEqual(changed, { ...before[1], node: 'n2' });
  });

  it('keeps other records when local resources are read', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    await cluster.collector.ensureLocalResources([], 1_000);
    const before = cluster.records;
    Object.assign(cluster.lists, { '/nodes/n1/qemu/100/config': { digest: 'd', scsi0: 'ceph:vm-100' } });
    await cluster.collector.ensureLocalResources([100], 1_000);
    const { resources, nodes, guests } = cluster.records;
    assert.deepEqual(
      guests.map(({ localResources }) => localResources?.storages.map(({ name }) => name)),
      [['ceph'], undefined],
    );
    assert.deepEqual([resources === before.resources, nodes === before.nodes], [true, true]);
    assert.equal(guests[1], before.guests[1]);
  });
});
