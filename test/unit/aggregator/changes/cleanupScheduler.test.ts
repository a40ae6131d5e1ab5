import assert from 'node:assert/strict';
import { approvedActionMessages } from '../../../../src/aggregator/changes/workflows/approvals/actions/approvedActionMessages.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { ApprovalHarness, destroyUpid, mira, target, tom } from './approvalHarness.ts';
import { lostResponse } from './fakeCluster.ts';

const minuteMs = 60_000;
const dayMs = 24 * 60 * minuteMs;

/** Lets the current process die silently, so that its timers never fire again. */
function killProcess(harness: ApprovalHarness, forMs: number): void {
  harness.clock = new FakeClock(harness.clock.now() + forMs);
  harness.cluster.setNodeClock('pve1', harness.clock);
}

describe('the cleanup scheduler', () => {
  let harness: ApprovalHarness;

  beforeEach(() => {
    harness = new ApprovalHarness();
  });

  it('continues other work while it follows a destroy on an unreachable node', async () => {
    const other = { vmid: 106, node: 'pve1', kind: 'qemu' } as const;
    await harness.createApprovedRequest();
    await harness.service.executor.execute(1, tom, target);
    await harness.service.approvals.request(harness.cluster, mira, { ...other, reason: 'x', runUuid: null });
    killProcess(harness, 7 * dayMs - minuteMs);
    harness.setTaskStatus(lostResponse());
    const { cleanup } = harness.process('two');
    cleanup.start();
    await settle();
    assert.equal((await harness.record(2)).state, 'pending');
    await harness.clock.advance(2 * minuteMs);
    cleanup.dispose();
    assert.equal((await harness.record(1)).state, 'executing');
    assert.deepEqual(
      [(await harness.record(2)).state, (await harness.record(2)).reject_reason],
      ['rejected', 'TTL'],
    );
  });

  describe('when the node of a destroy stays unreachable', () => {
    const scenario = async (): Promise<void> => {
      await harness.createApprovedRequest();
      await harness.service.executor.execute(1, tom, target);
      harness.setTaskStatus(lostResponse());
    };

    it('reports an unknown result after a timeout, which unblocks the guest', async () => {
      await scenario();
      await harness.clock.advance(14 * minuteMs);
      assert.equal((await harness.record()).state, 'executing');
      await harness.clock.advance(2 * minuteMs);
      const record = await harness.record();
      assert.equal(record.state, 'failed');
      assert.match(
        record.error ?? '',
        messagePattern(approvedActionMessages.resultUnknown, {
          action: approvedActionMessages.deletion(),
          guest: /VM 105.*?/,
          cluster: 'lab',
        }),
      );
      assert.ok(harness.journal.lines.includes('tom deletion_request_execute qemu/105 outcome_unknown'));
      assert.equal(await harness.store.approvalRequests.findOpen('lab', 105), null);
    });

    it('reports success when the VMID is free', async () => {
      await scenario();
      harness.cluster.change(105, null);
      await harness.clock.advance(16 * minuteMs);
      assert.equal((await harness.record()).state, 'succeeded');
    });

    it('keeps waiting while the whole cluster is unreachable', async () => {
      await scenario();
      harness.cluster.set('/cluster/nextid?vmid=105', lostResponse());
      await harness.clock.advance(60 * minuteMs);
      assert.equal((await harness.record()).state, 'executing');
      harness.setTaskStatus({ status: 'stopped', exitstatus: 'OK' });
      await harness.clock.advance(2_000);
      assert.deepEqual(
        [(await harness.record()).state, (await harness.record()).upid],
        ['succeeded', destroyUpid],
      );
    });
  });
});

describe('the rounds of the cleanup scheduler', () => {
  it('repeat until it is disposed', async () => {
    const harness = new ApprovalHarness();
    let polls = 0;
    const { expired } = harness.store.approvalRequests;
    harness.store.approvalRequests.expired = (nowMs) => {
      polls += 1;
      return expired(nowMs);
    };
    const { cleanup } = harness.service;
    cleanup.start();
    await harness.clock.advance(45_000);
    assert.equal(polls, 4);
    cleanup.dispose();
    await harness.clock.advance(45_000);
    assert.equal(polls, 4);
    assert.equal(harness.clock.pendingTimers, 0);
  });

  it('continue after the store was unavailable', async () => {
    const harness = new ApprovalHarness();
    await harness.service.approvals.request(harness.cluster, mira, { ...target, reason: 'x', runUuid: null });
    const { expired } = harness.store.approvalRequests;
    harness.store.approvalRequests.expired = () => Promise.reject(new Error('the store is unavailable'));
    const { cleanup } = harness.service;
    await harness.clock.advance(7 * dayMs);
    cleanup.start();
    await harness.clock.advance(1_000);
    assert.equal((await harness.record()).state, 'pending');
    harness.store.approvalRequests.expired = expired;
    await harness.clock.advance(15_000);
    cleanup.dispose();
    assert.equal((await harness.record()).state, 'rejected');
  });

  it('expire no lease while the time cannot be read from the store', async () => {
    const harness = new ApprovalHarness();
    await harness.createApprovedRequest();
    await harness.service.executor.execute(1, tom, target);
    const before = await harness.record();
    killProcess(harness, dayMs);
    let isUnavailable = true;
    const { cleanup } = harness.process('two', () =>
      isUnavailable ? Promise.reject(new Error('the store is unavailable')) : Promise.resolve(),
    );
    await cleanup.runOnce();
    await settle();
    assert.deepEqual(await harness.record(), before);
    isUnavailable = false;
    await cleanup.runOnce();
    await settle();
    assert.notEqual((await harness.record()).lease_owner, before.lease_owner);
  });
});
