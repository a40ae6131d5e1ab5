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
  let guest: Guest | undefined;
  after(async () => {
    if (lab.mustArmHa) await armHa(pve);
    lab.mustArmHa = false;
    await lab.destroy(guest);
  });

  it('disarms HA, refuses operations on frozen guests, and arms it again', async function () {
    if (!layout.canDisarm) lab.skip(this, 'this version cannot disarm HA', ['disarm_ha', 'arm_ha']);
    guest = await lab.createStartable(layout.nodeA);
    const { vmid } = guest;
    await guest.ensure('running');
    await guest.ensureHa('started');
    lab.mustArmHa = true;
    await aggregator.expectSuccess({ operation: 'disarm_ha', options: { mode: 'freeze' } });
    assert.equal(await haArmedState(pve), 'disarmed');

    const before = await guest.tasks();
    await aggregator.expectRejected({ operation: 'shutdown', vmid });
    await aggregator.expectRejected({ operation: 'stop', vmid });
    await aggregator.expectRejected({ operation: 'migrate', vmid, options: { target: layout.nodeB } });
    await aggregator.expectRejected({ operation: 'set_ha_state', vmid, options: { state: 'stopped' } });
    assert.deepEqual(await guest.tasks(), before);

    await aggregator.expectSuccess({ operation: 'arm_ha' });
    assert.match(String(await haArmedState(pve)), /^(armed|standby)$/);
    assert.deepEqual(await guest.state(), { node: layout.nodeA, status: 'running' });
    assert.equal((await guest.haConfig())?.state, 'started');
  });
}
