import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 6,
  define: (lab) => describe('bulk HA changes', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings } = lab;
  const vms: Guest[] = [];
  after(() => lab.destroy(...vms));

  it('adds six guests to HA in one run and keeps their power state', async function () {
    while (vms.length < 6) vms.push(await lab.createVm(vms.length % 2 === 0 ? layout.nodeA : layout.nodeB));
    const running = vms.slice(0, settings.maxRunning);
    await Promise.all(running.map((vm) => vm.ensure('running')));
    const startedAt = performance.now();
    await aggregator.expectSuccess(vms.map(({ vmid }) => ({ operation: 'add_to_ha', vmid })));
    if (this.test) this.test.title += `: the run took ${Math.round((performance.now() - startedAt) / 1000)}s`;
    for (const vm of vms) {
      const expected = running.includes(vm) ? ['started', 'running'] : ['stopped', 'stopped'];
      assert.deepEqual([(await vm.haConfig())?.state, await vm.status()], expected);
    }
  });
}
