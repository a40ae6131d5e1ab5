import assert from 'node:assert/strict';
import { CollectedCluster, rowsOf } from './harness.ts';

describe('HA groups that were migrated to rules', () => {
  const path = '/cluster/ha/groups';
  const rounds = async (cluster: CollectedCluster, count: number): Promise<void> => {
    for (let round = 0; round < count; round += 1) await cluster.round();
  };

  it('are requested once', async () => {
    const cluster = new CollectedCluster();
    await rounds(cluster, 20);
    assert.equal(cluster.proxmox.calls.filter((call) => call === path).length, 1);
    assert.equal(cluster.section('haGroups').state, 'movedToRules');
  });

  it('are requested again when a resource names a group', async () => {
    const cluster = new CollectedCluster();
    await rounds(cluster, 2);
    cluster.lists[path] = [{ group: 'old', nodes: 'n1' }];
    for (const resource of rowsOf(cluster.lists['/cluster/ha/resources'])) resource.group = 'old';
    await rounds(cluster, 7);
    assert.equal(cluster.section('haGroups').state, 'read');
  });
});
