import assert from 'node:assert/strict';
import { taskRunnerMessages } from '../../../../src/aggregator/changes/execution/tasks/taskRunnerMessages.ts';
import { changeServiceMessages } from '../../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { applyResultMessages } from '../../../../src/aggregator/changes/workflows/documents/apply/applyResultMessages.ts';
import { IntentService } from '../../../../src/aggregator/changes/workflows/intentService.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { patternSequence } from '../../../support/patternSequence.ts';
import { actorNamed, FakeCluster, lostResponse, settingsWith } from './fakeCluster.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const clone: IntentDiff = {
  op: 'create',
  kind: 'qemu',
  payload: { vmid: 140, node: 'pve1', name: 'web-4', template_vmid: 9000, cores: 4 },
};
const create: IntentDiff = {
  op: 'create',
  kind: 'qemu',
  payload: { vmid: 140, node: 'pve1', name: 'web-4', cores: 2 },
};
const taskOf = (pid: string, type: string, id: number): string =>
  `UPID:pve1:${pid}:0002:69200000:${type}:${id}:root@pam:`;
const ours = taskOf('0001', 'qmclone', 9000);
const theirs = taskOf('0002', 'qmclone', 9000);

describe('a creation whose response is lost', () => {
  let cluster: FakeCluster;
  let store: MemoryStore;
  let clock: FakeClock;

  beforeEach(() => {
    cluster = new FakeCluster();
    store = new MemoryStore();
    clock = new FakeClock();
    cluster.setNodeClock('pve1', clock);
    cluster.set('/nodes/pve1/tasks', []);
    cluster.tasksStartWithNextCall = true;
    cluster.onWrite = async (write) => {
      if (write.method === 'POST') throw lostResponse();
      return cluster.applyWrite(write);
    };
  });

  /** Sets the task list, with the log and state of each task. */
  const setTasks = (...tasks: (readonly [upid: string, log: string, isRunning: boolean])[]): void => {
    const row = ([upid, , isRunning]: (typeof tasks)[number]) => ({
      upid,
      type: upid.split(':')[5],
      starttime: clock.now() / 1000,
      ...(isRunning ? {} : { endtime: clock.now() / 1000 + 1, status: 'OK' }),
    });
    cluster.set('/nodes/pve1/tasks', tasks.map(row));
    for (const [upid, log, isRunning] of tasks) {
      const path = `/nodes/pve1/tasks/${encodeURIComponent(upid)}`;
      cluster.set(`${path}/log`, [{ n: 1, t: log }]);
      cluster.set(
        `${path}/status`,
        isRunning ? { status: 'running' } : { status: 'stopped', exitstatus: 'OK' },
      );
    }
  };
  const apply = async (diff: IntentDiff, waitMs = 30_000) => {
    const service = new IntentService({
      hasAnyPermission: () => Promise.resolve(true),
      clusters: [cluster],
      store,
      journal: new MemoryJournal(),
      settings: () => Promise.resolve(settingsWith()),
      clock,
      logger: nullLogger,
      owner: 'one',
    });
    await service.apply.start(cluster, actorNamed('mira'), {
      runUuid: 'run-1',
      planHash: null,
      diffs: [diff],
    });
    await clock.advance(waitMs);
    const item = (await store.runs.find('run-1'))?.items[0];
    assert.ok(item);
    return item;
  };
  const sent = (): string[] => cluster.writes.map(({ method, path }) => `${method} ${path}`);
  const cloneCall = 'POST /nodes/pve1/qemu/9000/clone';
  const settingsCall = 'PUT /nodes/pve1/qemu/140/config';

  it('is identified among clones of the template by the VMID in its log', async () => {
    setTasks(
      [theirs, 'create full clone of drive scsi0: vm-150-disk-0', true],
      [ours, 'Logical volume "vm-140-disk-0" created.', false],
    );
    cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4' });
    const item = await apply(clone);
    assert.deepEqual([item.status, item.upid], ['succeeded', ours], String(item.message));
    assert.deepEqual(sent(), [cloneCall, settingsCall]);
  });

  it("is never confused with another user's concurrent clone", async () => {
    setTasks([theirs, 'create full clone of drive scsi0: vm-150-disk-0', false]);
    const item = await apply(clone);
    assert.deepEqual([item.status, item.upid], ['outcome_unknown', null]);
    assert.match(
      item.message ?? '',
      patternSequence(
        messagePattern(taskRunnerMessages.taskAmbiguous),
        messagePattern(changeServiceMessages.checkGuest),
      ),
    );
    assert.deepEqual(
      sent(),
      [cloneCall],
      'nothing is sent again, and nothing to a guest that may be foreign',
    );
  });

  for (const log of ['vm-1400-disk-0 created', 'vm-2140-disk-0', 'with ID 1401', 'with PID 140', 'to 1400'])
    it(`is not identified by the log line "${log}"`, async () => {
      setTasks([theirs, log, false]);
      const item = await apply(clone);
      assert.deepEqual([item.status, item.upid], ['outcome_unknown', null]);
    });

  it('adopts the only running clone when its VMID is being created and the log names no volume', async () => {
    setTasks([ours, 'transferred 1 GiB of 8 GiB (12.5%)', true]);
    cluster.setConfig('pve1', 'qemu', 140, { lock: 'clone' });
    const item = await apply(clone, 3_000);
    assert.deepEqual([item.status, item.upid], ['running', ours]);
    setTasks([ours, 'TASK OK', false]);
    cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4' });
    await clock.advance(5_000);
    assert.equal((await store.runs.find('run-1'))?.items[0]?.status, 'succeeded');
    assert.deepEqual(sent(), [cloneCall, settingsCall]);
  });

  it('adopts neither of two running clones when no log names a volume', async () => {
    setTasks([theirs, 'transferred', true], [ours, 'transferred', true]);
    cluster.setConfig('pve1', 'qemu', 140, { lock: 'clone' });
    assert.deepEqual([(await apply(clone)).status, sent()], ['outcome_unknown', [cloneCall]]);
  });

  for (const [label, config] of [
    ['has another name', { name: 'payroll' }],
    ['is still locked', { name: 'web-4', lock: 'clone' }],
    ['has no name', {}],
  ] as const)
    it(`neither claims nor modifies a guest that ${label}`, async () => {
      setTasks([ours, 'transferred', true]);
      cluster.setConfig('pve1', 'qemu', 140, { lock: 'clone' });
      await apply(clone, 3_000);
      setTasks([ours, 'TASK OK', false]);
      cluster.setConfig('pve1', 'qemu', 140, config);
      await clock.advance(5_000);
      const item = (await store.runs.find('run-1'))?.items[0];
      assert.equal(item?.status, 'outcome_unknown');
      assert.deepEqual(sent(), [cloneCall]);
    });

  it('does not claim a guest that cannot be read', async () => {
    setTasks([ours, 'vm-140-disk-0', false]);
    cluster.set('/nodes/pve1/qemu/140/config', lostResponse());
    assert.deepEqual([(await apply(clone)).status, sent()], ['outcome_unknown', [cloneCall]]);
  });

  describe('of a new guest', () => {
    const created = taskOf('0003', 'qmcreate', 140);

    it('claims the guest with its VMID and name', async () => {
      setTasks([created, 'TASK OK', false]);
      cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4', cores: 2 });
      assert.equal((await apply(create)).status, 'succeeded');
    });

    it('does not claim a guest that another user just created with the VMID', async () => {
      setTasks([created, 'TASK OK', false]);
      cluster.setConfig('pve1', 'qemu', 140, { name: 'payroll', cores: 2 });
      const item = await apply(create);
      assert.equal(item.status, 'outcome_unknown');
      assert.match(
        item.message ?? '',
        messagePattern(applyResultMessages.nameMismatch, { actual: 'payroll' }),
      );
    });

    it('adopts neither of two tasks for its VMID', async () => {
      setTasks([created, 'TASK OK', false], [taskOf('0004', 'qmcreate', 140), 'TASK OK', false]);
      cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4', cores: 2 });
      assert.equal((await apply(create)).status, 'outcome_unknown');
    });

    it('does not adopt a clone task whose template has its VMID', async () => {
      setTasks([taskOf('0005', 'qmclone', 140), 'TASK OK', false]);
      cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4', cores: 2 });
      assert.equal((await apply(create)).status, 'outcome_unknown');
    });
  });
});
