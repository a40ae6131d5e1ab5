import assert from 'node:assert/strict';
import { CollectedCluster, rowsOf } from './harness.ts';

describe('a quorum device', () => {
  it('is read as soon as the cluster configuration changes', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    await cluster.round();
    assert.equal(cluster.cluster.quorum.device.state, 'none');
    cluster.lists['/cluster/config/qdevice'] = { State: 'Connected', Algorithm: 'Fifty-Fifty split' };
    const [status] = rowsOf(cluster.lists['/cluster/status']);
    Object.assign(status ?? {}, { version: Number(status?.version) + 1 });
    await cluster.round();
    await cluster.round();
    assert.equal(cluster.cluster.quorum.device.state, 'connected');
  });
});
