import assert from 'node:assert/strict';
import { ClusterProbe } from '../../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { suggestPlacement } from '../../../../../src/aggregator/changes/workflows/documents/forms/suggestPlacement.ts';
import { readPredictionSnapshot } from '../../../../../src/aggregator/serve/routes/readPredictionSnapshot.ts';
import { predictFailure } from '../../../../../src/domain/prediction/predictFailure.ts';
import { RollingRig } from '../../../../support/rollingSimulation/rollingRig.ts';

/** Returns a cluster in which n2 is empty, and therefore the best target. */
function startRig(): Promise<RollingRig> {
  return RollingRig.start({
    timings: { stopAllMs: 90_000 },
    guests: [
      { vmid: 100, node: 'n3', ha: { state: 'started' } },
      { vmid: 101, node: 'n1', memoryGib: 64, ha: { state: 'started' } },
    ],
  });
}

async function placements(rig: RollingRig) {
  const { intent, cluster } = rig.second;
  const drain = await rig.settle(intent.operate.drainPlan(cluster, 'n3', null));
  const request = { kind: 'qemu', memory_mib: 1024, disk_gb: 8 } as const;
  const { nodes } = await rig.settle(suggestPlacement(cluster.api, request, null));
  return {
    drainTarget: drain.steps[0]?.target,
    canCreate: nodes.find(({ value }) => value === 'n2')?.unavailableReason === null,
    migration: (await rig.second.check({ operation: 'migrate', vmid: 100, options: { target: 'n2' } }))
      .verdict,
  };
}

async function whatIfN3Fails(rig: RollingRig) {
  const source = { collector: rig.cluster.collector, maxAgeMs: 5_000, waitMs: 2_000 };
  const snapshot = await rig.settle(readPredictionSnapshot(source, 'sim', ['n3']));
  const { quorum, resources } = predictFailure(snapshot ?? assert.fail(), ['n3'], new Set());
  return [quorum.remainsQuorate, resources.find(({ sid }) => sid === 'vm:100')?.outcome];
}

const excluded = { drainTarget: 'n1', canCreate: false, migration: 'refused' };

describe('placement', () => {
  it('excludes the node of a rolling update until the run has ended', async () => {
    const rig = await startRig();
    await rig.begin({ mode: 'update', nodes: ['n2'] });
    await rig.until(({ state }) => state === 'waiting_for_user');
    assert.deepEqual([await placements(rig), await whatIfN3Fails(rig)], [excluded, [true, 'unknown']]);
    await rig.control({ action: 'cancel' });
    await rig.until(({ state }) => state === 'cancelled');
    assert.deepEqual(
      [await placements(rig), await whatIfN3Fails(rig)],
      [{ drainTarget: 'n2', canCreate: true, migration: 'ready' }, [true, 'recovers']],
    );
  });

  it('recognizes a shutdown although the node no longer reports its time', async () => {
    const rig = await startRig();
    const { faults, intentCluster, actualState, clock } = rig.cluster;
    const outage = () => rig.settle(new ClusterProbe(intentCluster.api).pendingOutage('n2'));
    faults.set({ kind: '500', path: '/nodes/n2/time' });
    rig.rebootDirectly('n2');
    assert.equal(await outage(), 'shuttingDown');
    actualState.tasks.start('n2', 'startall', '', clock.now() + 60_000);
    assert.equal(await outage(), null);
  });

  it('excludes a node that is shutting down', async () => {
    const rig = await startRig();
    rig.rebootDirectly('n2');
    assert.deepEqual(await placements(rig), excluded);
    await rig.cluster.run(40_000);
    assert.equal((await whatIfN3Fails(rig))[0], false);
  });
});
