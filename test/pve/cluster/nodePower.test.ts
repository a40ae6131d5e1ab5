import assert from 'node:assert/strict';
import { onlineNodes } from '../support/clusterState.ts';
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

  it('reboots a node', async function () {
    if (settings.nodePower === 'none')
      lab.skip(this, 'PROXBOX_TEST_PVE_NODE_POWER is not set', ['reboot_node']);
    await lab.requireFreeDrainNode(this, ['reboot_node']);
    const startedAt = performance.now();
    await aggregator.expectSuccess({ operation: 'reboot_node', node });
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
    await aggregator.expectSuccess({ operation: 'shut_down_node', node });
    assert.equal(await isOnline(), false);
    await aggregator.expectSuccess({ operation: 'wake_node', node });
    assert.ok(await isOnline());
    await uptime();
  });
}
