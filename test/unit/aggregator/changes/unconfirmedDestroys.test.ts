import assert from 'node:assert/strict';
import { taskRunnerMessages } from '../../../../src/aggregator/changes/execution/tasks/taskRunnerMessages.ts';
import { clusterProbeMessages } from '../../../../src/aggregator/changes/facts/cluster/clusterProbeMessages.ts';
import { approvedActionMessages } from '../../../../src/aggregator/changes/workflows/approvals/actions/approvedActionMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { patternSequence } from '../../../support/patternSequence.ts';
import { ApprovalHarness, destroyUpid, target, tom } from './approvalHarness.ts';
import { lostResponse } from './fakeCluster.ts';

describe('a destroy whose response is lost', () => {
  let harness: ApprovalHarness;

  beforeEach(async () => {
    harness = new ApprovalHarness();
    await harness.createApprovedRequest();
    harness.cluster.onDestroy = () => Promise.reject(lostResponse());
    harness.cluster.tasksStartWithNextCall = true;
  });

  const execute = () => harness.service.executor.execute(1, tom, target);
  /** Advances the clock past the longest delay with which Proxmox may start the task. */
  const wait = () => harness.clock.advance(10 * 60_000);

  it('does not succeed just because the guest is no longer listed', async () => {
    await execute();
    harness.cluster.hidden.add(105);
    harness.cluster.change(105, null);
    await harness.clock.advance(3_000);
    assert.equal((await harness.record()).state, 'executing');
    harness.cluster.hidden.clear();
    await harness.clock.advance(3_000);
    assert.equal((await harness.record()).state, 'succeeded', 'the VMID is now free');
  });

  it('does not succeed just because the guest is listed without a node', async () => {
    await execute();
    harness.cluster.change(105, { node: null });
    await harness.clock.advance(180_000);
    assert.notEqual((await harness.record()).state, 'succeeded');
  });

  it('is unknown when another guest has the VMID', async () => {
    await execute();
    harness.cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', vmgenid: 'b-999' });
    await wait();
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
  });

  it('is unknown when the guest is partly destroyed and there is no task', async () => {
    await execute();
    harness.cluster.setConfig('pve1', 'qemu', 105, { lock: 'destroyed' });
    await wait();
    assert.match(
      (await harness.record()).error ?? '',
      patternSequence(
        messagePattern(approvedActionMessages.resultUnknown),
        messagePattern(approvedActionMessages.deletionIncomplete),
      ),
    );
  });

  it('is found even when Proxmox starts it minutes later', async () => {
    await execute();
    await harness.clock.advance(8 * 60_000);
    harness.setTasks([{ upid: destroyUpid, type: 'qmdestroy', starttime: harness.clock.now() / 1000 }]);
    harness.setTaskStatus({ status: 'stopped', exitstatus: 'OK' });
    await harness.clock.advance(2_000);
    assert.deepEqual(
      [(await harness.record()).state, (await harness.record()).upid],
      ['succeeded', destroyUpid],
    );
  });

  it("does not time out early when the aggregator's clock is changed", async () => {
    await execute();
    harness.clock.shiftWallClock(3_600_000);
    await harness.clock.advance(60_000);
    assert.equal((await harness.record()).state, 'executing');
  });

  it("is unknown rather than not done when the aggregator's clock was set back", async () => {
    await execute();
    harness.clock.shiftWallClock(-3_600_000);
    harness.cluster.setNodeClock('pve1', harness.clock, 3_600);
    await wait();
    const record = await harness.record();
    assert.equal(record.state, 'failed');
    assert.match(record.error ?? '', messagePattern(approvedActionMessages.resultUnknown));
  });

  describe('on a node whose clock is a minute behind', () => {
    const began = () => ({
      upid: destroyUpid,
      type: 'qmdestroy',
      starttime: Math.floor(harness.clock.now() / 1000) - 60,
    });

    it('is followed through its running task', async () => {
      harness.cluster.setNodeClock('pve1', harness.clock, -60);
      harness.setTasks([began()]);
      await execute();
      await harness.clock.advance(120_000);
      const record = await harness.record();
      assert.deepEqual([record.state, record.upid], ['executing', destroyUpid]);
    });

    it('is resolved by its finished task', async () => {
      harness.cluster.setNodeClock('pve1', harness.clock, -60);
      harness.setTasks([], [{ ...began(), endtime: began().starttime + 1 }]);
      harness.setTaskStatus({ status: 'stopped', exitstatus: 'OK' });
      await execute();
      await harness.clock.advance(2_000);
      assert.equal((await harness.record()).state, 'succeeded');
    });

    it('is followed even when the node reports no time', async () => {
      harness.cluster.responses.delete('/nodes/pve1/time');
      harness.setTasks([began()]);
      await execute();
      await harness.clock.advance(2_000);
      assert.equal((await harness.record()).upid, destroyUpid);
    });
  });

  it('is not confused with the destroy of an earlier guest with the same VMID', async () => {
    harness.cluster.tasksStartWithNextCall = false;
    const before = Math.floor(harness.clock.now() / 1000) - 3600;
    harness.setTasks([], [{ upid: destroyUpid, type: 'qmdestroy', starttime: before, endtime: before + 1 }]);
    await execute();
    await wait();
    const record = await harness.record();
    assert.deepEqual([record.state, record.upid], ['approved', null]);
    const [last] = (await harness.store.approvalRequests.history(1)).slice(-1);
    assert.match(last?.note ?? '', messagePattern(approvedActionMessages.notDeleted));
    const [entry] = (await harness.journal.list({ action: 'deletion_request_execute' })).entries;
    assert.match(entry?.message ?? '', messagePattern(approvedActionMessages.notDeleted));
  });

  it('is unknown rather than not done when there is no task and the clocks cannot be compared', async () => {
    harness.cluster.responses.delete('/nodes/pve1/time');
    await execute();
    await wait();
    const record = await harness.record();
    assert.equal(record.state, 'failed');
    assert.match(
      record.error ?? '',
      messagePattern(approvedActionMessages.resultUnknown, {
        reason: patternSequence(/.*/, messagePattern(taskRunnerMessages.clocksNotComparable)),
      }),
    );
    assert.doesNotMatch(record.error ?? '', messagePattern(approvedActionMessages.notDeleted));
  });
});

describe('a guest that the token cannot see', () => {
  it('does not count as deleted', async () => {
    const harness = new ApprovalHarness();
    await harness.createApprovedRequest();
    harness.cluster.hidden.add(105);
    harness.cluster.change(105, null);
    const comparison = await harness.service.approvals.compare(1);
    assert.equal(comparison.liveState, 'unknown');
    assert.match(comparison.message ?? '', messagePattern(clusterProbeMessages.guestHidden, { vmid: 105 }));
  });
});
