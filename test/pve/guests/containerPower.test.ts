import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('container power', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings } = lab;
  let container: Guest;
  before(async () => {
    container = await lab.createContainer(layout.nodeA);
  });
  after(() => lab.destroy(container));

  it('starts a container', async () => {
    await container.ensure('stopped');
    await aggregator.expectSuccess({ operation: 'start', vmid: container.vmid });
    assert.equal(await container.status(), 'running');
  });

  it('reboots a container', async () => {
    await container.ensure('running');
    await container.waitForBoot(settings.bootSeconds);
    const pid = await container.pid();
    await aggregator.expectSuccess({ operation: 'reboot', vmid: container.vmid });
    assert.equal(await container.status(), 'running');
    assert.notEqual(await container.pid(), pid);
  });

  it('shuts down a container', async () => {
    await container.ensure('running');
    await container.waitForBoot(settings.bootSeconds);
    await aggregator.expectSuccess({ operation: 'shutdown', vmid: container.vmid });
    assert.equal(await container.status(), 'stopped');
  });

  it('stops a container', async () => {
    await container.ensure('running');
    await aggregator.expectSuccess({ operation: 'stop', vmid: container.vmid });
    assert.equal(await container.status(), 'stopped');
  });
}
