import assert from 'node:assert/strict';
import { localZfs } from '../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { WatchedCluster } from '../support/alarmSimulation/watchedCluster.ts';
import { putGuest } from '../support/putGuest.ts';

describe('simulated HA', () => {
  let cluster: WatchedCluster;
  const nodeAt = (index: number): string => cluster.nodes[index] ?? '';
  const put = (vmid: number, storage: string) =>
    putGuest(cluster.actualState, { vmid, storage, node: nodeAt(2), ha: { state: 'started' } });
  beforeEach(() => {
    cluster = new WatchedCluster({
      startsIdle: true,
      release: '8.4',
      customize: (spec) => ({ ...spec, storages: [...spec.storages, localZfs] }),
    });
  });
  afterEach(() => cluster.dispose());

  it('starts a guest with a local disk only on a node with a replica', async () => {
    const local = put(7000, 'local-zfs');
    const replicated = put(7001, 'local-zfs');
    cluster.actualState.replications.push({ guest: 7001, target: nodeAt(1), lastSync: 1, failCount: 0 });
    await cluster.run(60_000);
    assert.equal(local.status, 'running');
    cluster.command((behavior, nowMs) => behavior.setNodePower(nodeAt(2), false, nowMs));
    await cluster.run(600_000);
    assert.deepEqual([local.status, replicated.status], ['stopped', 'running']);
    assert.equal(cluster.actualState.store.guestNodes.get(7001), nodeAt(1));
  });

  it('moves a guest that joins an existing group', async () => {
    const { store } = cluster.actualState;
    put(7000, cluster.actualState.storages.find(({ shared }) => shared)?.storage ?? '');
    await cluster.post('operator', '/cluster/ha/groups', { group: 'first', nodes: nodeAt(0) });
    await cluster.run(60_000);
    await cluster.operatorApi.write('PUT', '/cluster/ha/resources/vm:7000', { group: 'first' });
    await cluster.run(180_000);
    assert.equal(store.guestNodes.get(7000), nodeAt(0));
  });
});
