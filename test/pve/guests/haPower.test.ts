import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('power of an HA guest', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, pve } = lab;
  let vm: Guest;
  before(async () => {
    vm = await lab.createVm(layout.nodeB);
  });
  after(() => lab.destroy(vm));

  it('starts a VM through HA', async () => {
    await vm.ensureHa('stopped');
    await aggregator.expectSuccess({ operation: 'start', vmid: vm.vmid });
    assert.equal(await vm.status(), 'running');
    assert.equal((await vm.haConfig())?.state, 'started');
  });

  it('stops a VM through HA', async () => {
    await vm.ensureHa('started');
    await aggregator.expectSuccess({ operation: 'stop', vmid: vm.vmid });
    assert.equal(await vm.status(), 'stopped');
    assert.equal((await vm.haConfig())?.state, 'stopped');
  });

  it('keeps a VM running that is started right after HA was set to ignore it', async () => {
    await vm.ensureHa('stopped');
    const { vmid } = vm;
    const before = await vm.tasks();
    await aggregator.expectSuccess([
      { operation: 'set_ha_state', vmid, options: { state: 'ignored' } },
      { operation: 'start', vmid },
    ]);
    assert.equal((await vm.haConfig())?.state, 'ignored');
    assert.equal(await vm.haService(), undefined);
    // The node's resource manager would shut the VM down in its next round.
    const lastRound = async (): Promise<number | undefined> => {
      const rows = await pve.get<{ id: string; timestamp?: number }[]>('/cluster/ha/status/current');
      return rows.find(({ id }) => id === `lrm:${layout.nodeB}`)?.timestamp;
    };
    for (let round = 0; round < 2; round++) {
      const seen = await lastRound();
      await pve.until('a round of the resource manager', async () => (await lastRound()) !== seen);
    }
    assert.equal(await vm.status(), 'running');
    assert.deepEqual(
      (await vm.tasks()).filter((upid) => !before.includes(upid) && /:qm(shutdown|stop):/.test(upid)),
      [],
    );
  });
}
