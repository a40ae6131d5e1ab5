import assert from 'node:assert/strict';
import { fleetUpdatesSchema } from '../../../src/contract/model/updateStatus.ts';
import { bootKernel, installUpdates, publishUpdates } from '../../../src/simulator/world/packages.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { serviceKey } from '../harness.ts';
import { startTwoClusters, type TwoClusterService } from '../recovery/twoClusterHarness.ts';

describe('GET /fleet/updates', () => {
  let service: TwoClusterService;
  before(async () => {
    service = await startTwoClusters();
  });
  after(() => service.stop());

  const get = (query: string) => service.request(serviceKey, 'GET', `/fleet/updates?${query}`);
  /** Reads all nodes again. A slow machine needs several requests. */
  async function read(cluster: string) {
    for (let maxAgeSeconds = 0; ; maxAgeSeconds = 3_600) {
      const reply = parseResponse(
        fleetUpdatesSchema,
        (await get(`cluster=${cluster}&maxAgeSeconds=${maxAgeSeconds}`)).json(),
      );
      const status = reply.clusters[0] ?? assert.fail();
      if (!status.isLoading) return status;
    }
  }

  it('follows a node through a kernel update, and recognizes a pinned kernel after a reboot', async () => {
    const node = [...service.simulator.world.cluster('ours').world.nodes.values()][1] ?? assert.fail();
    const { packages } = node;
    const oldKernel = packages.runningKernel;
    const summary = async () => {
      const { nodes, differences } = await read('ours');
      const status = nodes.find(({ node: name }) => name === node.name) ?? assert.fail();
      assert.deepEqual([status.error, status.pendingScope, status.hasRefreshFailed], [null, 'all', false]);
      return [status.pending.length, status.reboot, differences.map(({ component }) => component)];
    };
    publishUpdates(packages, { withKernel: true });
    assert.deepEqual(await summary(), [6, 'notNeeded', []]);
    installUpdates(packages);
    assert.deepEqual(await summary(), [0, 'needed', ['manager']]);

    packages.pinnedKernel = oldKernel;
    bootKernel(packages);
    node.bootedAtMs = service.simulator.world.nowMs;
    assert.deepEqual(await summary(), [0, 'pinned', ['manager']]);
    const kernels = service.opened.writeServices?.store.kernels;
    assert.equal((await kernels?.get('ours', node.name))?.isPinned, true);

    packages.pinnedKernel = null;
    bootKernel(packages);
    assert.deepEqual(await summary(), [0, 'notNeeded', ['manager', 'kernel']]);
    assert.equal(await kernels?.get('ours', node.name), null);
  });

  it('covers only the main packages of an older version if the token lacks Sys.Modify', async () => {
    const { admin, clusters } = service.simulator;
    const [id, secret] = clusters.find(({ name }) => name === 'zebra')?.token.split('=') ?? [];
    const permissions = [{ path: '/', privileges: ['Sys.Audit', 'VM.Audit'] }];
    await fetch(`${admin.url}/clusters/zebra/tokens`, {
      method: 'POST',
      headers: { authorization: `Bearer ${admin.token}`, 'content-type': 'application/json' },
      body: JSON.stringify({ action: 'set', id, secret, permissions }),
    });
    const status = (await read('zebra')).nodes[0] ?? assert.fail();
    assert.deepEqual(
      [status.error, status.pendingScope, status.pendingError?.code],
      [null, 'main', 'forbidden'],
    );
    assert.deepEqual(
      status.pending.map(({ name }) => name),
      ['pve-firmware', 'pve-qemu-kvm'],
    );

    for (const { packages } of service.simulator.world.cluster('zebra').world.nodes.values())
      Object.assign(packages.byName.get('pve-manager') ?? {}, { installed: '9.3.1', candidate: '9.3.1' });
    assert.equal((await read('zebra')).nodes[0]?.pendingScope, 'all');
  });

  it('rejects unknown clusters and invalid queries', async () => {
    assert.equal((await get('cluster=nowhere')).status, 404);
    for (const query of ['maxAgeSeconds=-1', 'maxAgeSeconds=soon', 'node=a'])
      assert.deepEqual([query, (await get(query)).status], [query, 422]);
  });
});
