import assert from 'node:assert/strict';
import { approvedActionMessages } from '../../../../src/aggregator/changes/workflows/approvals/actions/approvedActionMessages.ts';
import { approvalRequestMessages } from '../../../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { patternSequence } from '../../../support/patternSequence.ts';
import { ApprovalHarness, assertRejected, mira, request, target, tom } from './approvalHarness.ts';
import { actorNamed } from './fakeCluster.ts';

const container = { vmid: 201, node: 'pve2', kind: 'lxc' } as const;
const path = '/nodes/pve2/lxc/201/config';

/** A container recreated from the same document gets the same VMID, name, disks and MAC address. */
describe('a container recreated with the same VMID', () => {
  const lena = actorNamed('lena', ['view', 'intent_delete_lxc']);
  let harness: ApprovalHarness;

  const config = (): Record<string, unknown> =>
    harness.cluster.responses.get(path) as Record<string, unknown>;
  const recreate = (): void => {
    const { tags: _tags, ...same } = config();
    harness.cluster.set(path, same);
  };

  beforeEach(async () => {
    harness = new ApprovalHarness();
    harness.cluster.change(201, { status: 'stopped' });
    await harness.service.approvals.request(harness.cluster, lena, {
      ...container,
      reason: null,
      runUuid: null,
    });
  });

  it('is not destroyed under the approval for its predecessor', async () => {
    await harness.service.approvals.approve(1, tom, container);
    recreate();
    const rejection = await assertRejected(
      harness.service.executor.execute(1, tom, container),
      409,
      'guest_replaced',
    );
    assert.match(
      rejection.detail,
      patternSequence(
        messagePattern(approvalRequestMessages.tagMissing),
        messagePattern(approvedActionMessages.notDeleted),
      ),
    );
    assert.deepEqual(harness.cluster.destroys, []);
  });

  it('cannot be approved, and is shown as replaced', async () => {
    recreate();
    assert.equal((await harness.service.approvals.compare(1)).liveState, 'replaced');
    await assertRejected(harness.service.approvals.approve(1, tom, container), 409, 'guest_replaced');
  });

  for (const [uid, liveState] of [
    ['b'.repeat(20), 'replaced'],
    ['a'.repeat(20), 'same'],
  ] as const)
    it(`compares as ${liveState} by its uid while it has the pending-deletion tag`, async () => {
      harness = new ApprovalHarness();
      harness.cluster.change(201, { status: 'stopped' });
      harness.cluster.set(path, { ...config(), meta: `rtime=1,uid=${'a'.repeat(20)}` });
      await harness.service.approvals.request(harness.cluster, lena, {
        ...container,
        reason: null,
        runUuid: null,
      });
      harness.cluster.set(path, {
        ...config(),
        tags: 'proxbox-pending-deletion',
        meta: `rtime=1,uid=${uid}`,
      });
      assert.equal((await harness.service.approvals.compare(1)).liveState, liveState);
    });

  it('counts as the same guest while it has the pending-deletion tag', async () => {
    harness.cluster.set(path, { ...config(), tags: 'dns proxbox-pending-deletion' });
    await harness.service.approvals.approve(1, tom, container);
    await harness.service.executor.execute(1, tom, container);
    assert.equal(harness.cluster.destroys.length, 1);
  });
});

describe('a VM that has lost its pending-deletion tag', () => {
  it('is shown as changed, and is not destroyed', async () => {
    const { service, cluster } = new ApprovalHarness();
    await service.approvals.request(cluster, mira, request);
    await service.approvals.approve(1, tom, target);
    const path = `/nodes/${target.node}/qemu/${target.vmid}/config`;
    cluster.set(path, { ...(cluster.responses.get(path) as object), tags: 'other' });
    assert.partialDeepStrictEqual(await service.approvals.compare(1), {
      liveState: 'changed',
      isSignificant: true,
    });
    await assertRejected(service.executor.execute(1, tom, target), 409, 'guest_changed');
    assert.deepEqual(cluster.destroys, []);
  });
});
