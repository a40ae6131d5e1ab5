import assert from 'node:assert/strict';
import { serializeApprovedState } from '../../../../src/aggregator/changes/workflows/approvals/approvedState.ts';
import { ActivityReader } from '../../../../src/aggregator/changes/workflows/approvals/guestActivity.ts';
import {
  type LiveGuest,
  readLiveGuest,
} from '../../../../src/aggregator/changes/workflows/approvals/guestSnapshot.ts';
import type { ApprovalRequestRecord } from '../../../../src/aggregator/store/repositories/approvalRequestRepository.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { ApprovalHarness } from './approvalHarness.ts';
import { type FakeCluster, lostResponse } from './fakeCluster.ts';

describe('the evidence that a guest was used after its approval', () => {
  const snapshots = '/nodes/pve1/qemu/105/snapshot';
  const tasks = '/nodes/pve1/tasks';
  const unused = { snapshots: [], startNodes: [] };
  const started = { snapshots: [], startNodes: ['pve1'] };
  let cluster: FakeCluster;
  let record: ApprovalRequestRecord;
  let live: LiveGuest;
  let approvedAt: number;

  // The request is a day old and was approved an hour ago. VM 105 is stopped on pve1 and managed by HA. pve3 is offline.
  beforeEach(async () => {
    const harness = new ApprovalHarness();
    await harness.createApprovedRequest();
    cluster = harness.cluster;
    approvedAt = Math.floor(harness.clock.now() / 1_000) - 3_600;
    record = {
      ...(await harness.record()),
      created_at_ms: (approvedAt - 86_400) * 1_000,
      approved_at_ms: approvedAt * 1_000,
    };
    const read = await readLiveGuest(cluster.api, 'qemu', 105, harness.clock.now());
    assert.ok('snapshot' in read);
    live = read;
  });

  const reader = (change: Partial<LiveGuest> = {}) =>
    new ActivityReader(cluster.api, record, { ...live, ...change }, () => (approvedAt + 3_600) * 1_000);
  const approve = async (change: Partial<LiveGuest> = {}): Promise<void> => {
    const activity = await reader(change).readCurrent();
    record = { ...record, approved_material: serializeApprovedState({ fingerprint: '', activity }) };
  };
  const approveWithOlderRelease = (): void => {
    record = { ...record, approved_material: 'fingerprint' };
  };
  const task = (type: string, secondsAfterApproval: number, status = 'OK') => ({
    upid: `UPID:${type}:${secondsAfterApproval}`,
    type,
    starttime: approvedAt + secondsAfterApproval,
    endtime: approvedAt + secondsAfterApproval,
    status,
  });
  const withNode = (name: string, change: object): Partial<LiveGuest> => ({
    facts: {
      ...live.facts,
      nodes: live.facts.nodes.map((node) => (node.name === name ? { ...node, ...change } : node)),
    },
  });

  it('includes a start and a snapshot that a wrong clock dates before the approval', async () => {
    cluster.set(snapshots, [{ name: 'old', snaptime: 1 }]);
    await approve();
    cluster.set(snapshots, [{ name: 'new', snaptime: 1 }]);
    cluster.set(tasks, [task('qmstart', -60)]);
    assert.deepEqual(await reader().readNew(), { ...started, snapshots: ['new'] });
  });

  it('counts for two minutes with a token for one pool', async () => {
    await approve();
    const api = { ...cluster.api, onlyMyGuests: true };
    const readAfter = (seconds: number) =>
      new ActivityReader(
        api,
        record,
        { ...live, ...withNode('pve1', { uptimeSeconds: null }) },
        () => (approvedAt + seconds) * 1_000,
      ).readNew();
    cluster.set('/access/permissions', {});
    assert.deepEqual(await readAfter(119), unused);
    await assert.rejects(readAfter(120), HttpFailure);
  });

  it('is incomplete if a truncated task list has no times', async () => {
    await approve();
    cluster.set(tasks, Array(1_000).fill({ ...task('vncproxy', -60), starttime: undefined }));
    await assert.rejects(reader().readNew(), HttpFailure);
  });

  it('is compared by time on a node that was unreadable at the approval', async () => {
    cluster.set(tasks, lostResponse());
    await approve();
    cluster.set(tasks, [task('qmstart', -60)]);
    assert.deepEqual(await reader().readNew(), unused);
    cluster.set(tasks, [task('qmstart', 60)]);
    assert.deepEqual(await reader().readNew(), started);
  });

  it('includes a start and a snapshot whose times are unknown', async () => {
    approveWithOlderRelease();
    cluster.set(snapshots, [{ name: 'undated' }]);
    cluster.set(tasks, [{ ...task('qmstart', -60), starttime: undefined }]);
    assert.deepEqual(await reader().readNew(), { ...started, snapshots: ['undated'] });
  });

  it("needs the node's clock only if there are times to compare", async () => {
    approveWithOlderRelease();
    cluster.set('/nodes/pve1/time', lostResponse());
    assert.deepEqual(await reader().readNew(), unused);
    cluster.set(tasks, [task('qmstart', -60)]);
    await assert.rejects(reader().readNew(), HttpFailure);
  });

  it('includes that the guest is running without a start task, except during a backup', async () => {
    assert.deepEqual(await reader({ status: 'running' }).readNew(), started);
    assert.deepEqual(await reader({ status: 'running', lock: 'backup' }).readNew(), unused);
  });

  it('includes a reboot of a guest that was approved while running, but no redundant start', async () => {
    const running = { status: 'running' };
    record = { ...record, snapshot: { ...record.snapshot, ...running } };
    await approve(running);
    cluster.set(tasks, [task('qmstart', 60, 'VM 105 already running')]);
    assert.deepEqual(await reader(running).readNew(), unused);
    cluster.set(tasks, [task('qmreboot', 60)]);
    assert.deepEqual(await reader(running).readNew(), started);
  });

  for (const [requested, current, expected] of [
    ['running', 'running', unused],
    ['running', 'stopped', started],
    ['stopped', 'running', started],
  ] as const)
    it(`follows an older release's approval of a ${requested} guest that is now ${current}`, async () => {
      approveWithOlderRelease();
      record = { ...record, snapshot: { ...record.snapshot, status: requested } };
      cluster.set(tasks, [task('qmstart', 60)]);
      assert.deepEqual(await reader({ status: current }).readNew(), expected);
    });

  it("omits only a backup's temporary snapshot, and only during the backup", async () => {
    cluster.set(snapshots, [
      { name: 'manual', snaptime: 1 },
      { name: 'vzdump', snaptime: 1 },
    ]);
    assert.deepEqual((await reader({ lock: 'backup' }).readNew()).snapshots, ['manual']);
    assert.deepEqual((await reader().readNew()).snapshots, ['manual', 'vzdump']);
  });

  it('is incomplete if the guest has moved while a node is offline', async () => {
    cluster.set('/nodes/pve2/qemu/105/snapshot', []);
    await approve({ node: 'pve2' });
    await assert.rejects(reader().readNew(), HttpFailure);
    cluster.set('/nodes/pve3/tasks', []);
    assert.deepEqual(await reader(withNode('pve3', { online: true })).readNew(), unused);
  });

  for (const uptimeSeconds of [60, null])
    it(`is incomplete if HA may have used the offline node, because the guest's node has an uptime of ${uptimeSeconds}`, async () => {
      const reset = withNode('pve1', { uptimeSeconds });
      await assert.rejects(reader(reset).readNew(), HttpFailure);
      assert.deepEqual(await reader({ ...reset, snapshot: { ...live.snapshot, ha: [] } }).readNew(), unused);
      cluster.set('/nodes/pve2/qemu/105/snapshot', []);
      await approve({ node: 'pve2' });
      assert.deepEqual(await reader({ ...reset, node: 'pve2' }).readNew(), unused);
    });

  it('is complete if a truncated task list reaches back to the approval', async () => {
    cluster.set(tasks, [...Array(999).fill(task('vncproxy', 60)), task('vncproxy', -60)]);
    assert.deepEqual(await reader().readNew(), unused);
  });

  it('is complete with unreadable privileges only if every node reports its time', async () => {
    cluster.set('/access/permissions', lostResponse());
    await assert.rejects(reader().readNew(), HttpFailure);
    cluster.set('/nodes/pve2/time', { time: approvedAt });
    assert.deepEqual(await reader().readNew(), unused);
  });
});
