import assert from 'node:assert/strict';
import { fleetError } from '../../../src/client/clientError.ts';
import type { Cluster } from '../../../src/contract/model/cluster.ts';
import { FleetStore } from '../../../src/domain/store/fleetStore.ts';
import {
  buildCluster,
  buildDelta,
  buildFleet,
  buildNode,
  buildSnapshot,
  builtAtMs,
  joinFleets,
} from '../../support/fleetBuilders.ts';

/** Returns the cluster as a server reports it right after starting. */
function unread(key: string, over: Partial<Cluster['freshness']> = {}): Cluster {
  const cluster = buildCluster(key);
  return {
    ...cluster,
    quorum: { ...cluster.quorum, state: 'unknown', votes: null },
    freshness: {
      lastSuccessMs: null,
      lastAttemptMs: null,
      consecutiveFailures: 0,
      intervalMs: 5_000,
      error: null,
      ...over,
    },
  };
}

function known(): FleetStore {
  const store = new FleetStore();
  store.applySnapshot(
    buildSnapshot(joinFleets(buildFleet('prod'), buildFleet('lab')), { epoch: 'first', seq: 9 }),
    builtAtMs,
  );
  return store;
}

/** Returns the store after the server has restarted and has not polled any cluster yet. */
function restarted(): FleetStore {
  const store = known();
  store.applySnapshot(
    buildSnapshot({ clusters: [unread('prod'), unread('lab')] }, { epoch: 'second', seq: 0 }),
    builtAtMs,
  );
  return store;
}

describe('fleet store', () => {
  it('keeps its data while a restarted server has not polled yet', () => {
    const before = known();
    const store = restarted();
    for (const list of ['nodes', 'resources', 'guests', 'rules'] as const)
      assert.deepEqual([...store.list(list).keys()].sort(), [...before.list(list).keys()].sort());
    assert.equal(store.list('clusters').get('cluster:prod')?.quorum.state, 'quorate');
  });

  it('keeps the last success time and records the new poll error', () => {
    const store = restarted();
    const error = fleetError('timeout', 'no answer');
    store.applyDelta(
      buildDelta(1, { clusters: [unread('prod', { consecutiveFailures: 2, error })] }, [], {
        epoch: 'second',
      }),
      builtAtMs,
    );
    const cluster = store.list('clusters').get('cluster:prod');
    assert.equal(cluster?.freshness.lastSuccessMs, buildCluster('prod').freshness.lastSuccessMs);
    assert.equal(cluster?.freshness.error?.code, 'timeout');
    assert.equal(cluster?.freshness.consecutiveFailures, 2);
    assert.ok(store.list('guests').size > 0);
  });

  it("drops a cluster's outdated records once the restarted server has polled that cluster", () => {
    const store = restarted();
    const removed: string[] = [];
    store.onDidChange((change) => removed.push(...change.removed));
    store.applyDelta(
      buildDelta(
        1,
        { clusters: [buildCluster('prod')], nodes: [buildNode('pve1', { cluster: 'prod' })] },
        [],
        {
          epoch: 'second',
        },
      ),
      builtAtMs,
    );
    assert.deepEqual([...store.idsOf('prod', 'nodes')], ['node:prod/pve1']);
    assert.equal(store.idsOf('prod', 'guests').size, 0);
    assert.equal(store.idsOf('lab', 'nodes').size, 3);
    assert.ok(removed.includes('node:prod/pve2') && !removed.includes('node:prod/pve1'));
  });

  it('keeps a list until the restarted server can load it', () => {
    const store = restarted();
    const cluster = buildCluster('prod');
    const failed = { state: 'failed', readAtMs: null, error: null, droppedRows: 0 } as const;
    store.applyDelta(
      buildDelta(
        1,
        { clusters: [{ ...cluster, sections: { ...cluster.sections, resources: failed } }] },
        [],
        {
          epoch: 'second',
        },
      ),
      builtAtMs,
    );
    assert.equal(store.idsOf('prod', 'guests').size, 3);
    assert.equal(store.idsOf('prod', 'nodes').size, 0);
    store.applyDelta(buildDelta(2, { clusters: [cluster] }, [], { epoch: 'second' }), builtAtMs);
    assert.equal(store.idsOf('prod', 'guests').size, 0);
  });

  it('keeps guests while the restarted server is still loading their list', () => {
    const store = restarted();
    const cluster = buildCluster('prod');
    const pending = { state: 'notLoaded', readAtMs: null, error: null, droppedRows: 0 } as const;
    const loading = { ...cluster, sections: { ...cluster.sections, resources: pending } };
    store.applyDelta(buildDelta(1, { clusters: [loading] }, [], { epoch: 'second' }), builtAtMs);
    assert.equal(store.idsOf('prod', 'guests').size, 3);
    store.applyDelta(buildDelta(2, { clusters: [cluster] }, [], { epoch: 'second' }), builtAtMs);
    assert.equal(store.idsOf('prod', 'guests').size, 0);
  });

  it('drops a cluster that the restarted server does not have', () => {
    const store = known();
    store.applySnapshot(buildSnapshot({ clusters: [unread('lab')] }, { epoch: 'second', seq: 0 }), builtAtMs);
    assert.deepEqual([...store.list('clusters').keys()], ['cluster:lab']);
    assert.equal(store.idsOf('prod', 'nodes').size, 0);
    assert.equal(store.idsOf('lab', 'nodes').size, 3);
  });

  it('applies an empty snapshot from the same server run', () => {
    const store = known();
    store.applySnapshot(
      buildSnapshot({ clusters: [unread('prod')] }, { epoch: 'first', seq: 10 }),
      builtAtMs,
    );
    assert.equal(store.list('nodes').size, 0);
  });
});
