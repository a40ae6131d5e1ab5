import assert from 'node:assert/strict';
import { CollectedCluster, failure, type ListPath, rowsOf } from './harness.ts';

const paths = { status: '/cluster/status', haStatus: '/cluster/ha/status/current' } as const;

function setQuorate(cluster: CollectedCluster, path: ListPath, quorate: 0 | 1): void {
  for (const row of rowsOf(cluster.lists[path]))
    if (row.type === 'cluster' || row.type === 'quorum') row.quorate = quorate;
}

describe('quorum that returns without a change of members', () => {
  it('is reported in the next round, although the status keeps its cached flag', async () => {
    const cluster = new CollectedCluster();
    for (const path of Object.values(paths)) setQuorate(cluster, path, 0);
    await cluster.round();
    setQuorate(cluster, paths.haStatus, 1);
    await cluster.round();
    assert.equal(cluster.cluster.quorum.state, 'quorate');
  });
});

describe('quorum while a status list is failing', () => {
  for (const [failing, working] of [
    ['status', 'haStatus'],
    ['haStatus', 'status'],
  ] as const) {
    it(`comes from ${working} while ${failing} fails`, async () => {
      const cluster = new CollectedCluster();
      for (const path of Object.values(paths)) setQuorate(cluster, path, 0);
      await cluster.round();
      assert.equal(cluster.cluster.quorum.state, 'notQuorate');
      cluster.lists[paths[failing]] = failure('timeout');
      setQuorate(cluster, paths[working], 1);
      await cluster.round();
      const { quorum, sections } = cluster.cluster;
      assert.deepEqual([quorum.state, quorum.provenance.quorate], ['quorate', paths[working]]);
      assert.equal(sections[working].readAtMs, cluster.clock.now());
      assert.ok((sections[failing].readAtMs ?? 0) < cluster.clock.now());
    });

    it(`is lost if ${working} reports it, regardless of the stale ${failing}`, async () => {
      const cluster = new CollectedCluster();
      await cluster.round();
      cluster.lists[paths[failing]] = failure('timeout');
      setQuorate(cluster, paths[working], 0);
      await cluster.round();
      const { quorum } = cluster.cluster;
      assert.deepEqual([quorum.state, quorum.provenance.quorate], ['notQuorate', paths[working]]);
    });
  }

  it('has no margin while the membership is stale', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    assert.equal(cluster.cluster.quorum.margin, 1);
    cluster.lists['/cluster/status'] = failure('timeout');
    await cluster.round();
    const { state, votes, margin } = cluster.cluster.quorum;
    assert.deepEqual([state, votes, margin], ['quorate', null, null]);
  });

  it('keeps its last value if both lists fail', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    cluster.proxmox.forcedError = failure('connectionRefused');
    await cluster.round();
    const { state, margin } = cluster.cluster.quorum;
    assert.deepEqual([state, margin], ['quorate', 1]);
    assert.equal(cluster.cluster.freshness.error?.code, 'connectionRefused');
  });

  it('stays current while the guest list is stale', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    const beforeMs = cluster.clock.now();
    cluster.lists['/cluster/resources'] = failure('timeout');
    for (const path of Object.values(paths)) setQuorate(cluster, path, 0);
    await cluster.round();
    const { sections, quorum } = cluster.cluster;
    assert.equal(quorum.state, 'notQuorate');
    assert.deepEqual(
      [sections.status.readAtMs, sections.haStatus.readAtMs, sections.resources.readAtMs],
      [cluster.clock.now(), cluster.clock.now(), beforeMs],
    );
  });

  it('trusts the status text for a loss of quorum, but not for its presence', async () => {
    for (const [statusText, statusFlag, expected] of [
      ["No quorum on node 'n1'!", 1, 'notQuorate'],
      ['OK', 1, 'quorate'],
      ['OK', undefined, 'unknown'],
    ] as const) {
      const cluster = new CollectedCluster();
      for (const row of rowsOf(cluster.lists[paths.status]))
        if (row.type === 'cluster') row.quorate = statusFlag;
      for (const row of rowsOf(cluster.lists[paths.haStatus]))
        if (row.type === 'quorum') Object.assign(row, { quorate: undefined, status: statusText });
      await cluster.round();
      assert.equal(cluster.cluster.quorum.state, expected, statusText);
    }
  });
});
