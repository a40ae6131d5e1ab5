import assert from 'node:assert/strict';
import { describeItem } from '../support/aggregatorApi.ts';
import type { Guest } from '../support/guest.ts';
import { type AcceptanceTests, type Lab, missingBridge } from '../support/lab.ts';

export default {
  runningGuests: 0,
  define: (lab) => describe('HA guest that cannot start', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout } = lab;
  const noRetries = { max_restart: 0, max_relocate: 0 };
  let guest: Guest;
  before(async () => {
    guest = await (lab.settings.runsVms
      ? lab.createVm(layout.nodeA, { net0: `virtio,bridge=${missingBridge}` })
      : lab.createContainer(layout.nodeA, { net0: `name=eth0,bridge=${missingBridge}` }));
  });
  after(() => lab.destroy(guest));

  it('fails the start with its cause', async () => {
    await guest.ensureHa('stopped', 'stopped', noRetries);
    const result = await aggregator.attempt({ operation: 'start', vmid: guest.vmid });
    assert.equal(result.status, 'failed', describeItem(result));
    assert.ok(result.message?.includes(missingBridge), describeItem(result));
    assert.equal(await guest.status(), 'stopped');
  });

  it('refuses to start or migrate it while it is in the error state', async () => {
    await guest.ensureHa('started', 'error', noRetries);
    const before = await guest.tasks();
    await aggregator.expectRejected({ operation: 'start', vmid: guest.vmid });
    await aggregator.expectRejected({
      operation: 'migrate',
      vmid: guest.vmid,
      options: { target: layout.nodeB },
    });
    assert.deepEqual(await guest.tasks(), before);
  });

  it('clears the error state by disabling the resource', async () => {
    await guest.ensureHa('started', 'error', noRetries);
    await aggregator.expectSuccess({
      operation: 'set_ha_state',
      vmid: guest.vmid,
      options: { state: 'disabled' },
    });
    assert.equal((await guest.haConfig())?.state, 'disabled');
    assert.equal((await guest.haService())?.state, 'stopped');
  });
}
