import assert from 'node:assert/strict';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { settle } from '../../../support/fakeClock.ts';
import { ApprovalHarness, mira, request, target, tom } from './approvalHarness.ts';
import { actorNamed, lostResponse, settingsWith } from './fakeCluster.ts';

const fiveMinutes = 5 * 60_000;

describe('the pending-deletion tag', () => {
  let harness: ApprovalHarness;

  const tags = (): string =>
    (harness.cluster.responses.get('/nodes/pve1/qemu/105/config') as { tags: string }).tags;
  const round = async (): Promise<void> => {
    await harness.service.cleanup.runOnce();
    await harness.service.cleanup.waitUntilSettled();
    await settle();
  };

  beforeEach(async () => {
    harness = new ApprovalHarness();
    await harness.service.approvals.request(harness.cluster, mira, request);
    assert.equal(tags(), 'prod;db;proxbox-pending-deletion');
  });

  it('is removed once write access returns, after a rejection without write access', async () => {
    harness.settings = settingsWith({ writesEnabled: false });
    assert.equal((await harness.service.approvals.reject(1, tom, 'no')).state, 'rejected');
    assert.equal(tags(), 'prod;db;proxbox-pending-deletion');
    await harness.clock.advance(fiveMinutes);
    await round();
    assert.equal(tags(), 'prod;db;proxbox-pending-deletion', 'nothing is written while writing is off');
    harness.settings = settingsWith();
    await harness.clock.advance(fiveMinutes);
    await round();
    assert.deepEqual([tags(), (await harness.record()).tagged], ['prod;db', 0]);
    assert.ok(harness.journal.lines.includes('proxbox deletion_request_unmark qemu/105 succeeded'));
  });

  it('is removed once the cluster is reachable, with a delay between attempts', async () => {
    const status = harness.cluster.responses.get('/cluster/status');
    harness.cluster.set('/cluster/status', lostResponse());
    await harness.service.approvals.reject(1, tom, 'no');
    const requested = harness.cluster.readPaths.length;
    await round();
    assert.equal(harness.cluster.readPaths.length, requested);
    harness.cluster.set('/cluster/status', status);
    // The delay uses the monotonic clock, so changing the time has no effect.
    harness.clock.shiftWallClock(-3_600_000);
    await harness.clock.advance(fiveMinutes);
    await round();
    assert.deepEqual([tags(), (await harness.record()).tagged], ['prod;db', 0]);
  });

  it('is removed after a failed destroy', async () => {
    await harness.service.approvals.approve(1, tom, target);
    await harness.service.executor.execute(1, tom, target);
    harness.setTaskStatus({ status: 'stopped', exitstatus: 'unexpected status' });
    await harness.clock.advance(2_000);
    assert.equal((await harness.record()).state, 'failed');
    await round();
    assert.deepEqual([tags(), (await harness.record()).tagged], ['prod;db', 0]);
  });

  it('needs no removal when the guest is gone', async () => {
    harness.settings = settingsWith({ writesEnabled: false });
    await harness.service.approvals.reject(1, tom, 'no');
    harness.settings = settingsWith();
    harness.cluster.change(105, null);
    await harness.clock.advance(fiveMinutes);
    await round();
    assert.deepEqual(await harness.store.approvalRequests.listTagged(), []);
  });

  it('stays when a newer request for the guest needs it', async () => {
    harness.settings = settingsWith({ writesEnabled: false });
    await harness.service.approvals.reject(1, tom, 'no');
    harness.settings = settingsWith();
    await harness.service.approvals.request(harness.cluster, mira, request);
    await harness.clock.advance(fiveMinutes);
    await round();
    assert.equal(tags(), 'prod;db;proxbox-pending-deletion');
    assert.deepEqual(await harness.store.approvalRequests.listTagged(), []);
  });

  it('is added at approval if tagging failed at the time of the request', async () => {
    await harness.service.approvals.reject(1, tom, 'no');
    const write = harness.cluster.onWrite;
    harness.cluster.onWrite = () =>
      Promise.reject(new HttpFailure('httpError', 'pve1', 'no quorum', { httpStatus: 500 }));
    const again = await harness.service.approvals.request(harness.cluster, mira, request);
    assert.deepEqual([again.tagged, tags()], [0, 'prod;db']);
    harness.cluster.onWrite = write;
    const approved = await harness.service.approvals.approve(again.id, tom, target);
    assert.deepEqual(
      [approved.state, approved.tagged, tags()],
      ['approved', 1, 'prod;db;proxbox-pending-deletion'],
    );
  });

  it('is neither removed nor set by an update', async () => {
    const update = async (runUuid: string, vmid: number, desired: string[]) => {
      await harness.service.apply.start(harness.cluster, actorNamed('mira'), {
        runUuid,
        planHash: null,
        diffs: [{ op: 'update', kind: 'qemu', payload: { vmid, node: 'pve1', tags: desired } }],
      });
      await harness.clock.advance(5_000);
    };
    await update('run-1', 105, ['archive']);
    assert.equal(tags(), 'archive;proxbox-pending-deletion');
    await update('run-2', 106, ['web', 'proxbox-pending-deletion']);
    assert.equal(
      (harness.cluster.responses.get('/nodes/pve1/qemu/106/config') as { tags: string }).tags,
      'web',
    );
  });

  it('is written with a digest, and retried after a concurrent change', async () => {
    await harness.service.approvals.reject(1, tom, 'no');
    const path = '/nodes/pve1/qemu/105/config';
    const write = harness.cluster.onWrite;
    let tries = 0;
    harness.cluster.onWrite = async (call) => {
      tries += 1;
      if (tries > 1) return write(call);
      assert.equal(call.params.digest, 'd105');
      harness.cluster.set(path, {
        ...(harness.cluster.responses.get(path) as object),
        tags: 'hot',
        digest: 'e',
      });
      throw new HttpFailure('httpError', 'pve1', 'detected modified configuration', { httpStatus: 500 });
    };
    const again = await harness.service.approvals.request(harness.cluster, mira, request);
    assert.deepEqual([again.tagged, tags(), tries], [1, 'hot;proxbox-pending-deletion', 2]);
  });

  it('is not written when the audit log is unavailable', async () => {
    await harness.service.approvals.reject(1, tom, 'no');
    const begin = harness.journal.begin.bind(harness.journal);
    harness.journal.begin = (action) =>
      action.action === 'deletion_request_mark' ? Promise.reject(new Error('disk full')) : begin(action);
    const again = await harness.service.approvals.request(harness.cluster, mira, request);
    assert.deepEqual([again.tagged, tags()], [0, 'prod;db']);
  });

  it('is unknown when the response to setting it was lost', async () => {
    await harness.service.approvals.reject(1, tom, 'no');
    harness.cluster.onWrite = () => Promise.reject(lostResponse());
    const again = await harness.service.approvals.request(harness.cluster, mira, request);
    assert.equal(again.tagged, null);
  });
});
