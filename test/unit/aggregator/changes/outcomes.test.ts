import assert from 'node:assert/strict';
import { guestDataMessages } from '../../../../src/aggregator/changes/checks/guards/guestData/guestDataMessages.ts';
import { taskRunnerMessages } from '../../../../src/aggregator/changes/execution/tasks/taskRunnerMessages.ts';
import { changeServiceMessages } from '../../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { approvedActionMessages } from '../../../../src/aggregator/changes/workflows/approvals/actions/approvedActionMessages.ts';
import { approvalRequestMessages } from '../../../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import { applyResultMessages } from '../../../../src/aggregator/changes/workflows/documents/apply/applyResultMessages.ts';
import { IntentService } from '../../../../src/aggregator/changes/workflows/intentService.ts';
import { operationStepMessages } from '../../../../src/aggregator/changes/workflows/operations/operationStepMessages.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { journalState } from '../../../../src/ui/activity/journalStates.ts';
import { runStateMessages } from '../../../../src/ui/changes/runStateMessages.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { patternSequence } from '../../../support/patternSequence.ts';
import { ApprovalHarness, destroyUpid, mira, request, target, tom } from './approvalHarness.ts';
import { actorNamed, FakeCluster, lostResponse, settingsWith } from './fakeCluster.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const error = (message: string, httpStatus = 500) =>
  new HttpFailure('httpError', 'pve1', message, { httpStatus });

describe('the outcome of a change', () => {
  const upid = 'UPID:pve1:0001:0002:69200000:qmcreate:140:root@pam:';
  const create: IntentDiff = {
    op: 'create',
    kind: 'qemu',
    payload: { vmid: 140, node: 'pve1', name: 'web-4' },
  };
  const update: IntentDiff = {
    op: 'update',
    kind: 'qemu',
    payload: {
      vmid: 106,
      node: 'pve1',
      name: 'web-9',
      tags: ['web'],
      nics: [{ key: 'net0', model: 'virtio', bridge: 'vmbr0' }],
    },
  };
  let cluster: FakeCluster;

  beforeEach(() => {
    cluster = new FakeCluster();
  });

  const apply = async (diff: IntentDiff) => {
    const store = new MemoryStore();
    const clock = new FakeClock();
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
    await service.apply.start(cluster, actorNamed('mira'), { runUuid: 'r', planHash: null, diffs: [diff] });
    await clock.advance(130_000);
    const item = (await store.runs.find('r'))?.items[0];
    assert.ok(item);
    return item;
  };
  const pending = (rows: readonly object[]) => cluster.set('/nodes/pve1/qemu/106/pending', rows);
  const finishTask = (exitstatus: string): void => {
    cluster.onWrite = async (write) => (write.method === 'POST' ? upid : cluster.applyWrite(write));
    cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(upid)}/status`, { status: 'stopped', exitstatus });
  };

  it('is done when the guest has the desired settings', async () => {
    const item = await apply(update);
    assert.deepEqual(
      [item.outcome, item.message],
      ['done', applyResultMessages.changed({ keys: 'name, tags, net0' })],
    );
  });

  it('is pending a restart when Proxmox saved a change that it cannot hot-plug', async () => {
    cluster.onWrite = async () => {
      pending([
        { key: 'name', value: 'web-9' },
        { key: 'tags', value: 'web' },
        { key: 'net0', pending: 'virtio=BC:24:11:00:00:09,bridge=vmbr0' },
      ]);
      return null;
    };
    const item = await apply(update);
    assert.deepEqual([item.outcome, item.status], ['waits_for_restart', 'succeeded']);
    assert.equal(
      item.message,
      `${applyResultMessages.changed({ keys: 'name, tags' })} ${applyResultMessages.pendingRestart({ keys: 'net0' })}`,
    );
  });

  it('lists the applied and the missing settings after a partial change', async () => {
    cluster.onWrite = async () => {
      pending([{ key: 'name', value: 'web-9' }]);
      throw error('hotplug problem');
    };
    const item = await apply(update);
    assert.deepEqual([item.outcome, item.status], ['partly_done', 'failed']);
    assert.equal(
      item.message,
      [
        applyResultMessages.changed({ keys: 'name' }),
        applyResultMessages.notChanged({ keys: 'tags, net0' }),
        changeServiceMessages.proxmoxError({ error: 'hotplug problem' }),
      ].join(' '),
    );
  });

  it('reports a failure that left a change pending as partly done', async () => {
    cluster.onWrite = async () => {
      pending([
        { key: 'name', value: 'web-01', pending: 'web-9' },
        { key: 'tags', pending: 'web' },
        { key: 'net0', pending: 'virtio,bridge=vmbr0' },
      ]);
      throw error('hotplug problem');
    };
    const item = await apply(update);
    assert.equal(item.outcome, 'partly_done');
    assert.match(
      item.message ?? '',
      patternSequence(
        messagePattern(applyResultMessages.pendingAfterError, { keys: 'name, tags, net0' }),
        messagePattern(applyResultMessages.mayBeDisconnected),
        /hotplug problem/,
      ),
    );
  });

  it('is refused when nothing was changed', async () => {
    for (const status of [400, 500]) {
      cluster.onWrite = () => Promise.reject(error('no', status));
      const item = await apply(update);
      assert.deepEqual(
        [item.outcome, item.message],
        ['refused', applyResultMessages.updateFailed({ error: 'no' })],
      );
    }
  });

  it('is unknown when the guest cannot be read afterward', async () => {
    cluster.onWrite = async () => {
      cluster.set('/nodes/pve1/qemu/106/pending', error('no quorum'));
      return null;
    };
    const item = await apply(update);
    assert.deepEqual([item.outcome, item.status], ['unknown', 'outcome_unknown']);
  });

  it('distinguishes warnings, a clean failure and leftovers of a creation', async () => {
    finishTask('WARNINGS: 2');
    const warned = await apply(create);
    assert.deepEqual([warned.outcome, warned.status], ['done_with_warnings', 'succeeded']);
    assert.match(warned.message ?? '', /2 warnings/);
    finishTask('no space left');
    assert.deepEqual((await apply(create)).outcome, 'refused');
    cluster.onWrite = async () => {
      cluster.hidden.add(140);
      cluster.setConfig('pve1', 'qemu', 140, { lock: 'create' });
      return upid;
    };
    const left = await apply(create);
    assert.deepEqual([left.outcome, left.status], ['partly_done', 'failed']);
    assert.match(
      left.message ?? '',
      messagePattern(applyResultMessages.leftoverLockedGuest, {
        guest: /VM 140.*?/,
        node: 'pve1',
        lock: 'create',
      }),
    );
  });

  it('never reports that no guest was created when one exists', async () => {
    const effect = (config: object) => {
      cluster.onWrite = async () => {
        cluster.hidden.add(140);
        cluster.setConfig('pve1', 'qemu', 140, config);
        throw error('got timeout');
      };
    };
    effect({ lock: 'create' });
    const begun = await apply(create);
    assert.equal(begun.outcome, 'partly_done');
    assert.match(
      begun.message ?? '',
      messagePattern(applyResultMessages.leftoverLockedGuest, { lock: 'create' }),
    );
    cluster.hidden.clear();
    effect({ name: 'web-4' });
    const same = await apply(create);
    assert.match(same.message ?? '', messagePattern(applyResultMessages.leftoverGuest));
    assert.doesNotMatch(same.message ?? '', messagePattern(applyResultMessages.leftoverLockedGuest));
  });

  it('lists the settings that a new guest did not get', async () => {
    finishTask('OK');
    cluster.set('/nodes/pve1/qemu/140/pending', [{ key: 'name', value: 'web-4' }]);
    cluster.onWrite = async ({ method }) => {
      if (method === 'POST') return upid;
      cluster.set('/nodes/pve1/qemu/140/pending', [{ key: 'cores', value: 4 }]);
      throw error('hotplug problem');
    };
    const payload = { vmid: 140, node: 'pve1', name: 'web-4', template_vmid: 9000, cores: 4, tags: ['web'] };
    const item = await apply({ ...create, payload });
    assert.equal(item.outcome, 'partly_done');
    assert.equal(
      item.message,
      [
        applyResultMessages.guestCreated(),
        applyResultMessages.changed({ keys: 'cores' }),
        applyResultMessages.notChanged({ keys: 'tags' }),
        changeServiceMessages.proxmoxError({ error: 'hotplug problem' }),
      ].join(' '),
    );
  });

  describe('for a disk resize', () => {
    const grow: IntentDiff = {
      op: 'update',
      kind: 'qemu',
      payload: { vmid: 105, node: 'pve1', disk_gb: 64 },
    };

    it('is read from the guest when the task list is inconclusive', async () => {
      cluster.set('/nodes/pve1/tasks', []);
      cluster.onWrite = async () => {
        cluster.setConfig('pve1', 'qemu', 105, { scsi0: 'local-lvm:vm-105-disk-0,size=64G' });
        throw error('got timeout');
      };
      assert.equal((await apply(grow)).outcome, 'done');
    });

    it('is unknown when the worker died', async () => {
      finishTask('unexpected status');
      cluster.onWrite = async () => upid;
      const item = await apply(grow);
      assert.equal(item.outcome, 'unknown');
      assert.match(
        item.message ?? '',
        patternSequence(
          messagePattern(taskRunnerMessages.workerDied),
          messagePattern(applyResultMessages.diskSizeUnchanged, { disk: 'scsi0' }),
        ),
      );
    });
  });

  it('follows a creation task that Proxmox started before it returned an error', async () => {
    cluster.tasksStartWithNextCall = true;
    finishTask('OK');
    cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmcreate' }]);
    cluster.onWrite = async () => {
      cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4' });
      throw error("can't lock file '.active.lock' - got timeout");
    };
    const item = await apply(create);
    assert.deepEqual([item.outcome, item.upid], ['done', upid]);
  });
});

describe('the outcome of an operation without a response', () => {
  const interruptExecution = async (
    waitMs: number,
    then: (cluster: FakeCluster) => void = () => undefined,
  ) => {
    const { cluster, clock, service, store } = new ApprovalHarness();
    cluster.onWrite = () => Promise.reject(lostResponse());
    const steps = [{ operation: 'start', vmid: 105 }] as const;
    await service.operate.start(cluster, actorNamed('mira'), { runUuid: 'r', steps, concurrency: 1 });
    await clock.advance(waitMs);
    then(cluster);
    await clock.advance(2_000);
    return (await store.runs.find('r'))?.items[0];
  };

  it('matches the state of the guest, even when Proxmox starts the task late', async () => {
    const item = await interruptExecution(60_000, (cluster) => cluster.change(105, { status: 'running' }));
    assert.deepEqual([item?.status, item?.outcome], ['succeeded', 'done']);
  });

  it('is unknown, never "nothing changed", while Proxmox may still start the task', async () => {
    const item = await interruptExecution(150_000);
    assert.equal(item?.outcome, 'unknown');
    assert.match(
      item?.message ?? '',
      patternSequence(
        messagePattern(taskRunnerMessages.noTaskYet),
        messagePattern(operationStepMessages.guestStatus, { state: 'stopped', node: 'pve1' }),
        messagePattern(operationStepMessages.checkBeforeRetry),
      ),
    );
  });
});

describe('the outcome of a destroy', () => {
  let harness: ApprovalHarness;

  beforeEach(async () => {
    harness = new ApprovalHarness();
    await harness.createApprovedRequest();
  });

  const deleted = (): void => harness.cluster.change(105, null);
  const finished = async (exitstatus: string | undefined, then: () => void = () => undefined) => {
    await harness.service.executor.execute(1, tom, target);
    then();
    harness.setTaskStatus({ status: 'stopped', exitstatus });
    await harness.clock.advance(5_000);
    const { state, outcome, error: reason, warning } = await harness.record();
    return { state, outcome, text: reason ?? warning ?? '' };
  };

  it('is done with warnings when disks may remain', async () => {
    const result = await finished('WARNINGS: 1', deleted);
    assert.deepEqual([result.state, result.outcome], ['succeeded', 'done_with_warnings']);
    assert.match(
      result.text,
      patternSequence(
        messagePattern(approvedActionMessages.deletedWithWarnings, { count: 1 }),
        messagePattern(approvedActionMessages.disksMayRemain),
      ),
    );
  });

  it('lists the disks that Proxmox could not remove, even when the task ends with OK', async () => {
    const line = "Could not remove disk 'local-lvm:vm-105-disk-0', check manually: lvremove error";
    harness.cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(destroyUpid)}/log`, [{ n: 1, t: line }]);
    const result = await finished('OK', deleted);
    assert.deepEqual([result.state, result.outcome], ['succeeded', 'done_with_warnings']);
    assert.match(
      result.text,
      messagePattern(approvedActionMessages.disksRemain, { disks: 'local-lvm:vm-105-disk-0' }),
    );
  });

  it('is a success when the guest is gone, whatever the task status', async () => {
    for (const status of ['cleanup of replication failed', undefined]) {
      const result = await finished(status, deleted);
      assert.deepEqual([result.state, result.outcome], ['succeeded', 'done_with_warnings']);
      harness = new ApprovalHarness();
      await harness.createApprovedRequest();
    }
  });

  it('reports the remaining configuration when the disks are gone', async () => {
    const result = await finished('got timeout', () =>
      harness.cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', vmgenid: 'a-105', lock: 'destroyed' }),
    );
    assert.deepEqual([result.state, result.outcome], ['failed', 'partly_done']);
    assert.match(
      result.text,
      messagePattern(approvedActionMessages.configRemains, { guest: /VM 105.*?/, node: 'pve1' }),
    );
    const [entry] = (await harness.journal.list({ action: 'deletion_request_execute' })).entries;
    assert.ok(entry);
    assert.deepEqual(
      [entry.message, journalState(entry).code],
      [result.text, runStateMessages.partiallyCompleted.code],
    );
  });

  it('is empty when the guest still exists, and unknown when the worker died', async () => {
    const rejected = await finished('VM is locked (backup)');
    assert.deepEqual([rejected.state, rejected.outcome], ['approved', null]);
    assert.match(
      rejected.text,
      patternSequence(/is locked/, messagePattern(approvedActionMessages.notDeleted)),
    );
    harness = new ApprovalHarness();
    await harness.createApprovedRequest();
    const died = await finished('unexpected status');
    assert.deepEqual([died.state, died.outcome], ['failed', 'unknown']);
    assert.match(died.text, messagePattern(approvedActionMessages.resultUnknown));
  });

  describe('that failed with the configuration intact', () => {
    const disks = ['local-lvm:vm-105-disk-0', 'ceph:vm-105-disk-1'];
    beforeEach(async () => {
      harness = new ApprovalHarness();
      const config = harness.cluster.responses.get('/nodes/pve1/qemu/105/config') as object;
      harness.cluster.setConfig('pve1', 'qemu', 105, {
        ...config,
        scsi1: 'ceph:vm-105-disk-1,size=8G',
        ide2: 'local:iso/debian.iso,media=cdrom',
      });
      await harness.createApprovedRequest();
    });
    /** Fails the destroy with these volumes remaining; `null` if the token cannot see disks. */
    const failWithVolumes = (listed: readonly string[] | null) =>
      finished(
        "unable to open file '/etc/pve/nodes/pve1/qemu-server/105.conf.tmp' - Permission denied",
        () => {
          for (const storage of ['local-lvm', 'ceph']) {
            const path = `/storage/${storage}`;
            const privileges = { [listed === null ? 'Datastore.Audit' : 'Datastore.Allocate']: 1 };
            harness.cluster.set(`/access/permissions?path=${encodeURIComponent(path)}`, {
              [path]: privileges,
            });
            harness.cluster.set(
              `/nodes/pve1${path}/content?vmid=105`,
              (listed ?? []).filter((volid) => volid.startsWith(storage)).map((volid) => ({ volid })),
            );
          }
        },
      );

    it('lists the deleted and the remaining disks', async () => {
      const part = await failWithVolumes(disks.slice(1));
      assert.deepEqual([part.state, part.outcome], ['failed', 'partly_done']);
      assert.match(
        part.text,
        messagePattern(approvedActionMessages.someDisksDeleted, { deleted: 'scsi0', remaining: 'scsi1' }),
      );
    });

    it('counts a disk as remaining if only its own route shows it', async () => {
      const path = `/nodes/pve1/storage/local-lvm/content/${encodeURIComponent(disks[0] ?? '')}`;
      harness.cluster.set(path, { format: 'raw', size: 1024 ** 3 });
      assert.match(
        (await failWithVolumes([])).text,
        messagePattern(approvedActionMessages.someDisksDeleted, { deleted: 'scsi1', remaining: 'scsi0' }),
      );
    });

    it('reports when all disks were deleted', async () => {
      const all = await failWithVolumes([]);
      assert.deepEqual([all.state, all.outcome], ['failed', 'partly_done']);
      assert.match(
        all.text,
        messagePattern(approvedActionMessages.allDisksDeleted, { deleted: 'scsi0, scsi1' }),
      );
    });

    it('keeps the approval when all disks remain', async () => {
      assert.equal((await failWithVolumes(disks)).state, 'approved');
    });

    it('is unknown when the token cannot see disks', async () => {
      const unreported = await failWithVolumes(null);
      assert.deepEqual([unreported.state, unreported.outcome], ['failed', 'unknown']);
      assert.match(unreported.text, messagePattern(approvedActionMessages.disksUnknown));
    });
  });

  it('waits for an unreadable guest after its task failed', async () => {
    const status = harness.cluster.responses.get('/cluster/status');
    const result = await finished('got timeout', () => {
      deleted();
      harness.cluster.hidden.add(105);
      harness.cluster.set('/cluster/status', error('no answer in time'));
    });
    assert.equal(result.state, 'executing');
    harness.cluster.set('/cluster/status', status);
    harness.cluster.hidden.clear();
    await harness.clock.advance(5_000);
    assert.deepEqual((await harness.record()).outcome, 'done_with_warnings');
  });

  it('is unknown when the guest of a failed task stays unreadable', async () => {
    const result = await finished('got timeout', () =>
      harness.cluster.set('/cluster/status', error('no answer in time')),
    );
    assert.equal(result.state, 'executing');
    await harness.clock.advance(15 * 60_000);
    const record = await harness.record();
    assert.deepEqual([record.state, record.outcome], ['failed', 'unknown']);
    assert.match(record.error ?? '', /got timeout/);
  });

  it('follows a task that runs although Proxmox returned an error', async () => {
    harness.cluster.tasksStartWithNextCall = true;
    harness.cluster.onDestroy = () => Promise.reject(error('got lock timeout'));
    harness.setTasks([{ upid: destroyUpid, type: 'qmdestroy', starttime: harness.clock.now() / 1000 }]);
    const execution = harness.service.executor.execute(1, tom, target);
    await harness.clock.advance(3_000);
    assert.equal((await execution).state, 'executing');
    deleted();
    harness.setTaskStatus({ status: 'stopped', exitstatus: 'OK' });
    await harness.clock.advance(5_000);
    assert.deepEqual(
      [(await harness.record()).state, (await harness.record()).upid],
      ['succeeded', destroyUpid],
    );
  });

  it('is not reported as unchanged after an error when the task list is inconclusive', async () => {
    harness.cluster.responses.delete('/nodes/pve1/time');
    harness.cluster.onDestroy = () => Promise.reject(error('got lock timeout'));
    const execution = harness.service.executor.execute(1, tom, target);
    await harness.clock.advance(3_000);
    assert.equal((await execution).state, 'executing');
    deleted();
    await harness.clock.advance(3_000);
    assert.equal((await harness.record()).state, 'succeeded');
  });

  describe('that a stopped aggregator did not send', () => {
    const stoppedAt = async (agoMs: number) => {
      const record = await harness.record();
      const nowMs = harness.clock.now();
      await harness.store.approvalRequests.change(
        record,
        {
          state: 'executing',
          executed_by: 'tom',
          executed_at_ms: nowMs - agoMs,
          lease_owner: 'dead',
          lease_expires_at_ms: 0,
        },
        null,
      );
      await harness.service.cleanup.runOnce();
      await harness.clock.advance(1_000);
      return harness.record();
    };

    it('resumes after checking the guest again', async () => {
      assert.equal((await stoppedAt(30_000)).destroy_sent_at_ms !== null, true);
      assert.equal(harness.cluster.destroys.length, 1);
    });

    const blocked: readonly (readonly [string, RegExp, () => void, () => void])[] = [
      [
        'its cluster is unreachable',
        messagePattern(approvalRequestMessages.guestUnreadable),
        () => harness.cluster.set('/cluster/status', error('no route to host')),
        () => harness.cluster.set('/cluster/status', quorate),
      ],
      [
        'its cluster is not quorate',
        messagePattern(approvalRequestMessages.quorumUnconfirmed),
        () => harness.cluster.set('/cluster/status', [{ type: 'cluster', quorate: 0 }]),
        () => harness.cluster.set('/cluster/status', quorate),
      ],
      [
        'the guest is locked',
        messagePattern(approvalRequestMessages.guestLocked, { lock: 'backup' }),
        () => harness.cluster.change(105, { lock: 'backup' }),
        () => harness.cluster.change(105, { lock: undefined }),
      ],
    ];
    const quorate = new FakeCluster().responses.get('/cluster/status');
    for (const [label, reason, effect, passes] of blocked)
      it(`stays approved with the reason while ${label}, then resumes`, async () => {
        effect();
        const record = await stoppedAt(30_000);
        assert.deepEqual([record.state, record.authorizer, record.executed_by], ['approved', 'tom', 'tom']);
        assert.match(record.error ?? '', reason);
        const steps = await harness.store.approvalRequests.history(1);
        await harness.service.cleanup.runOnce();
        await harness.clock.advance(1_000);
        assert.deepEqual(
          await harness.store.approvalRequests.history(1),
          steps,
          'the reason is not recorded twice',
        );
        passes();
        await harness.service.cleanup.runOnce();
        await harness.clock.advance(1_000);
        assert.deepEqual([(await harness.record()).state, harness.cluster.destroys.length], ['executing', 1]);
      });

    const stopped: readonly (readonly [string, RegExp, () => void, () => void])[] = [
      [
        'the guest is now running',
        messagePattern(guestDataMessages.guestNotStopped, { status: 'running' }),
        () => harness.cluster.change(105, { status: 'running' }),
        () => harness.cluster.change(105, { status: 'stopped' }),
      ],
      [
        'the key of the executing user was revoked',
        messagePattern(approvalRequestMessages.executorKeyRevoked, { actor: 'tom' }),
        () => {
          harness.isExecutorKeyValid = false;
        },
        () => {
          harness.isExecutorKeyValid = true;
        },
      ],
      [
        'write access was disabled',
        /./,
        () => (harness.settings = settingsWith({ writesEnabled: false })),
        () => (harness.settings = settingsWith()),
      ],
    ];
    for (const [label, reason, effect, passes] of stopped)
      it(`stays approved for a user to execute when ${label}`, async () => {
        effect();
        const record = await stoppedAt(30_000);
        assert.deepEqual([record.state, record.authorizer, record.executed_by], ['approved', 'tom', null]);
        assert.match(record.error ?? '', reason);
        passes();
        await harness.service.cleanup.runOnce();
        await harness.clock.advance(1_000);
        assert.equal(harness.cluster.destroys.length, 0, 'no user executed it again');
        const again = await harness.service.executor.execute(1, tom, target);
        assert.deepEqual([again.state, again.error, harness.cluster.destroys.length], ['executing', null, 1]);
      });

    it('does not resume when its approval is no longer valid', async () => {
      harness = new ApprovalHarness();
      harness.settings = settingsWith({ selfApprovalAllowed: true });
      await harness.service.approvals.request(harness.cluster, mira, request);
      const both = actorNamed('mira', ['view', 'authorize_deletion_request']);
      await harness.service.approvals.approve(1, both, target);
      harness.settings = settingsWith();
      const { state, error: reason } = await stoppedAt(30_000);
      assert.deepEqual([state, harness.cluster.destroys.length], ['approved', 0]);
      assert.match(reason ?? '', messagePattern(approvalRequestMessages.selfApprovalRevoked));
    });

    it('stays approved for a user to execute when the cluster was unreachable for too long', async () => {
      harness.cluster.set('/cluster/status', error('no route to host'));
      await stoppedAt(30_000);
      await harness.clock.advance(15 * 60_000);
      await harness.service.cleanup.runOnce();
      await harness.clock.advance(1_000);
      const { state, executed_by: executedBy, error: reason } = await harness.record();
      assert.deepEqual([state, executedBy], ['approved', null]);
      assert.match(
        reason ?? '',
        patternSequence(
          /no route to host/,
          messagePattern(approvalRequestMessages.executionExpired, { minutes: 15 }),
        ),
      );
    });

    it('stays approved for a user to execute when the execution is too old', async () => {
      const record = await stoppedAt(3_600_000);
      assert.deepEqual([record.state, record.authorizer], ['approved', 'tom']);
      assert.deepEqual(harness.cluster.destroys, []);
    });
  });
});
