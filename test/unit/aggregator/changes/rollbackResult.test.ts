import assert from 'node:assert/strict';
import { changeServiceMessages } from '../../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { approvedActionMessages } from '../../../../src/aggregator/changes/workflows/approvals/actions/approvedActionMessages.ts';
import type { TaskSuccess } from '../../../../src/aggregator/changes/workflows/approvals/actions/guardedAction.ts';
import { rollBackGuest } from '../../../../src/aggregator/changes/workflows/approvals/actions/rollBackGuest.ts';
import { readLiveGuest } from '../../../../src/aggregator/changes/workflows/approvals/guestSnapshot.ts';
import type { ApprovalRequestRecord } from '../../../../src/aggregator/store/repositories/approvalRequestRepository.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { patternSequence } from '../../../support/patternSequence.ts';
import { FakeCluster } from './fakeCluster.ts';

/** Covers guests that were running before their rollback. */
describe('the result of a rollback', () => {
  let cluster: FakeCluster;
  let clock: FakeClock;
  beforeEach(() => {
    cluster = new FakeCluster();
    clock = new FakeClock();
    cluster.setNodeClock('pve1', clock);
    cluster.set('/nodes/pve1/tasks', []);
  });

  const of = async (kind: 'qemu' | 'lxc', vmid: number): Promise<ApprovalRequestRecord> => {
    const live = await readLiveGuest(cluster.api, kind, vmid, 0);
    assert.ok(!('isDeleted' in live));
    const { snapshot, node } = live;
    return {
      kind,
      vmid,
      node,
      snapshot,
      was_running: 1,
      target: { name: 's' },
    } as ApprovalRequestRecord;
  };
  const observed = (sinceFinishedSeconds: number): TaskSuccess => ({
    warnings: 0,
    elapsedSeconds: sinceFinishedSeconds + 5,
    sinceFinishedSeconds,
  });

  it('waits a limited time for the guest to start', async () => {
    const record = await of('qemu', 105);
    assert.equal(await rollBackGuest.successResult(record, observed(60), cluster), null);
    assert.deepEqual(await rollBackGuest.successResult(record, observed(200), cluster), {
      outcome: 'done_with_warnings',
      message: `${approvedActionMessages.rolledBack()} ${approvedActionMessages.notRestarted({ status: 'stopped' })}`,
    });
  });

  it('waits as long as the start task is running', async () => {
    const record = await of('qemu', 105);
    const upid = 'UPID:pve1:0001:0002:69200000:qmstart:105:root@pam:';
    cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmstart', starttime: clock.now() / 1000 }]);
    const status = `/nodes/pve1/tasks/${encodeURIComponent(upid)}/status`;
    cluster.set(status, { status: 'running' });
    assert.equal(await rollBackGuest.successResult(record, observed(500), cluster), null);
    const starttime = clock.now() / 1000;
    cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmstart', starttime, endtime: starttime }]);
    cluster.set(status, { status: 'stopped', exitstatus: 'got timeout' });
    assert.match(
      (await rollBackGuest.successResult(record, observed(500), cluster))?.message ?? '',
      patternSequence(
        messagePattern(approvedActionMessages.notRestarted, { status: 'stopped' }),
        messagePattern(changeServiceMessages.haTaskFailed, { node: 'pve1', error: 'got timeout' }),
      ),
    );
  });

  it('warns when the state of the guest cannot be read', async () => {
    const record = await of('qemu', 105);
    cluster.set('/cluster/resources', new HttpFailure('timeout', 'lab', 'no answer'));
    assert.equal(await rollBackGuest.successResult(record, observed(60), cluster), null);
    assert.match(
      (await rollBackGuest.successResult(record, observed(200), cluster))?.message ?? '',
      patternSequence(
        messagePattern(approvedActionMessages.rolledBack),
        messagePattern(approvedActionMessages.restartUnknown, { error: 'no answer' }),
      ),
    );
  });

  it('is not a failure when only the start failed', async () => {
    const record = await of('lxc', 201);
    const live = await readLiveGuest(cluster.api, 'lxc', 201, 0);
    assert.ok(!('isDeleted' in live));
    const result = (message: string) =>
      rollBackGuest.failureResult(record, live, { kind: 'task_failed', message }, cluster);
    assert.deepEqual(await result('CT 201 already running'), {
      outcome: 'done_with_warnings',
      message: `${approvedActionMessages.failedAfterRollback({ error: 'CT 201 already running' })} ${approvedActionMessages.guestRunning()}`,
    });
    assert.equal((await result("snapshot 's' does not exist")).outcome, 'refused');
  });
});
