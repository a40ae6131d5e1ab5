import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('HA resource of a guest', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings, pve } = lab;
  let guest: Guest;
  before(async () => {
    guest = await lab.createStartable(layout.nodeA);
  });
  after(() => lab.destroy(guest));

  it('adds a running guest to HA without restarting it', async () => {
    await guest.ensureNoHa();
    await guest.ensure('running');
    const pid = await guest.pid();
    await aggregator.expectSuccess({ operation: 'add_to_ha', vmid: guest.vmid });
    assert.equal((await guest.haConfig())?.state, 'started');
    await guest.ensureHa('started');
    assert.equal(await guest.pid(), pid);
  });

  it('changes the settings of a resource', async () => {
    await guest.ensureHa('started');
    await aggregator.expectSuccess({
      operation: 'change_ha_resource',
      vmid: guest.vmid,
      options: { max_restart: 3, comment: 'front end' },
    });
    const config = await guest.haConfig();
    assert.deepEqual(
      [Number(config?.max_restart), config?.comment, config?.state],
      [3, 'front end', 'started'],
    );
  });

  for (const operation of ['migrate_with_ha', 'relocate_with_ha'] as const) {
    it(`reports ${operation} as done only when the guest is running on the target`, async () => {
      await guest.ensureHa('started');
      await guest.waitForBoot(settings.bootSeconds);
      const target = await lab.otherNode(guest);
      await aggregator.expectSuccess({ operation, vmid: guest.vmid, options: { target } });
      assert.deepEqual(await guest.state(), { node: target, status: 'running' });
      assert.equal((await guest.haService())?.node, target);
    });
  }

  it('removes a guest from HA and leaves it running', async () => {
    await guest.ensureHa('started');
    const pid = await guest.pid();
    await aggregator.expectSuccess({ operation: 'remove_from_ha', vmid: guest.vmid });
    assert.equal(await guest.haConfig(), undefined);
    await pve.until('HA to drop the guest', async () => (await guest.haService()) === undefined);
    assert.equal(await guest.pid(), pid);
  });
}
