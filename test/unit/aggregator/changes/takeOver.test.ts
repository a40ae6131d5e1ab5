import assert from 'node:assert/strict';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { settle } from '../../../support/fakeClock.ts';
import { ApprovalHarness, destroyUpid, target, tom } from './approvalHarness.ts';
import { actorNamed, lostResponse } from './fakeCluster.ts';

const createUpid = 'UPID:pve1:0001:0002:69200000:qmcreate:140:root@pam:';
const diffs: readonly IntentDiff[] = [
  { op: 'create', kind: 'qemu', payload: { vmid: 140, node: 'pve1', name: 'web-4', cores: 2 } },
  { op: 'update', kind: 'qemu', payload: { vmid: 106, node: 'pve1', tags: ['web'] } },
];

describe('a run whose lease has expired', () => {
  let harness: ApprovalHarness;

  const setCreateTaskStatus = (status: object): void => {
    const path = `/nodes/pve1/tasks/${encodeURIComponent(createUpid)}`;
    harness.cluster.set(`${path}/status`, status);
    harness.cluster.set(`${path}/log`, []);
  };
  const found = async () => {
    const run = await harness.store.runs.find('run-1');
    assert.ok(run);
    return run;
  };
  const statuses = async () => (await found()).items.map(({ status }) => status);

  beforeEach(async () => {
    harness = new ApprovalHarness();
    const { cluster, service } = harness;
    const write = cluster.onWrite;
    cluster.onWrite = (call) => (call.method === 'POST' ? Promise.resolve(createUpid) : write(call));
    setCreateTaskStatus({ status: 'running' });
    await service.apply.start(cluster, actorNamed('mira'), { runUuid: 'run-1', planHash: null, diffs });
    await settle();
    // Lease renewals fail, as during a store outage.
    const { change } = harness.store.runs;
    harness.store.runs.change = () => Promise.reject(new Error('the store is unavailable'));
    await harness.clock.advance(60_000);
    harness.store.runs.change = change;
  });

  it('is not taken over by the process that is still working on it', async () => {
    await harness.service.cleanup.runOnce();
    await harness.clock.advance(3_000);
    assert.deepEqual(await statuses(), ['running', 'queued']);
    setCreateTaskStatus({ status: 'stopped', exitstatus: 'OK' });
    await harness.clock.advance(3_000);
    assert.deepEqual(await statuses(), ['succeeded', 'succeeded']);
  });

  it('is abandoned by its first process once another has taken it over', async () => {
    const other = harness.process('one');
    await other.cleanup.runOnce();
    await harness.clock.advance(15_000);
    assert.equal(harness.service.runs.isWorkingOn('run-1'), true);
    setCreateTaskStatus({ status: 'stopped', exitstatus: 'OK' });
    await harness.clock.advance(5_000);
    const { run, items } = await found();
    assert.deepEqual([run.state, run.overall], ['done', 'partial']);
    assert.deepEqual(
      items.map(({ status, reason }) => [status, reason]),
      [
        ['succeeded', null],
        ['cancelled', 'interrupted'],
      ],
    );
    assert.equal(harness.cluster.writes.length, 1, 'the second change was never sent');
    assert.equal(harness.service.runs.isWorkingOn('run-1'), false);
  });
});

describe('a destroy whose call takes longer than a lease', () => {
  let harness: ApprovalHarness;
  let response: (upid: string) => void;

  beforeEach(async () => {
    harness = new ApprovalHarness();
    await harness.createApprovedRequest();
    harness.cluster.onDestroy = () =>
      new Promise((resolve) => {
        response = resolve;
      });
  });

  it('stays with its process', async () => {
    const executing = harness.service.executor.execute(1, tom, target);
    await harness.clock.advance(60_000);
    assert.deepEqual(await harness.store.approvalRequests.abandoned(harness.clock.now()), []);
    response(destroyUpid);
    assert.equal((await executing).upid, destroyUpid);
  });

  it('is not taken over by its own process when the lease could not be renewed', async () => {
    const executing = harness.service.executor.execute(1, tom, target);
    await harness.clock.advance(180_000);
    await harness.service.cleanup.runOnce();
    await harness.clock.advance(5_000);
    assert.equal((await harness.record()).state, 'executing');
    response(destroyUpid);
    assert.equal((await executing).upid, destroyUpid);
  });

  it('returns the current record when another process has taken it over', async () => {
    const executing = harness.service.executor.execute(1, tom, target);
    await harness.clock.advance(180_000);
    harness.cluster.set('/nodes/pve1/tasks', lostResponse());
    await harness.process('two').cleanup.runOnce();
    await harness.clock.advance(5_000);
    response(destroyUpid);
    const record = await executing;
    assert.deepEqual([record.id, record.state], [1, 'executing']);
    assert.equal(harness.cluster.destroys.length, 1);
  });
});
