import assert from 'node:assert/strict';
import { ChangeRejectedError } from '../../../../src/aggregator/changes/facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import type { IntentSettings } from '../../../../src/aggregator/changes/facts/intentSettings.ts';
import { applyResultMessages } from '../../../../src/aggregator/changes/workflows/documents/apply/applyResultMessages.ts';
import { IntentService, planTtlMs } from '../../../../src/aggregator/changes/workflows/intentService.ts';
import { AuditUnavailableError } from '../../../../src/aggregator/store/audit/auditUnavailableError.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { patternSequence } from '../../../support/patternSequence.ts';
import { actorNamed, FakeCluster, lostResponse, settingsWith } from './fakeCluster.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const createUpid = 'UPID:pve1:0001:0002:69200000:qmcreate:140:root@pam:';
const create: IntentDiff = {
  op: 'create',
  kind: 'qemu',
  payload: { vmid: 140, node: 'pve1', name: 'web-4', cores: 2 },
};
const retag: IntentDiff = { op: 'update', kind: 'qemu', payload: { vmid: 106, node: 'pve1', tags: ['web'] } };
const remove: IntentDiff = {
  op: 'delete',
  kind: 'qemu',
  payload: { vmid: 105, node: 'pve1' },
  reason: 'decommissioned',
};

describe('an apply run', () => {
  let cluster: FakeCluster;
  let store: MemoryStore;
  let journal: MemoryJournal;
  let clock: FakeClock;
  let settings: IntentSettings;
  let service: IntentService;
  const mira = actorNamed('mira');

  const startProcess = (owner: string): IntentService =>
    new IntentService({
      hasAnyPermission: () => Promise.resolve(true),
      clusters: [cluster],
      store,
      journal,
      settings: () => Promise.resolve(settings),
      clock,
      logger: nullLogger,
      owner,
    });

  const setTaskStatus = (upid: string, status: object): void => {
    const path = `/nodes/pve1/tasks/${encodeURIComponent(upid)}`;
    cluster.set(`${path}/status`, status);
    cluster.set(`${path}/log`, [{ n: 1, t: 'transferred 1.2 GiB of 8.0 GiB (15.00%)' }]);
  };

  beforeEach(() => {
    cluster = new FakeCluster();
    store = new MemoryStore();
    journal = new MemoryJournal();
    clock = new FakeClock();
    settings = settingsWith();
    cluster.onWrite = async ({ method, path, params }) => {
      if (method === 'POST') return createUpid;
      cluster.set(path, { ...(cluster.responses.get(path) as object), ...params });
      return null;
    };
    setTaskStatus(createUpid, { status: 'stopped', exitstatus: 'OK' });
    service = startProcess('one');
  });

  const start = (
    diffs: readonly IntentDiff[],
    changes: { runUuid?: string; planHash?: string | null } = {},
  ) => service.apply.start(cluster, mira, { runUuid: 'run-1', planHash: null, diffs, ...changes });
  const run = async (
    diffs: readonly IntentDiff[],
    changes: { runUuid?: string; planHash?: string | null } = {},
  ) => {
    await start(diffs, changes);
    await clock.advance(5_000);
    const found = await store.runs.find(changes.runUuid ?? 'run-1');
    assert.ok(found);
    return found;
  };
  const rejected = async (
    work: Promise<unknown>,
    status: number,
    reason: string,
  ): Promise<ChangeRejectedError> => {
    try {
      await work;
    } catch (error) {
      assert.ok(error instanceof ChangeRejectedError, String(error));
      assert.deepEqual([error.status, error.reason], [status, reason], error.detail);
      return error;
    }
    throw new assert.AssertionError({ message: `expected ${reason}` });
  };

  it('writes the audit log entry, sends the planned calls and follows the task', async () => {
    cluster.onWrite = async ({ method }) => {
      assert.deepEqual(journal.lines.slice(0, 2), [
        'mira intent_apply run/run-1 null',
        'mira intent_create_qemu qemu/140 null',
      ]);
      return method === 'POST' ? createUpid : null;
    };
    const { run: finished, items } = await run([create]);
    assert.deepEqual([finished.state, finished.overall], ['done', 'succeeded']);
    assert.deepEqual([items[0]?.status, items[0]?.upid], ['succeeded', createUpid]);
    assert.deepEqual(cluster.writes, [
      { method: 'POST', path: '/nodes/pve1/qemu', params: { vmid: 140, cores: 2, name: 'web-4' } },
    ]);
    assert.deepEqual(journal.lines, [
      'mira intent_apply run/run-1 succeeded',
      'mira intent_create_qemu qemu/140 succeeded',
    ]);
  });

  it('skips a change whose audit log entry cannot be written, and continues', async () => {
    const begin = journal.begin.bind(journal);
    journal.begin = async (action) => {
      if (action.target === 'qemu/105' || action.target === 'qemu/140') throw new Error('disk full');
      return begin(action);
    };
    const { run: finished, items } = await run([remove, create, retag]);
    assert.deepEqual([finished.state, finished.overall], ['done', 'partial']);
    assert.deepEqual(
      items.map(({ status, reason }) => [status, reason]),
      [
        ['failed', 'journal_unavailable'],
        ['failed', 'journal_unavailable'],
        ['succeeded', null],
      ],
    );
    assert.equal(await store.approvalRequests.find(1), null);
    assert.equal(cluster.writes.length, 1);
  });

  it('makes no further changes once its key is revoked or loses the permission', async () => {
    const responses = [mira, actorNamed('mira', ['view', 'intent_create_vm']), null];
    const holder = { ...mira, refresh: async () => responses.shift() ?? null };
    const update = (vmid: number): IntentDiff => ({
      op: 'update',
      kind: 'qemu',
      payload: { vmid, node: 'pve1', tags: ['web'] },
    });
    const diffs = [retag, update(105), update(9000)];
    await service.apply.start(cluster, holder, { runUuid: 'run-1', planHash: null, diffs });
    await clock.advance(5_000);
    assert.deepEqual(
      (await store.runs.find('run-1'))?.items.map(({ status, reason }) => [status, reason]),
      [
        ['succeeded', null],
        ['failed', 'permission_missing'],
        ['failed', 'key_revoked'],
      ],
    );
    assert.equal(cluster.writes.length, 1);
  });

  it('refers to the open request when a deletion was already requested', async () => {
    await run([remove]);
    const { items } = await run([remove], { runUuid: 'run-2' });
    assert.deepEqual([items[0]?.status, items[0]?.deletion_request_id], ['skipped', 1]);
  });

  it('does not start for a key that may make none of its changes', async () => {
    const viewer = actorNamed('vera', ['view']);
    await rejected(
      service.apply.start(cluster, viewer, { runUuid: 'run-1', planHash: null, diffs: [create, retag] }),
      403,
      'permission_missing',
    );
    assert.equal(await store.runs.find('run-1'), null);
    assert.deepEqual(journal.lines, []);
  });

  it('continues after an internal error, and reports that change as unknown', async () => {
    let isBroken = false;
    settings = settingsWith({
      allowsWrites: () => {
        if (isBroken) throw new TypeError('a defect');
        return true;
      },
    });
    const { saveItem } = store.runs;
    store.runs.saveItem = (run, item, event) => {
      isBroken = item.item_index === 0 && item.ended_at_ms === null;
      return saveItem(run, item, event);
    };
    const { run: finished, items } = await run([create, retag]);
    assert.equal(finished.state, 'done');
    assert.deepEqual([items[0]?.status, items[1]?.status], ['outcome_unknown', 'succeeded']);
  });

  it('never records "nothing changed" when an internal error follows the call', async () => {
    cluster.onWrite = async () => {
      cluster.set('/nodes/pve1/qemu/106/pending', new TypeError('a defect'));
      return null;
    };
    assert.equal((await run([retag])).items[0]?.status, 'outcome_unknown');
    await clock.advance(11 * 60_000);
    await service.cleanup.runOnce();
    await settle();
    assert.ok(
      journal.lines.includes('mira intent_update_qemu qemu/106 outcome_unknown'),
      journal.lines.join('\n'),
    );
  });

  it('turns a deletion into a request and tags the guest instead of destroying it', async () => {
    const { run: finished, items } = await run([remove]);
    assert.deepEqual(
      [finished.overall, items[0]?.status, items[0]?.deletion_request_id],
      ['succeeded', 'delete-pending-approval', 1],
    );
    assert.deepEqual(cluster.destroys, []);
    const request = await store.approvalRequests.find(1);
    assert.deepEqual(
      [request?.state, request?.requested_by, request?.reason, request?.run_uuid, request?.tagged],
      ['pending', 'mira', 'decommissioned', 'run-1', 1],
    );
    assert.equal(request?.snapshot?.config.scsi0, 'local-lvm:vm-105-disk-0,size=32G');
  });

  it('continues with the other changes after one fails', async () => {
    cluster.onWrite = async (write) => {
      if (write.path.endsWith('/qemu'))
        throw new HttpFailure('httpError', 'pve1', 'no space left', { httpStatus: 500 });
      return cluster.applyWrite(write);
    };
    const { run: finished, items } = await run([
      create,
      retag,
      { ...create, payload: { vmid: 105, node: 'pve1', name: 'x' } },
    ]);
    assert.deepEqual(
      items.map(({ status, reason }) => [status, reason]),
      [
        ['failed', 'proxmox_error'],
        ['succeeded', null],
        ['failed', 'vmid_taken'],
      ],
    );
    assert.equal(finished.overall, 'partial');
    assert.match(items[0]?.message ?? '', /no space left/);
  });

  it('reports a failed task as a failure', async () => {
    setTaskStatus(createUpid, { status: 'stopped', exitstatus: "command 'lvcreate' failed" });
    const { items } = await run([create]);
    assert.equal(items[0]?.status, 'failed');
    assert.match(items[0]?.message ?? '', /lvcreate/);
  });

  it('shows progress while the task runs', async () => {
    setTaskStatus(createUpid, { status: 'running' });
    const { items } = await run([create]);
    assert.deepEqual([items[0]?.status, items[0]?.progress], ['running', 0.15]);
    setTaskStatus(createUpid, { status: 'stopped', exitstatus: 'WARNINGS: 1' });
    await clock.advance(2_000);
    assert.equal((await store.runs.find('run-1'))?.items[0]?.status, 'succeeded');
  });

  it('reports an empty list as a no-op', async () => {
    assert.equal((await run([])).run.overall, 'no_op');
  });

  it('skips a guest that is already in the desired state', async () => {
    const { items, run: finished } = await run([
      { ...retag, payload: { vmid: 106, node: 'pve1', cores: 2 } },
    ]);
    assert.deepEqual(
      [items[0]?.status, items[0]?.reason, finished.overall],
      ['skipped', 'no_change', 'succeeded'],
    );
    assert.deepEqual(cluster.writes, []);
  });

  it('is rejected until write access is enabled', async () => {
    settings = settingsWith({ writesEnabled: false });
    await rejected(start([create]), 403, 'writes_disabled');
    settings = settingsWith({ allowsWrites: () => false });
    await rejected(start([create]), 403, 'endpoint_writes_disabled');
    assert.deepEqual(cluster.writes, []);
    assert.equal(await store.runs.find('run-1'), null);
  });

  it('stops between changes when write access is disabled', async () => {
    cluster.onWrite = async () => {
      settings = settingsWith({ writesEnabled: false });
      return createUpid;
    };
    const { items } = await run([create, retag]);
    assert.deepEqual(
      items.map(({ status, reason }) => [status, reason]),
      [
        ['succeeded', null],
        ['failed', 'writes_disabled'],
      ],
    );
  });

  it('does nothing without quorum', async () => {
    cluster.set('/cluster/status', [
      { type: 'cluster', quorate: 0 },
      { type: 'node', name: 'pve1', online: 1 },
    ]);
    await rejected(start([create]), 409, 'not_quorate');
    assert.deepEqual(cluster.writes, []);
  });

  it('does nothing when the audit log cannot be written', async () => {
    const begin = journal.begin.bind(journal);
    journal.begin = async (action) => {
      if (action.action === 'intent_create_qemu') journal.fail();
      return begin(action);
    };
    const { items } = await run([create]);
    assert.deepEqual([items[0]?.status, items[0]?.reason], ['failed', 'journal_unavailable']);
    await assert.rejects(start([create], { runUuid: 'run-2' }), AuditUnavailableError);
    assert.deepEqual(cluster.writes, []);
  });

  describe('when repeated', () => {
    it('returns the existing run', async () => {
      await run([create]);
      const again = await start([create]);
      assert.equal(again.run.overall, 'succeeded');
      assert.equal(cluster.writes.length, 1);
    });

    it('returns the existing run while it is in progress, also from another process', async () => {
      const other = startProcess('two');
      const [first, second] = await Promise.all([
        start([create]),
        other.apply.start(cluster, mira, { runUuid: 'run-1', planHash: null, diffs: [create] }),
      ]);
      await clock.advance(5_000);
      assert.equal(first.run.run_uuid, second.run.run_uuid);
      assert.equal(cluster.writes.length, 1);
    });

    it('is rejected with different changes or a different actor', async () => {
      await run([create]);
      await rejected(start([retag]), 409, 'run_uuid_reused');
      await rejected(
        service.apply.start(cluster, actorNamed('eve'), {
          runUuid: 'run-1',
          planHash: null,
          diffs: [create],
        }),
        409,
        'run_uuid_reused',
      );
    });
  });

  describe('when bound to a plan', () => {
    const planned = async (diffs: readonly IntentDiff[]): Promise<string> => {
      const { plan_hash: hash } = await service.plan(cluster, mira, diffs);
      assert.ok(hash);
      return hash;
    };

    it('succeeds while the live state is unchanged', async () => {
      const { run: finished } = await run([create, retag], { planHash: await planned([create, retag]) });
      assert.equal(finished.overall, 'succeeded');
    });

    it('is rejected for an actor other than the author of the plan', async () => {
      const planHash = await planned([create]);
      await rejected(
        service.apply.start(cluster, actorNamed('eve'), { runUuid: 'run-1', planHash, diffs: [create] }),
        409,
        'plan_mismatch',
      );
    });

    it('is rejected with the differences when the live state has changed', async () => {
      const planHash = await planned([create, retag]);
      cluster.setConfig('pve1', 'qemu', 106, { name: 'web-01', cores: 4, digest: 'later' });
      const rejection = await rejected(start([create, retag], { planHash }), 409, 'plan_state_moved');
      assert.deepEqual(
        (rejection.extra.moved as { vmid: number }[]).map(({ vmid }) => vmid),
        [106],
      );
      assert.deepEqual(cluster.writes, []);
    });

    it('is rejected when the plan is expired, unknown or for other changes', async () => {
      const planHash = await planned([create]);
      await rejected(start([retag], { planHash }), 409, 'plan_mismatch');
      await rejected(start([create], { planHash: 'none' }), 409, 'plan_unknown');
      await clock.advance(planTtlMs);
      await rejected(start([create], { planHash }), 409, 'plan_expired');
    });

    it('treats the plan as expired only when the cluster agrees or reports no time', async () => {
      const planHash = await planned([create]);
      const correctClock = clock;
      clock = new FakeClock(correctClock.now() + 40 * 24 * 3_600_000);
      service = startProcess('two');
      for (const aheadSeconds of [planTtlMs / 1000, -3_600]) {
        cluster.setNodeClock('pve1', correctClock, aheadSeconds);
        await rejected(start([create], { planHash }), 409, 'plan_expired');
      }
      cluster.responses.delete('/nodes/pve1/time');
      await rejected(start([create], { planHash }), 409, 'plan_expired');
      cluster.setNodeClock('pve1', correctClock, 60);
      await run([create], { planHash });
      assert.equal(cluster.writes.length, 1);
    });

    it('fails a change whose guest was modified during earlier changes', async () => {
      const planHash = await planned([create, retag]);
      setTaskStatus(createUpid, { status: 'running' });
      await start([create, retag], { planHash });
      await clock.advance(2_000);
      cluster.setConfig('pve1', 'qemu', 106, { name: 'web-01', cores: 4, digest: 'later' });
      setTaskStatus(createUpid, { status: 'stopped', exitstatus: 'OK' });
      await clock.advance(2_000);
      const items = (await store.runs.find('run-1'))?.items ?? [];
      assert.deepEqual(
        items.map(({ status, reason }) => [status, reason]),
        [
          ['succeeded', null],
          ['failed', 'plan_state_moved'],
        ],
      );
    });
  });

  describe('when a response is lost', () => {
    it('finds the task of a creation and follows it', async () => {
      cluster.tasksStartWithNextCall = true;
      cluster.onWrite = () => Promise.reject(lostResponse());
      cluster.set('/nodes/pve1/tasks', [
        { upid: createUpid, type: 'qmcreate', starttime: clock.now() / 1000 },
      ]);
      cluster.setConfig('pve1', 'qemu', 140, { name: 'web-4', cores: 2 });
      const { items } = await run([create]);
      assert.deepEqual([items[0]?.status, items[0]?.upid], ['succeeded', createUpid]);
      assert.equal(cluster.writes.length, 1, 'the call is not repeated');
    });

    it('reports an unknown outcome when there is no task', async () => {
      cluster.onWrite = () => Promise.reject(lostResponse());
      cluster.set('/nodes/pve1/tasks', []);
      await start([create]);
      await clock.advance(30_000);
      const item = (await store.runs.find('run-1'))?.items[0];
      assert.deepEqual([item?.status, item?.reason], ['outcome_unknown', 'outcome_unknown']);
      assert.equal(cluster.writes.length, 1);
    });

    it('checks whether the change was applied', async () => {
      cluster.onWrite = async ({ path, params }) => {
        cluster.set(path, { ...(cluster.responses.get(path) as object), ...params });
        throw lostResponse();
      };
      assert.equal((await run([retag])).items[0]?.status, 'succeeded');
    });

    it('waits for a slow change such as a new disk', async () => {
      const currentItem = async () => (await store.runs.find('run-1'))?.items[0];
      cluster.onWrite = async ({ path, params }) => {
        clock.setTimeout(() => {
          cluster.set(path, { ...(cluster.responses.get(path) as object), ...params });
        }, 40_000);
        throw lostResponse();
      };
      await run([retag]);
      await clock.advance(30_000);
      assert.equal((await currentItem())?.status, 'running');
      await clock.advance(10_000);
      assert.equal((await currentItem())?.status, 'succeeded');
      assert.equal(cluster.writes.length, 1);
    });

    it('does not report "nothing changed" for a change that may still happen', async () => {
      cluster.onWrite = () => Promise.reject(lostResponse());
      await run([retag]);
      await clock.advance(120_000);
      const item = (await store.runs.find('run-1'))?.items[0];
      assert.equal(item?.status, 'outcome_unknown');
      assert.match(
        item?.message ?? '',
        patternSequence(
          messagePattern(applyResultMessages.guestUnchanged, { seconds: 120 }),
          messagePattern(changeServiceMessages.checkGuest),
        ),
      );
    });

    it('waits for an unreachable node, then reports an unknown outcome', async () => {
      setTaskStatus(createUpid, { status: 'running' });
      await run([create]);
      cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(createUpid)}/status`, lostResponse());
      await clock.advance(60_000);
      assert.equal((await store.runs.find('run-1'))?.items[0]?.status, 'running');
      await clock.advance(90_000);
      assert.equal((await store.runs.find('run-1'))?.items[0]?.status, 'outcome_unknown');
    });
  });

  it('cancels the changes that have not started', async () => {
    setTaskStatus(createUpid, { status: 'running' });
    await run([create, retag]);
    await service.runs.cancel('run-1', mira);
    assert.ok(journal.lines.includes('mira intent_run_cancel run/run-1 succeeded'));
    setTaskStatus(createUpid, { status: 'stopped', exitstatus: 'OK' });
    await clock.advance(5_000);
    const found = await store.runs.find('run-1');
    assert.deepEqual(
      found?.items.map(({ status }) => status),
      ['succeeded', 'cancelled'],
    );
    assert.equal(found?.run.overall, 'partial');
    await rejected(service.runs.cancel('run-1', mira), 409, 'run_ended');
    await rejected(service.runs.cancel('none', mira), 404, 'run_unknown');
  });

  it('emits a replayable event for each change', async () => {
    await run([create, retag]);
    const events = await store.runs.events('run-1', 0);
    assert.deepEqual([events[0]?.name, events.at(-1)?.name], ['plan_summary', 'done']);
    assert.deepEqual(
      events.map(({ seq }) => seq),
      events.map((_event, index) => index + 1),
    );
    assert.ok(events.slice(1, -1).every(({ name }) => name === 'apply_progress'));
  });

  it('keeps its lease for as long as its tasks take', async () => {
    setTaskStatus(createUpid, { status: 'running' });
    await run([create, retag]);
    const other = startProcess('two');
    for (let minuteMs = 0; minuteMs < 5; minuteMs += 1) {
      await clock.advance(60_000);
      assert.deepEqual(await store.runs.listAbandoned(clock.now()), []);
      await other.cleanup.runOnce();
    }
    setTaskStatus(createUpid, { status: 'stopped', exitstatus: 'OK' });
    await clock.advance(5_000);
    assert.equal((await store.runs.find('run-1'))?.run.overall, 'succeeded');
  });

  it('is awaited only until a timeout', async () => {
    setTaskStatus(createUpid, { status: 'running' });
    await run([create]);
    let isOver = false;
    void service.runs.waitUntilSettled('run-1', 120_000).then(() => {
      isOver = true;
    });
    await clock.advance(119_000);
    assert.equal(isOver, false);
    await clock.advance(1_000);
    assert.equal(isOver, true);
    assert.equal((await store.runs.find('run-1'))?.run.state, 'running');
  });

  it('is released at shutdown and recovered immediately by the next process', async () => {
    setTaskStatus(createUpid, { status: 'running' });
    await run([create]);
    let isOver = false;
    void service.dispose().then(() => {
      isOver = true;
    });
    await clock.advance(1_000);
    assert.equal(isOver, true, 'it does not wait for the task');
    assert.equal((await store.runs.find('run-1'))?.items[0]?.status, 'running');
    setTaskStatus(createUpid, { status: 'stopped', exitstatus: 'unable to create VM' });
    const next = startProcess('two');
    await next.cleanup.runOnce();
    await clock.advance(2_000);
    assert.equal((await store.runs.find('run-1'))?.items[0]?.status, 'failed');
    assert.deepEqual(journal.lines, [
      'mira intent_apply run/run-1 failed',
      'mira intent_create_qemu qemu/140 failed',
    ]);
  });

  it('is finished by another process when its owner dies', async () => {
    setTaskStatus(createUpid, { status: 'running' });
    await run([create, retag]);
    clock = new FakeClock(clock.now() + 31_000);
    setTaskStatus(createUpid, { status: 'stopped', exitstatus: 'OK' });
    const other = startProcess('two');
    void other.cleanup.runOnce();
    await settle();
    await clock.advance(5_000);
    const found = await store.runs.find('run-1');
    assert.equal(found?.run.state, 'done');
    assert.deepEqual(
      found?.items.map(({ status, reason }) => [status, reason]),
      [
        ['succeeded', null],
        ['cancelled', 'interrupted'],
      ],
    );
    assert.equal(cluster.writes.length, 1, 'nothing is sent again');
    assert.deepEqual(
      journal.lines,
      ['mira intent_apply run/run-1 failed', 'mira intent_create_qemu qemu/140 succeeded'],
      'the recovering process completes the open entries',
    );
  });
});
