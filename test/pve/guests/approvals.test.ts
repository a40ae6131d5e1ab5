import assert from 'node:assert/strict';
import { approvalRequestSchema } from '../../../src/contract/intent/approvalRequest.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('an approval', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout } = lab;
  let vm: Guest;
  before(async () => {
    vm = await lab.createVm(layout.nodeA);
  });
  after(() => lab.destroy(vm));

  async function assertInvalidatedBy(action: object, use: () => Promise<void>): Promise<void> {
    const target = { ...action, vmid: vm.vmid, node: layout.nodeA, kind: 'qemu' };
    const created = await aggregator.ok('POST', '/intent/deletion-requests', {
      ...target,
      cluster: aggregator.cluster,
    });
    const route = `/intent/deletion-requests/${parseResponse(approvalRequestSchema, created).id}`;
    await aggregator.ok('POST', `${route}/approve`, target, 'approver');
    await use();
    const { body } = await aggregator.send('POST', `${route}/execute`, target);
    await aggregator.ok('POST', `${route}/reject`, { reason: 'in use again' }, 'approver');
    assert.match(JSON.stringify(body), /"guest_changed"/);
  }

  it('of a deletion does not cover a later snapshot', () =>
    assertInvalidatedBy({}, () => vm.write('POST', '/snapshot', { snapname: 'later' })));

  it('of a rollback does not cover a start by another user, although the guest is stopped again', async function () {
    lab.requireRunningVms(this);
    await vm.write('POST', '/snapshot', { snapname: 'newest' });
    await assertInvalidatedBy({ action: 'rollback', snapshot: 'newest' }, async () => {
      await vm.ensure('running');
      await vm.ensure('stopped');
    });
  });

  it('of a deletion does not cover a start by HA', async function () {
    lab.requireRunningVms(this);
    await assertInvalidatedBy({}, async () => {
      await vm.ensureHa('started');
      await vm.ensureNoHa();
      await vm.ensure('stopped');
    });
  });
}
