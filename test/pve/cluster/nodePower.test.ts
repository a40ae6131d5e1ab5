import assert from 'node:assert/strict';
import { outageCheckSchema } from '../../../src/contract/model/nodeOutage.ts';
import { type CephStatus, onlineNodes, usesCeph, waitForCleanCeph } from '../support/clusterState.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 0,
  define: (lab) => describe('node power', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, settings, pve } = lab;
  const node = lab.layout.drainNode;
  const isOnline = async (): Promise<boolean> => (await onlineNodes(pve)).includes(node);
  // A node rejoins the cluster before its API is up.
  const uptime = async (): Promise<number> =>
    (await pve.until(`${node} to answer`, () => pve.get<{ uptime: number }>(`/nodes/${node}/status`))).uptime;

  const enforced = { accept_risks: [] };
  const checkOutage = async (name: string) =>
    outageCheckSchema.parse(
      await aggregator.ok('GET', `/fleet/clusters/${aggregator.cluster}/nodes/${name}/outage-check`),
    );
  const waitUntilSafe = async (): Promise<void> => {
    await waitForCleanCeph(pve);
    await pve.until(
      'the outage check to pass',
      async () => (await checkOutage(lab.layout.nodeB)).risks.length === 0,
    );
  };
  afterEach(waitUntilSafe);

  it('refuses a reboot that would block Ceph', async function () {
    if (settings.nodePower === 'none') lab.skip(this, 'PROXBOX_TEST_PVE_NODE_POWER is not set');
    if (!(await usesCeph(pve)) || (await onlineNodes(pve)).length > 3)
      lab.skip(this, 'it needs three nodes with Ceph');
    await lab.requireFreeDrainNode(this);
    await waitUntilSafe();
    const other = lab.layout.nodeB;
    const { osd } = await pve.get<{ osd: { id: number; hostname: string }[] }>('/cluster/ceph/metadata');
    const services = osd.flatMap(({ id, hostname }) => (hostname === other ? `osd.${id}` : []));
    const before = await uptime();
    try {
      for (const service of services) await pve.write('POST', `/nodes/${other}/ceph/stop`, { service });
      await pve.until(`the OSDs of ${other} to be down`, async () => {
        const { osdmap } = await pve.get<CephStatus>('/cluster/ceph/status');
        return osdmap.num_osds - osdmap.num_up_osds === services.length;
      });
      const { status, reason, risks } = await aggregator.attempt({
        operation: 'reboot_node',
        node,
        options: enforced,
      });
      assert.deepEqual(
        [status, reason, risks?.map(({ kind, certain }) => [kind, certain])],
        ['failed', 'risk_not_accepted', [['ceph_io', true]]],
      );
    } finally {
      for (const service of services) await pve.write('POST', `/nodes/${other}/ceph/start`, { service });
    }
    await waitUntilSafe();
    assert.ok((await uptime()) >= before, `${node} has restarted`);
  });

  it('reboots a node', async function () {
    if (settings.nodePower === 'none')
      lab.skip(this, 'PROXBOX_TEST_PVE_NODE_POWER is not set', ['reboot_node']);
    await lab.requireFreeDrainNode(this, ['reboot_node']);
    const startedAt = performance.now();
    await aggregator.expectSuccess({ operation: 'reboot_node', node, options: enforced });
    assert.ok(await isOnline());
    assert.ok(
      (await uptime()) <= Math.ceil((performance.now() - startedAt) / 1000),
      `${node} has not restarted`,
    );
  });

  it('shuts down a node and wakes it', async function () {
    const operations = ['shut_down_node', 'wake_node'] as const;
    if (settings.nodePower !== 'wake-on-lan')
      lab.skip(this, 'PROXBOX_TEST_PVE_NODE_POWER is not wake-on-lan', operations);
    const { wakeonlan } = await pve.get<{ wakeonlan?: string }>(`/nodes/${node}/config`);
    if (wakeonlan === undefined) lab.skip(this, `${node} has no Wake-on-LAN address`, operations);
    await lab.requireFreeDrainNode(this, operations);
    await aggregator.expectSuccess({ operation: 'shut_down_node', node, options: enforced });
    assert.equal(await isOnline(), false);
    await aggregator.expectSuccess({ operation: 'wake_node', node });
    assert.ok(await isOnline());
    await uptime();
  });
}
