import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('VM power', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings } = lab;
  let vm: Guest;
  before(async () => {
    vm = await lab.createVm(layout.nodeB);
  });
  after(() => lab.destroy(vm));

  it('starts a VM', async function () {
    lab.requireRunningVms(this);
    await vm.ensure('stopped');
    await aggregator.expectSuccess({ operation: 'start', vmid: vm.vmid });
    assert.equal(await vm.status(), 'running');
  });

  it('pauses and resumes a VM', async function () {
    lab.requireRunningVms(this, ['suspend', 'resume']);
    await vm.ensure('running');
    await aggregator.expectSuccess({ operation: 'suspend', vmid: vm.vmid });
    assert.equal(await vm.status(), 'paused');
    await aggregator.expectSuccess({ operation: 'resume', vmid: vm.vmid });
    assert.equal(await vm.status(), 'running');
  });

  it('reverts a pending change', async function () {
    lab.requireRunningVms(this, ['revert']);
    await vm.ensure('running');
    const pendingCores = async () =>
      (await vm.get<{ key: string; pending?: unknown }[]>('/pending')).find(({ key }) => key === 'cores')
        ?.pending;
    await vm.write('PUT', '/config', { cores: 2 });
    assert.equal(Number(await pendingCores()), 2);
    await aggregator.expectSuccess({ operation: 'revert', vmid: vm.vmid, options: { settings: ['cores'] } });
    assert.equal(await pendingCores(), undefined);
  });

  it('reboots a VM', async function () {
    lab.requireRunningVms(this);
    await vm.ensure('running');
    await vm.waitForBoot(settings.bootSeconds);
    const pid = await vm.pid();
    await aggregator.expectSuccess({ operation: 'reboot', vmid: vm.vmid });
    assert.equal(await vm.status(), 'running');
    assert.notEqual(await vm.pid(), pid);
  });

  it('shuts down a VM', async function () {
    lab.requireRunningVms(this);
    await vm.ensure('running');
    await vm.waitForBoot(settings.bootSeconds);
    await aggregator.expectSuccess({ operation: 'shutdown', vmid: vm.vmid });
    assert.equal(await vm.status(), 'stopped');
  });

  // A reset keeps the uptime, so a test that follows it could not tell when the guest has booted.
  it('resets a VM once for each step', async function () {
    lab.requireRunningVms(this, ['reset']);
    // If a VM is started right after a shutdown, Proxmox's own cleanup can hold its lock for 30 seconds.
    await lab.destroy(vm);
    vm = await lab.createVm(layout.nodeB);
    await vm.ensure('running');
    const before = await vm.tasks();
    const step = { operation: 'reset', vmid: vm.vmid } as const;
    await aggregator.expectSuccess([step, step]);
    const resets = (await vm.tasks()).filter((upid) => !before.includes(upid) && upid.includes(':qmreset:'));
    assert.deepEqual(await Promise.all(resets.map((upid) => lab.pve.taskResult(upid))), ['OK', 'OK']);
    assert.equal(await vm.status(), 'running');
  });

  it('stops a VM', async function () {
    lab.requireRunningVms(this);
    await vm.ensure('running');
    await aggregator.expectSuccess({ operation: 'stop', vmid: vm.vmid });
    assert.equal(await vm.status(), 'stopped');
  });
}
