import assert from 'node:assert/strict';
import { armHa } from '../support/cleanup.ts';
import { haArmedState } from '../support/clusterState.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('disarming HA', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, pve } = lab;
  let vm: Guest | undefined;
  after(async () => {
    if (lab.mustArmHa) await armHa(pve);
    lab.mustArmHa = false;
    await lab.destroy(vm);
  });

  it('disarms HA, refuses operations on frozen guests, and arms it again', async function () {
    if (!layout.canDisarm) lab.skip(this, 'this version cannot disarm HA', ['disarm_ha', 'arm_ha']);
    vm = await lab.createVm(layout.nodeA);
    const { vmid } = vm;
    await vm.ensure('running');
    await vm.ensureHa('started');
    lab.mustArmHa = true;
    await aggregator.expectSuccess({ operation: 'disarm_ha', options: { mode: 'freeze' } });
    assert.equal(await haArmedState(pve), 'disarmed');

    const before = await vm.tasks();
    await aggregator.expectRejected({ operation: 'shutdown', vmid });
    await aggregator.expectRejected({ operation: 'stop', vmid });
    await aggregator.expectRejected({ operation: 'migrate', vmid, options: { target: layout.nodeB } });
    await aggregator.expectRejected({ operation: 'set_ha_state', vmid, options: { state: 'stopped' } });
    assert.deepEqual(await vm.tasks(), before);

    await aggregator.expectSuccess({ operation: 'arm_ha' });
    assert.match(String(await haArmedState(pve)), /^(armed|standby)$/);
    assert.deepEqual(await vm.state(), { node: layout.nodeA, status: 'running' });
    assert.equal((await vm.haConfig())?.state, 'started');
  });
}
