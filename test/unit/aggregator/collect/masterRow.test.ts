import assert from 'node:assert/strict';
import { CollectedCluster, rowsOf } from './harness.ts';

const path = '/cluster/ha/status/current';

function without(cluster: CollectedCluster, type: string): void {
  cluster.lists[path] = rowsOf(cluster.lists[path]).filter((row) => row.type !== type);
}

describe('HA master and fencing states', () => {
  it('are absent if a complete status has no such rows', async () => {
    const cluster = new CollectedCluster();
    without(cluster, 'master');
    without(cluster, 'fencing');
    await cluster.round();
    assert.deepEqual(
      [cluster.cluster.master.state, cluster.cluster.fencing.state],
      ['neverUsed', 'unsupported'],
    );
  });

  for (const type of ['master', 'fencing'] as const) {
    it(`are unknown if the ${type} row may be the malformed one`, async () => {
      const cluster = new CollectedCluster();
      for (const row of rowsOf(cluster.lists[path])) if (row.type === type) row.type = 7;
      await cluster.round();
      assert.equal(cluster.cluster[type].state, 'unknown');
    });

    it(`are unknown if both the quorum row and the ${type} row are missing`, async () => {
      const cluster = new CollectedCluster();
      without(cluster, type);
      without(cluster, 'quorum');
      await cluster.round();
      assert.equal(cluster.cluster[type].state, 'unknown');
    });
  }

  it('include when HA was last armed only if that was observed', async () => {
    const disarm = (cluster: CollectedCluster): void => {
      const row = rowsOf(cluster.lists[path]).find(({ type }) => type === 'fencing');
      Object.assign(row ?? {}, { 'armed-state': 'disarmed' });
    };
    const found = new CollectedCluster();
    disarm(found);
    await found.round();
    await found.round();
    assert.equal(found.cluster.fencing.lastArmedMs, null);
    const seen = new CollectedCluster();
    await seen.round();
    const armedMs = seen.clock.now();
    disarm(seen);
    await seen.round();
    await seen.round();
    const { sinceMs, lastArmedMs } = seen.cluster.fencing;
    assert.deepEqual([sinceMs, lastArmedMs], [armedMs + 2_000, armedMs]);
  });

  it('are unknown if the status has entries that are not objects', async () => {
    const cluster = new CollectedCluster();
    without(cluster, 'master');
    rowsOf(cluster.lists[path]).push('master' as unknown as Record<string, unknown>);
    await cluster.round();
    assert.equal(cluster.cluster.master.state, 'unknown');
  });
});
