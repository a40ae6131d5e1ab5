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
  let vm: Guest;
  before(async () => {
    vm = await lab.createVm(layout.nodeA, { net0: `virtio,bridge=${missingBridge}` });
  });
  after(() => lab.destroy(vm));

  it('fails the start with its cause', async () => {
    await vm.ensureHa('stopped', 'stopped', noRetries);
    const result = await aggregator.attempt({ operation: 'start', vmid: vm.vmid });
    assert.equal(result.status, 'failed', describeItem(result));
    assert.ok(result.message?.includes(missingBridge), describeItem(result));
    assert.equal(await vm.status(), 'stopped');
  });

  it('refuses to start or migrate it while it is in the error state', async () => {
    await vm.ensureHa('started', 'error', noRetries);
    const before = await vm.tasks();
    await aggregator.expectRejected({ operation: 'start', vmid: vm.vmid });
    await aggregator.expectRejected({
      operation: 'migrate',
      vmid: vm.vmid,
      options: { target: layout.nodeB },
    });
    assert.deepEqual(await vm.tasks(), before);
  });

  it('clears the error state by disabling the resource', async () => {
    await vm.ensureHa('started', 'error', noRetries);
    await aggregator.expectSuccess({
      operation: 'set_ha_state',
      vmid: vm.vmid,
      options: { state: 'disabled' },
    });
    assert.equal((await vm.haConfig())?.state, 'disabled');
    assert.equal((await vm.haService())?.state, 'stopped');
  });
}
