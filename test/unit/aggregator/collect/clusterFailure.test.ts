import assert from 'node:assert/strict';
import type { FleetError } from '../../../../src/contract/model/fleetError.ts';
import type { HttpFailureCode } from '../../../../src/http/httpFailure.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { CollectedCluster, createReader, FakeProxmox, failure, type ListPath, rowsOf } from './harness.ts';

/** Failures that can affect a single list, for example through a proxy rule. */
const listFailures: readonly HttpFailureCode[] = [
  'timeout',
  'connectionReset',
  'invalidJson',
  'htmlInsteadOfJson',
  'unauthorized',
  'redirected',
];
const connectionFailures: readonly HttpFailureCode[] = [
  'connectionRefused',
  'hostNotFound',
  'unreachable',
  'tlsUntrusted',
  'tlsFingerprintMismatch',
];

async function flush(): Promise<void> {
  await new FakeClock().advance(0);
}

describe('a list that fails', () => {
  for (const code of listFailures) {
    it(`with ${code} does not affect the other lists`, async () => {
      const proxmox = new FakeProxmox();
      const reader = createReader([proxmox]);
      proxmox.lists['/cluster/ha/rules'] = failure(code);
      assert.equal((await reader.read('haRules')).state, 'failed');
      await flush();
      assert.equal(reader.clusterFailure, null);
      assert.equal((await reader.read('haRules')).state, 'failed');
      await flush();
      assert.equal(reader.clusterFailure, null);
      assert.equal((await reader.read('status')).state, 'read');
    });

    it(`with ${code} fails the cluster if another list fails too`, async () => {
      const proxmox = new FakeProxmox();
      const reader = createReader([proxmox]);
      proxmox.forcedError = failure(code);
      await reader.read('haRules');
      await flush();
      assert.equal(reader.clusterFailure?.code, code);
    });
  }

  for (const code of connectionFailures) {
    it(`with ${code} fails the cluster immediately`, async () => {
      const proxmox = new FakeProxmox();
      const reader = createReader([proxmox]);
      proxmox.forcedError = failure(code);
      await reader.read('haRules');
      assert.equal(reader.clusterFailure?.code, code);
      assert.equal(proxmox.calls.length, 1);
    });
  }

  it('no longer fails the cluster after any response', async () => {
    const proxmox = new FakeProxmox();
    const reader = createReader([proxmox]);
    proxmox.forcedError = failure('timeout');
    await Promise.all([reader.read('status'), reader.read('haStatus')]);
    assert.equal(reader.clusterFailure?.code, 'timeout');
    proxmox.forcedError = null;
    await reader.read('haRules');
    assert.equal(reader.clusterFailure, null);
  });

  it('with a rejected credential fails the cluster only if the status or version is rejected too', async () => {
    const proxmox = new FakeProxmox();
    const reader = createReader([proxmox]);
    for (const path of ['/cluster/ha/rules', '/cluster/ha/groups'] as const satisfies ListPath[])
      proxmox.lists[path] = failure('unauthorized', 'no', 401);
    await Promise.all([reader.read('haRules'), reader.read('haGroups')]);
    await flush();
    assert.equal(reader.clusterFailure, null);
    proxmox.lists['/version'] = failure('unauthorized', 'no', 401);
    await reader.read('haRules');
    await flush();
    assert.equal((reader.clusterFailure as FleetError | null)?.code, 'unauthorized');
  });

  it('with a rejected credential does not trigger the long backoff by itself', async () => {
    const cluster = new CollectedCluster();
    cluster.lists['/cluster/ha/status/current'] = failure('unauthorized', 'no', 401);
    assert.equal((await cluster.round()).outcome, 'partial');
    cluster.proxmox.forcedError = failure('unauthorized', 'no', 401);
    assert.equal((await cluster.round()).outcome, 'refused');
  });

  it('leaves no error once the list is no longer needed', async () => {
    const cluster = new CollectedCluster();
    const [node] = rowsOf(cluster.lists['/cluster/resources']);
    if (node !== undefined) node.hastate = 'maintenance';
    cluster.lists['/cluster/ha/status/manager_status'] = failure('timeout');
    await cluster.round();
    await cluster.round();
    assert.equal(cluster.section('managerStatus').state, 'failed');
    if (node !== undefined) node.hastate = 'online';
    await cluster.round();
    await cluster.round();
    assert.equal(cluster.section('managerStatus').error, null);
  });

  it('increments the failure count in the same round', async () => {
    const cluster = new CollectedCluster();
    assert.equal((await cluster.round()).outcome, 'complete');
    cluster.proxmox.forcedError = failure('unauthorized', 'no', 401);
    for (const count of [1, 2]) {
      const { records } = await cluster.round();
      const { error, consecutiveFailures } = records.clusters[0]?.freshness ?? {};
      assert.deepEqual([error?.code, consecutiveFailures], ['unauthorized', count]);
      assert.equal(cluster.cluster.freshness.consecutiveFailures, count);
    }
    cluster.proxmox.forcedError = null;
    await cluster.round();
    assert.equal(cluster.cluster.freshness.consecutiveFailures, 0);
  });
});
