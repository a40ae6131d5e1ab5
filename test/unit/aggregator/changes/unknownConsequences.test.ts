import assert from 'node:assert/strict';
import { previewConsequences } from '../../../../src/aggregator/changes/checks/consequences/previewConsequences.ts';
import { ClusterProbe } from '../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import {
  WatchedCluster,
  type WatchedClusterOptions,
} from '../../../support/alarmSimulation/watchedCluster.ts';

/** Previews a new pool and a disk move for one guest, and a new guest, before the collector has read the cluster. */
async function previewCodes(failingPath: RegExp, options: WatchedClusterOptions = {}): Promise<string[]> {
  const cluster = new WatchedCluster({
    ha: 0,
    ...options,
    startsIdle: true,
    intercept: async (path, respond) => {
      if (failingPath.test(path)) throw new HttpFailure('forbidden', 'the cluster', 'denied');
      return respond();
    },
  });
  const vmid = cluster.guests.find(({ type }) => type === 'qemu')?.vmid;
  try {
    const { consequences } = await previewConsequences(
      {
        guests: [{ vmid: 9999, kind: 'qemu', name: null, node: cluster.nodes[0] ?? '', config: {} }],
        steps: [
          { operation: 'set_pool', vmid, options: { pool: 'other' } },
          { operation: 'move_disk', vmid, options: { disk: 'scsi0', storage: 'local' } },
        ],
      },
      {
        probe: new ClusterProbe(cluster.intentCluster.api),
        sources: { readSnapshot: async () => null, readAddresses: async () => [] },
        nowMs: cluster.clock.now(),
      },
    );
    return [...new Set(consequences.map(({ code }) => code))];
  } finally {
    await cluster.dispose();
  }
}

describe('a preview with missing data', () => {
  for (const [path, code] of [
    [/\/cluster\/backup/, 'backup_jobs_unknown'],
    [/\/replication/, 'replication_unknown'],
    [/\/pending/, 'consequences_unknown'],
    [/\/cluster\/resources/, 'consequences_unknown'],
    [/\/ha\/resources/, 'failover_capacity_unknown'],
  ] as const)
    it(`reports ${code} without ${path}`, async () => assert.deepEqual(await previewCodes(path), [code]));

  it('does not pass a cluster with HA whose load is unknown', async () => {
    assert.deepEqual(await previewCodes(/^$/, { ha: 3 }), ['failover_capacity_unknown']);
  });

  it('needs neither HA nor replication on a single node', async () => {
    assert.deepEqual(await previewCodes(/\/ha\/|\/replication/, { nodes: 1 }), []);
  });
});
