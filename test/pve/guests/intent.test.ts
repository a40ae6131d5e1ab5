import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { approvalRequestSchema } from '../../../src/contract/intent/approvalRequest.ts';
import type { IntentDiff } from '../../../src/contract/intent/diff.ts';
import { type PlanReply, planReplySchema } from '../../../src/contract/intent/plan.ts';
import type { RunItem } from '../../../src/contract/intent/run.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { assertSucceeded } from '../support/aggregatorApi.ts';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('plan, apply and approval', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings } = lab;
  const { cluster } = aggregator;
  let guests: Guest[] = [];
  afterEach(async () => {
    await lab.destroy(...guests);
    guests = [];
  });

  function track(guest: Guest): Guest {
    guests.push(guest);
    return guest;
  }

  async function plan(diff: IntentDiff): Promise<PlanReply> {
    return parseResponse(
      planReplySchema,
      await aggregator.ok('POST', '/intent/plan', { cluster, diffs: [diff] }),
    );
  }

  async function planAndApply(diff: IntentDiff): Promise<readonly RunItem[]> {
    const { permitted, plan_hash, verdicts, blockers } = await plan(diff);
    assert.ok(permitted, JSON.stringify({ blockers, verdicts }));
    const run_uuid = randomUUID();
    await aggregator.ok('POST', `/intent/apply?cluster=${cluster}&wait=false`, {
      run_uuid,
      plan_hash,
      diffs: [diff],
    });
    return (await aggregator.waitForRun(run_uuid)).results;
  }

  it('creates a VM from a template on another node, and then plans no further change', async () => {
    const template = track(await lab.createVm(layout.nodeA, { ide2: `${settings.sharedStorage}:cloudinit` }));
    await template.write('POST', '/template');
    const vm = track(lab.reserve('qemu'));
    const desired = { vmid: vm.vmid, node: layout.nodeB, name: 'from-template', cores: 2, tags: [lab.tag] };
    const payload = { ...desired, template_vmid: template.vmid, cloud_init: { user: 'ops' } };
    assertSucceeded(await planAndApply({ op: 'create', kind: 'qemu', payload }));
    const { name, cores, ciuser } = await vm.config();
    assert.deepEqual(
      [await vm.node(), name, Number(cores), ciuser],
      [layout.nodeB, 'from-template', 2, 'ops'],
    );
    assert.equal((await plan({ op: 'update', kind: 'qemu', payload: desired })).verdicts[0]?.no_change, true);
  });

  it('creates a container, and updates it while it is running', async () => {
    const container = track(lab.reserve('lxc'));
    const { vmid } = container;
    const { ctTemplate: ostemplate, sharedStorage: storage } = settings;
    const payload = {
      vmid,
      node: layout.nodeB,
      name: 'created',
      ostemplate,
      storage,
      disk_gb: 1,
      memory_mib: 128,
      tags: [lab.tag],
    };
    assertSucceeded(await planAndApply({ op: 'create', kind: 'lxc', payload }));
    assert.equal((await container.config()).hostname, 'created');
    await container.ensure('running');
    const change = {
      vmid,
      description: 'updated',
      tags: [lab.tag, 'updated'],
      disks: [{ key: 'rootfs', size_gib: 2 }],
    };
    assertSucceeded(await planAndApply({ op: 'update', kind: 'lxc', payload: change }));
    const { description, rootfs } = await container.config();
    assert.equal(String(description).trim(), 'updated');
    assert.match(String(rootfs), /size=2G/);
    assert.deepEqual((await container.tags()).sort(), [lab.tag, 'updated']);
    assert.equal(await container.status(), 'running');
  });

  it('rolls back a running VM only after a second person has approved', async function () {
    lab.requireRunningVms(this);
    const vm = track(await lab.createVm(layout.nodeA, { cores: 1 }));
    await vm.write('POST', '/snapshot', { snapname: 'before' });
    await vm.write('PUT', '/config', { cores: 2 });
    await vm.ensure('running');
    const target = {
      action: 'rollback',
      snapshot: 'before',
      vmid: vm.vmid,
      node: layout.nodeA,
      kind: 'qemu',
    };
    const { id } = parseResponse(
      approvalRequestSchema,
      await aggregator.ok('POST', '/intent/deletion-requests', { ...target, cluster }),
    );
    await aggregator.expectRejected({
      operation: 'delete_snapshot',
      vmid: vm.vmid,
      options: { name: 'before' },
    });
    await aggregator.approveAndExecute(id, target, async () =>
      assert.equal(Number((await vm.config()).cores), 2),
    );
    assert.equal(Number((await vm.config()).cores), 1);
    assert.equal(await vm.status(), 'running');
  });

  for (const kind of ['qemu', 'lxc'] as const) {
    it(`deletes a ${kind === 'qemu' ? 'VM' : 'container'} only after a second person has approved`, async () => {
      const node = layout.nodeB;
      const guest = track(await (kind === 'qemu' ? lab.createVm(node) : lab.createContainer(node)));
      const { vmid } = guest;
      const [item] = await planAndApply({
        op: 'delete',
        kind,
        reason: 'acceptance test',
        payload: { vmid, node },
      });
      assert.equal(item?.status, 'delete-pending-approval', item?.message ?? undefined);
      await aggregator.approveAndExecute(item?.deletion_request_id, { vmid, node, kind }, async () =>
        assert.ok(await guest.exists()),
      );
      assert.equal(await guest.exists(), false);
    });
  }
}
