import assert from 'node:assert/strict';
import { listBridges } from '../support/clusterState.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('migration', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings, pve } = lab;
  const { nodeA, nodeB } = layout;
  let guest: Guest | undefined;
  afterEach(() => lab.destroy(guest));

  it('migrates a stopped VM', async () => {
    guest = await lab.createVm(nodeA);
    await aggregator.expectSuccess({ operation: 'migrate', vmid: guest.vmid, options: { target: nodeB } });
    assert.deepEqual(await guest.state(), { node: nodeB, status: 'stopped' });
  });

  it('migrates a running VM', async function () {
    lab.requireRunningVms(this);
    guest = await lab.createVm(nodeB);
    await guest.ensure('running');
    await aggregator.expectSuccess({ operation: 'migrate', vmid: guest.vmid, options: { target: nodeA } });
    assert.deepEqual(await guest.state(), { node: nodeA, status: 'running' });
  });

  it('reports a container as migrated only when it is running on the target', async () => {
    guest = await lab.createContainer(nodeB);
    await guest.ensure('running');
    await guest.waitForBoot(settings.bootSeconds);
    await aggregator.expectSuccess({ operation: 'migrate', vmid: guest.vmid, options: { target: nodeA } });
    assert.deepEqual(await guest.state(), { node: nodeA, status: 'running' });
  });

  it('refuses to migrate a running container to a node without its bridge', async function () {
    const onTarget = await listBridges(pve, nodeB);
    const bridge = (await listBridges(pve, nodeA)).find((name) => !onTarget.includes(name));
    if (bridge === undefined) return lab.skip(this, `${nodeA} has no bridge that ${nodeB} lacks`);
    guest = await lab.createContainer(nodeA, { net0: `name=eth0,bridge=${bridge}` });
    await guest.ensure('running');
    const pid = await guest.pid();
    await aggregator.expectRejected({ operation: 'migrate', vmid: guest.vmid, options: { target: nodeB } });
    assert.deepEqual(await guest.state(), { node: nodeA, status: 'running' });
    assert.equal(await guest.pid(), pid);
  });
}
