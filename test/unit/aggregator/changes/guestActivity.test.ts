import assert from 'node:assert/strict';
import { approvedStateOf } from '../../../../src/aggregator/changes/workflows/approvals/approvedState.ts';
import { ApprovalHarness, assertRejected, target, tom } from './approvalHarness.ts';
import { lostResponse } from './fakeCluster.ts';

for (const isFromOlderRelease of [false, true])
  describe(`use of a guest after an approval${isFromOlderRelease ? ' by an older release' : ''}`, () => {
    const snapshots = '/nodes/pve1/qemu/105/snapshot';
    const clockOffsetSeconds = -1_500;
    let harness: ApprovalHarness;
    const at = (seconds: number) => Math.floor(harness.clock.now() / 1000) + clockOffsetSeconds + seconds;
    const task = (type: string, seconds = 0) => ({
      upid: `UPID:${type}:${seconds}`,
      type,
      starttime: at(seconds),
      endtime: at(seconds),
      status: 'OK',
    });
    const execute = () => harness.service.executor.execute(1, tom, target);

    beforeEach(async () => {
      harness = new ApprovalHarness();
      for (const node of ['pve1', 'pve2'])
        harness.cluster.setNodeClock(node, harness.clock, clockOffsetSeconds);
      harness.cluster.set(snapshots, [{ name: 'old', snaptime: at(-60) }]);
      harness.cluster.set('/nodes/pve2/tasks', [task('qmstart', -60)]);
      await harness.createApprovedRequest();
      const record = await harness.record();
      if (isFromOlderRelease)
        await harness.store.approvalRequests.change(record, {
          approved_material: approvedStateOf(record).fingerprint,
        });
    });

    it('is not inferred from earlier activity, a backup or an unrelated offline node', async () => {
      harness.cluster.set('/nodes/pve1/tasks', [task('vzdump')]);
      await execute();
      assert.equal(harness.cluster.destroys.length, 1);
    });

    type Cases = Record<string, () => [path: string, response: unknown]>;
    const uses: Cases = {
      'a new snapshot': () => [snapshots, [{ name: 'new', snaptime: at(0) }]],
      'a recreated snapshot': () => [snapshots, [{ name: 'old', snaptime: at(0) }]],
      'a start': () => ['/nodes/pve1/tasks', [task('qmstop'), task('qmstart')]],
      'a start on another node': () => ['/nodes/pve2/tasks', [task('qmstart')]],
    };
    for (const [name, use] of Object.entries(uses))
      it(`blocks the execution and shows in the comparison after ${name}`, async () => {
        harness.cluster.set(...use());
        await assertRejected(execute(), 409, 'guest_changed');
        const { liveState, isSignificant } = await harness.service.approvals.compare(1);
        assert.deepEqual([liveState, isSignificant, harness.cluster.destroys], ['changed', true, []]);
      });

    const gaps: Cases = {
      'unreadable snapshots': () => [snapshots, lostResponse()],
      'unreadable tasks': () => ['/nodes/pve2/tasks', lostResponse()],
      'a malformed task': () => ['/nodes/pve1/tasks', [{}]],
      'a truncated task list': () => ['/nodes/pve1/tasks', Array(1_000).fill(task('vncproxy'))],
      'hidden tasks': () => [
        '/access/permissions',
        { '/': { 'Sys.Audit': 1, 'VM.Audit': 1 }, '/nodes/pve2': {} },
      ],
      'a migration while a node is offline': () => ['/nodes/pve1/tasks', [task('qmigrate')]],
    };
    for (const [name, gap] of Object.entries(gaps))
      it(`is not ruled out with ${name}`, async () => {
        harness.cluster.set(...gap());
        await assertRejected(execute(), 502, 'cluster_unreachable');
        assert.deepEqual(
          [(await harness.service.approvals.compare(1)).liveState, harness.cluster.destroys],
          ['unknown', []],
        );
      });
  });
