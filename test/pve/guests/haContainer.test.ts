import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('HA resource of a container', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings } = lab;
  let container: Guest;
  before(async () => {
    container = await lab.createContainer(layout.nodeB);
    await container.ensure('running');
  });
  beforeEach(async () => {
    await container.ensureHa('started');
    await container.waitForBoot(settings.bootSeconds);
  });
  after(() => lab.destroy(container));

  it('reports a container as migrated only when it is running on the target', async () => {
    const target = await lab.otherNode(container);
    await aggregator.expectSuccess({ operation: 'migrate', vmid: container.vmid, options: { target } });
    assert.deepEqual(await container.state(), { node: target, status: 'running' });
    const service = await container.haService();
    assert.deepEqual([service?.node, service?.state], [target, 'started']);
  });

  it('shuts down a container through HA', async () => {
    await aggregator.expectSuccess({ operation: 'shutdown', vmid: container.vmid });
    assert.equal(await container.status(), 'stopped');
    assert.equal((await container.haConfig())?.state, 'stopped');
  });
}
