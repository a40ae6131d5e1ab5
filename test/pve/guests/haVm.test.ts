import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('HA resource of a VM', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings, pve } = lab;
  let vm: Guest;
  before(async () => {
    vm = await lab.createVm(layout.nodeA);
  });
  after(() => lab.destroy(vm));

  it('adds a running VM to HA without restarting it', async () => {
    await vm.ensureNoHa();
    await vm.ensure('running');
    const pid = await vm.pid();
    await aggregator.expectSuccess({ operation: 'add_to_ha', vmid: vm.vmid });
    assert.equal((await vm.haConfig())?.state, 'started');
    await vm.ensureHa('started');
    assert.equal(await vm.pid(), pid);
  });

  it('changes the settings of a resource', async () => {
    await vm.ensureHa('started');
    await aggregator.expectSuccess({
      operation: 'change_ha_resource',
      vmid: vm.vmid,
      options: { max_restart: 3, comment: 'front end' },
    });
    const config = await vm.haConfig();
    assert.deepEqual(
      [Number(config?.max_restart), config?.comment, config?.state],
      [3, 'front end', 'started'],
    );
  });

  for (const operation of ['migrate_with_ha', 'relocate_with_ha'] as const) {
    it(`reports ${operation} as done only when the VM is running on the target`, async () => {
      await vm.ensureHa('started');
      await vm.waitForBoot(settings.bootSeconds);
      const target = await lab.otherNode(vm);
      await aggregator.expectSuccess({ operation, vmid: vm.vmid, options: { target } });
      assert.deepEqual(await vm.state(), { node: target, status: 'running' });
      assert.equal((await vm.haService())?.node, target);
    });
  }

  it('removes a VM from HA and leaves it running', async () => {
    await vm.ensureHa('started');
    const pid = await vm.pid();
    await aggregator.expectSuccess({ operation: 'remove_from_ha', vmid: vm.vmid });
    assert.equal(await vm.haConfig(), undefined);
    await pve.until('HA to drop the VM', async () => (await vm.haService()) === undefined);
    assert.equal(await vm.pid(), pid);
  });
}
