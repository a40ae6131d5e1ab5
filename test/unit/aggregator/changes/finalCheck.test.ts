import assert from 'node:assert/strict';
import { guestDataMessages } from '../../../../src/aggregator/changes/checks/guards/guestData/guestDataMessages.ts';
import { changeServiceMessages } from '../../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { rollBackGuest } from '../../../../src/aggregator/changes/workflows/approvals/actions/rollBackGuest.ts';
import { approvalRequestMessages } from '../../../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import { readLiveGuest } from '../../../../src/aggregator/changes/workflows/approvals/guestSnapshot.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { ApprovalHarness, assertRejected, mira, request, target, tom } from './approvalHarness.ts';
import { actorNamed, settingsWith } from './fakeCluster.ts';

describe('the final check before a destroy', () => {
  let harness: ApprovalHarness;

  /** Runs a callback between the claim and the final check. */
  const onClaim = (callback: () => void): void => {
    const begin = harness.journal.begin.bind(harness.journal);
    harness.journal.begin = (action) => {
      if (action.action === 'deletion_request_execute') callback();
      return begin(action);
    };
  };
  const finished = async (reason: RegExp): Promise<void> => {
    const record = await harness.record();
    assert.deepEqual([record.state, record.destroy_sent_at_ms], ['approved', null]);
    assert.match(record.error ?? '', reason);
    assert.deepEqual(harness.cluster.destroys, []);
    assert.ok(harness.journal.lines.includes('tom deletion_request_execute qemu/105 blocked'));
  };

  beforeEach(async () => {
    harness = new ApprovalHarness();
    await harness.createApprovedRequest();
  });

  it('fails when write access was disabled', async () => {
    onClaim(() => {
      harness.settings = settingsWith({ writesEnabled: false });
    });
    await assertRejected(harness.service.executor.execute(1, tom, target), 403, 'writes_disabled');
    await finished(messagePattern(changeServiceMessages.writesDisabled));
  });

  it('fails when the guest was started', async () => {
    onClaim(() => harness.cluster.change(105, { status: 'running' }));
    await assertRejected(harness.service.executor.execute(1, tom, target), 409, 'guest_not_stopped');
    await finished(messagePattern(guestDataMessages.guestNotStopped, { status: 'running' }));
  });

  it('fails when the guest was changed', async () => {
    onClaim(() =>
      harness.cluster.setConfig('pve1', 'qemu', 105, {
        ...(harness.cluster.responses.get('/nodes/pve1/qemu/105/config') as object),
        scsi1: 'local-lvm:vm-105-disk-1,size=1T',
      }),
    );
    await assertRejected(harness.service.executor.execute(1, tom, target), 409, 'guest_changed');
    await finished(messagePattern(approvalRequestMessages.changedSinceApproval));
  });
});

describe('the guards of an approval request', () => {
  let harness: ApprovalHarness;

  beforeEach(async () => {
    harness = new ApprovalHarness();
    await harness.createApprovedRequest();
  });

  it('block execution without the permission to delete or approve', async () => {
    const vera = actorNamed('vera', ['view', 'intent_delete_lxc', 'intent_update_vm']);
    await assertRejected(harness.service.executor.execute(1, vera, target), 403, 'permission_missing');
    assert.deepEqual(harness.cluster.destroys, []);
    assert.equal((await harness.record()).state, 'approved');
  });

  it("block rejecting another user's request without the permission to approve", async () => {
    const ann = actorNamed('ann', ['view', 'intent_delete_vm']);
    await assertRejected(harness.service.approvals.reject(1, ann, 'mine now'), 403, 'permission_missing');
    assert.equal((await harness.record()).state, 'approved');
  });

  it('block a caller who repeats the wrong node or guest type', async () => {
    await assertRejected(
      harness.service.executor.execute(1, tom, { ...target, node: 'pve2' }),
      409,
      'target_mismatch',
    );
    await assertRejected(
      harness.service.executor.execute(1, tom, { ...target, kind: 'lxc' }),
      409,
      'target_mismatch',
    );
  });

  it('record an execution that violates the two-person rule as blocked', async () => {
    harness = new ApprovalHarness();
    harness.settings = settingsWith({ selfApprovalAllowed: true });
    const both = actorNamed('mira', ['view', 'intent_delete_vm', 'authorize_deletion_request']);
    await harness.service.approvals.request(harness.cluster, both, request);
    await harness.service.approvals.approve(1, both, target);
    harness.settings = settingsWith();
    await assertRejected(harness.service.executor.execute(1, tom, target), 403, 'self_approval_not_allowed');
    assert.ok(harness.journal.lines.includes('tom deletion_request_execute qemu/105 blocked'));
  });

  it("require the guest's actual node and type in a new request", async () => {
    harness = new ApprovalHarness();
    const { approvals } = harness.service;
    await assertRejected(
      approvals.request(harness.cluster, mira, { ...request, node: 'pve2' }),
      409,
      'target_mismatch',
    );
    const lxc = actorNamed('mira', ['view', 'intent_delete_lxc']);
    await assertRejected(
      approvals.request(harness.cluster, lxc, { ...request, kind: 'lxc' }),
      409,
      'target_mismatch',
    );
    assert.deepEqual(await harness.store.approvalRequests.list({ limit: 9 }), []);
  });
});

describe("the rollback of a guest with the aggregator's MAC address", () => {
  for (const [status, code] of [
    ['running', 'own_guest'],
    [null, 'own_guest'],
    ['stopped', undefined],
  ] as const)
    it(`is ${code ? 'refused' : 'permitted'} if its status is ${status}`, async () => {
      const { cluster } = new ApprovalHarness();
      const mac = 'BC:24:11:00:00:05';
      cluster.setConfig('pve1', 'qemu', 105, { digest: 'a', net0: `virtio=${mac}` });
      cluster.set('/nodes/pve1/qemu/105/snapshot', [{ name: 'old', snaptime: 1 }]);
      const live = await readLiveGuest(cluster.api, 'qemu', 105, 0);
      assert.ok('snapshot' in live);
      cluster.set('/nodes/pve1/qemu/105/status/current', { status });
      const snapshot = { name: 'old', taken_at: null, description: null, with_memory: null };
      const api = { ...cluster.api, localMacAddresses: async () => [mac] };
      const blocker = await rollBackGuest.blocker(
        { ...target, cluster: cluster.key, target: snapshot },
        { ...live, status },
        { ...cluster, api },
      );
      assert.equal(blocker?.code, code);
    });
});
