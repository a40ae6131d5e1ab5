import assert from 'node:assert/strict';
import { collectMessages } from '../../../../src/aggregator/collect/collectMessages.ts';
import { EndpointSet } from '../../../../src/aggregator/collect/endpoints/endpointSet.ts';
import { fingerprintCluster } from '../../../../src/aggregator/collect/model/duplicates.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { CollectedCluster, FakeProxmox, failure, healthyLists, rowsOf } from './harness.ts';

function other(): FakeProxmox {
  const lists = healthyLists('OTHER', ['o1', 'o2']);
  const resources = rowsOf(lists['/cluster/resources']);
  resources.push({ type: 'qemu', vmid: 900, node: 'o1', status: 'running', name: 'theirs' });
  return new FakeProxmox(lists, 'o1:8006');
}

describe('an address of another cluster', () => {
  it('fails with an error that names both clusters', async () => {
    const cluster = new CollectedCluster(new FakeProxmox(), other());
    await cluster.round();
    const [first, second] = cluster.cluster.endpoints;
    assert.deepEqual([first?.state, second?.state], ['responding', 'failing']);
    assert.match(
      second?.error?.message ?? '',
      messagePattern(collectMessages.wrongCluster, {
        actual: collectMessages.clusterWithNodes({ name: 'OTHER', nodes: 'o1, o2' }),
        expected: collectMessages.clusterWithNodes({ name: 'c1', nodes: 'n1, n2, n3' }),
      }),
    );
    assert.equal(cluster.cluster.quorum.state, 'quorate');
  });

  it('does not take over when the correct address fails', async () => {
    const cluster = new CollectedCluster(new FakeProxmox(), other());
    await cluster.round();
    cluster.proxmox.forcedError = failure('connectionRefused');
    for (let round = 0; round < 3; round += 1) await cluster.round();
    assert.equal(cluster.cluster.freshness.error?.code, 'connectionRefused');
    assert.equal(cluster.cluster.name, 'c1');
    assert.deepEqual(
      cluster.records.guests.map(({ vmid }) => vmid),
      [100, 101],
    );
    cluster.proxmox.forcedError = null;
    await cluster.round();
    assert.equal(cluster.cluster.freshness.error, null);
  });

  it('is detected by node names, and then by node addresses', async () => {
    const members = new FakeProxmox(healthyLists('c1', ['a1', 'a2']));
    const addresses = new FakeProxmox(healthyLists());
    for (const row of rowsOf(addresses.lists['/cluster/status']))
      if (typeof row.ip === 'string') row.ip = row.ip.replace('10.0.0', '10.9.9');
    const cluster = new CollectedCluster(new FakeProxmox(), members, addresses);
    await cluster.round();
    assert.deepEqual(
      cluster.cluster.endpoints.map(({ state }) => state),
      ['responding', 'failing', 'failing'],
    );
  });

  it('is not assumed when a cluster grows, is renamed or sends a partial status', async () => {
    const first = new FakeProxmox();
    const second = new FakeProxmox();
    const cluster = new CollectedCluster(first, second);
    await cluster.round();
    for (const proxmox of [first, second]) proxmox.lists = healthyLists('renamed', ['n1', 'n2', 'n3', 'n4']);
    await cluster.round();
    assert.deepEqual([cluster.cluster.name, cluster.cluster.freshness.error], ['renamed', null]);
    second.lists['/cluster/status'] = [{ type: 'node', name: 'z', nodeid: 3, local: 1, online: 1 }];
    await cluster.round();
    assert.deepEqual(
      cluster.cluster.endpoints.map(({ error }) => error),
      [null, null],
    );
  });

  it('adds no records when the only address switches clusters', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    const { lists } = cluster.proxmox;
    for (let round = 0; round < 3; round += 1) {
      cluster.proxmox.lists = other().lists;
      await cluster.round();
      assert.match(
        cluster.cluster.freshness.error?.message ?? '',
        messagePattern(collectMessages.wrongCluster),
      );
      assert.equal(cluster.cluster.quorum.respondingNode, 'n1');
      assert.deepEqual(
        cluster.records.guests.map(({ vmid, node }) => [vmid, node]),
        [
          [100, 'n1'],
          [101, 'n1'],
        ],
      );
    }
    cluster.proxmox.lists = lists;
    await cluster.round();
    assert.equal(cluster.cluster.freshness.error, null);
  });

  it('adds no records from a late list', async () => {
    const cluster = new CollectedCluster();
    await cluster.round();
    const theirs = other().lists;
    let answer: (rows: unknown) => void = () => undefined;
    cluster.proxmox.lists = {
      ...theirs,
      '/cluster/resources': new Promise((resolve) => {
        answer = resolve;
      }),
    };
    const round = cluster.collector.round();
    await cluster.clock.advance(5_000);
    await round;
    answer(theirs['/cluster/resources']);
    await cluster.clock.advance(100);
    assert.deepEqual(
      cluster.records.guests.map(({ vmid }) => vmid),
      [100, 101],
    );
  });

  it('is used again once it leads to the right cluster', async () => {
    const second = other();
    const cluster = new CollectedCluster(new FakeProxmox(), second);
    await cluster.round();
    second.lists = healthyLists();
    for (let round = 0; round < 10; round += 1) await cluster.round();
    assert.equal(cluster.cluster.endpoints[1]?.state, 'standby');
  });

  it('does not mark its cluster as a duplicate', async () => {
    const theirs = new CollectedCluster(other());
    const ours = new CollectedCluster(new FakeProxmox(), other());
    await Promise.all([theirs.round(), ours.round()]);
    assert.deepEqual(fingerprintCluster(theirs.records)?.urls, ['https://h1:8006']);
    assert.deepEqual(fingerprintCluster(ours.records)?.urls, ['https://h1:8006']);
  });

  it('is never written to', async () => {
    const proxmox = other();
    let writes = 0;
    proxmox.write = () => {
      writes += 1;
      return Promise.resolve(null);
    };
    const right = new FakeProxmox();
    const slot = (reader: FakeProxmox, endpointId: number) => ({
      endpointId,
      url: 'https://h:8006',
      tls: 'verified' as const,
      canLockAccount: false,
      reader,
    });
    const endpoints = new EndpointSet([slot(right, 1), slot(proxmox, 2)], new FakeClock());
    await endpoints.get('/cluster/status');
    right.write = () => Promise.reject(failure('connectionRefused'));
    await assert.rejects(endpoints.write('POST', '/nodes/n1/qemu/100/config', {}));
    assert.equal(writes, 0);
  });
});

/** Returns an identically configured cluster with other guests and another CA. */
function twin(): FakeProxmox {
  const lists = healthyLists();
  rowsOf(lists['/cluster/resources']).push({
    type: 'qemu',
    vmid: 900,
    node: 'n1',
    status: 'running',
    name: 'theirs',
  });
  return withAuthority(new FakeProxmox(lists, 'twin:8006'), 'BB:02');
}

function withAuthority(proxmox: FakeProxmox, fingerprint: string): FakeProxmox {
  Object.assign(proxmox.lists, {
    '/nodes/n1/certificates/info': [{ filename: 'pve-root-ca.pem', fingerprint }],
  });
  return proxmox;
}

describe('an address of an identically configured cluster', () => {
  it('fails and does not take over', async () => {
    const cluster = new CollectedCluster(withAuthority(new FakeProxmox(), 'AA:01'), twin());
    await cluster.round();
    assert.deepEqual(
      cluster.cluster.endpoints.map(({ state }) => state),
      ['responding', 'failing'],
    );
    assert.match(
      cluster.cluster.endpoints[1]?.error?.message ?? '',
      messagePattern(collectMessages.differentCa),
    );
    cluster.proxmox.forcedError = failure('connectionRefused');
    for (let round = 0; round < 3; round += 1) await cluster.round();
    assert.equal(cluster.cluster.freshness.error?.code, 'connectionRefused');
    assert.deepEqual(
      cluster.records.guests.map(({ vmid }) => vmid),
      [100, 101],
    );
  });

  it('is not assumed when the CA is replaced or not reported', async () => {
    const first = withAuthority(new FakeProxmox(), 'AA:01');
    const second = new FakeProxmox();
    second.forcedError = failure('connectionRefused');
    const cluster = new CollectedCluster(first, second);
    await cluster.round();
    withAuthority(first, 'CC:03');
    withAuthority(second, 'CC:03');
    second.forcedError = null;
    for (let round = 0; round < 10; round += 1) await cluster.round();
    assert.equal(cluster.cluster.endpoints[1]?.state, 'standby');
    const silent = new CollectedCluster(withAuthority(new FakeProxmox(), 'AA:01'), new FakeProxmox());
    await silent.round();
    assert.equal(silent.cluster.endpoints[1]?.state, 'standby');
  });
});
