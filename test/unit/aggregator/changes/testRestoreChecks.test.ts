import assert from 'node:assert/strict';
import { startRefusal } from '../../../../src/aggregator/changes/checks/restore/copySafety.ts';
import { memoryBlocker } from '../../../../src/aggregator/changes/checks/restore/testRestoreFindings.ts';
import { ClusterProbe } from '../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { sendOperationCall } from '../../../../src/aggregator/changes/workflows/operations/sendOperationCall.ts';
import { isOwnedBy } from '../../../../src/pve/volumeReferences.ts';
import { FakeCluster } from './fakeCluster.ts';

describe('the checks of a test restore', () => {
  it('count the ZFS cache as free memory', async () => {
    const cluster = new FakeCluster();
    const gib = 1024 ** 3;
    cluster.set('/cluster/resources', [
      { type: 'node', id: 'node/pve1', node: 'pve1', status: 'online', maxmem: 64 * gib, mem: 60 * gib },
    ]);
    const check = () => memoryBlocker(new ClusterProbe(cluster.api), 'pve1', 'qemu', { memory: '8192' });
    assert.equal((await check())?.code, 'memory_short');
    cluster.set('/nodes/pve1/rrddata?timeframe=hour&cf=AVERAGE', [{ time: 1, arcsize: 32 * gib }]);
    assert.equal(await check(), null);
  });

  it('start a copy on a storage with its own volume names only if the volume is its own', () => {
    assert.equal(startRefusal({ scsi0: 'drbd:pm-1a2b3c4d_900' }, 900), null);
    assert.notEqual(startRefusal({ scsi0: 'drbd:pm-1a2b3c4d_105' }, 900), null);
    assert.equal(startRefusal({ scsi0: 'san:a7' }, 900, ['san:a7']), null);
    assert.notEqual(startRefusal({ scsi0: 'san:a7' }, 900, ['san:b8']), null);
  });

  it('never let a call name an existing volume', () => {
    const cluster = new FakeCluster();
    const volume = 'nas:105/vm-105-disk-0.raw';
    assert.throws(() => sendOperationCall(cluster, { path: '/nodes/pve1/lxc', params: { rootfs: volume } }));
    assert.throws(() =>
      sendOperationCall(cluster, { path: '/nodes/pve1/qemu/900/config', params: { ide2: volume } }),
    );
  });
});

describe('the deletion of VM 105', () => {
  for (const [volume, isFreed] of [
    ['drbd:pm-1a2b3c4d_105', true],
    ['drbd:pm-1a2b3c4d_106', false],
    ['san:a7', true],
    ['iscsi:0.0.1.scsi-36001', false],
  ] as const)
    it(`${isFreed ? 'may free' : 'keeps'} ${volume}`, () => {
      assert.equal(isOwnedBy(105, { volume, role: 'data' }), isFreed);
    });
});
