import assert from 'node:assert/strict';
import type { AcceptanceTests, Lab } from '../support/lab.ts';
import { planFixture } from '../support/planFixture.ts';

export default {
  runningGuests: 0,
  define: (lab) => describe('a predicted refusal', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout } = lab;
  const { track } = planFixture(lab);

  for (const options of [
    { numa: 0, memory: 1024 },
    { numa: 1, memory: 512 },
    { numa: 1, memory: 1100 },
  ])
    it(`agrees with Proxmox for memory hotplug with ${JSON.stringify(options)}`, async function () {
      // Otherwise, the start would fail for any options.
      lab.requireRunningVms(this);
      const vm = track(await lab.createVm(layout.nodeA, { hotplug: 'memory', ...options }));
      assert.equal((await aggregator.attempt({ operation: 'start', vmid: vm.vmid })).reason, 'memory_layout');
      await assert.rejects(vm.ensure('running'));
    });
}
