import assert from 'node:assert/strict';
import { ChangeRejectedError } from '../../../../src/aggregator/changes/facts/changeRejectedError.ts';
import type { IntentSettings } from '../../../../src/aggregator/changes/facts/intentSettings.ts';
import { approvedActionMessages } from '../../../../src/aggregator/changes/workflows/approvals/actions/approvedActionMessages.ts';
import { IntentService } from '../../../../src/aggregator/changes/workflows/intentService.ts';
import { nullLogger } from '../../../../src/base/logger.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { patternSequence } from '../../../support/patternSequence.ts';
import { actorNamed, FakeCluster, lostResponse, settingsWith } from './fakeCluster.ts';
import { MemoryJournal, MemoryStore } from './memoryStore.ts';

const upid = 'UPID:pve1:0001:0002:69200000:qmdestroy:105:root@pam:';
const target = { vmid: 105, node: 'pve1', kind: 'qemu' } as const;
const newRequest = { ...target, reason: 'decommissioned', runUuid: null };
const dayMs = 24 * 3600_000;

describe('deletion requests', () => {
  let cluster: FakeCluster;
  let store: MemoryStore;
  let journal: MemoryJournal;
  let clock: FakeClock;
  let settings: IntentSettings;
  let service: IntentService;
  const mira = actorNamed('mira', ['view', 'intent_delete_vm']);
  const tom = actorNamed('tom', ['view', 'authorize_deletion_request']);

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

  beforeEach(() => {
    cluster = new FakeCluster();
    store = new MemoryStore();
    journal = new MemoryJournal();
    clock = new FakeClock();
    settings = settingsWith();
    // Configuration writes, such as tagging, take effect.
    cluster.onWrite = async ({ path, params }) => {
      const previous = cluster.responses.get(path) as Record<string, unknown>;
      const { digest: _digest, delete: deleted, ...values } = params;
      const { [String(deleted ?? '')]: _gone, ...retained } = previous;
      cluster.set(path, { ...retained, ...values });
      return null;
    };
    cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(upid)}/status`, { status: 'running' });
    cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(upid)}/log`, []);
    cluster.allowDeletions();
    cluster.setNodeClock('pve1', clock);
    service = startProcess('one');
  });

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
  const stateOf = async (id = 1): Promise<string | undefined> =>
    (await store.approvalRequests.find(id))?.state;
  const finishTask = (exitstatus: string): void =>
    cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(upid)}/status`, { status: 'stopped', exitstatus });
  /** Simulates a user changing the guest in Proxmox. */
  const configure = (values: object): void =>
    cluster.setConfig('pve1', 'qemu', 105, {
      ...(cluster.responses.get('/nodes/pve1/qemu/105/config') as object),
      ...values,
    });
  const approved = async (): Promise<void> => {
    await service.approvals.request(cluster, mira, newRequest);
    await service.approvals.approve(1, tom, target);
  };

  it('destroy the guest after a second person approves and executes them', async () => {
    const request = await service.approvals.request(cluster, mira, newRequest);
    assert.deepEqual([request.state, request.requested_by, request.tagged], ['pending', 'mira', 1]);
    assert.equal(
      (cluster.responses.get('/nodes/pve1/qemu/105/config') as { tags: string }).tags,
      'prod;db;proxbox-pending-deletion',
    );
    await service.approvals.approve(1, tom, target);
    assert.deepEqual(cluster.destroys, []);
    const executing = await service.executor.execute(1, tom, target);
    assert.deepEqual([executing.state, executing.upid], ['executing', upid]);
    assert.deepEqual(cluster.destroys, ['/nodes/pve1/qemu/105?purge=1']);
    await clock.advance(5_000);
    assert.equal(await stateOf(), 'executing', 'it has not succeeded before Proxmox finished');
    finishTask('OK');
    await clock.advance(2_000);
    assert.equal(await stateOf(), 'succeeded');
    assert.deepEqual(journal.lines, [
      'mira deletion_request_create qemu/105 succeeded',
      'mira deletion_request_mark qemu/105 succeeded',
      'tom deletion_request_approve qemu/105 succeeded',
      'tom deletion_request_execute qemu/105 succeeded',
    ]);
    assert.deepEqual(
      (await store.approvalRequests.history(1)).map((step) => [step.actor, step.to_state]),
      [
        ['mira', 'pending'],
        ['tom', 'approved'],
        ['tom', 'executing'],
        [null, 'succeeded'],
      ],
    );
  });

  describe('under the two-person rule', () => {
    const both = ['view', 'intent_delete_vm', 'authorize_deletion_request'];

    it('cannot be approved by the requester, whatever their permissions', async () => {
      await service.approvals.request(cluster, actorNamed('mira', both), newRequest);
      await rejected(
        service.approvals.approve(1, actorNamed('mira', both), target),
        403,
        'self_approval_not_allowed',
      );
      await rejected(
        service.approvals.approve(1, actorNamed('mira'), target),
        403,
        'self_approval_not_allowed',
      );
      assert.equal(await stateOf(), 'pending');
      assert.ok(journal.lines.includes('mira deletion_request_approve qemu/105 blocked'));
    });

    it('cannot be approved with another key or spelling of the same person', async () => {
      await service.approvals.request(cluster, actorNamed('mira', both), newRequest);
      await rejected(
        service.approvals.approve(1, { ...actorNamed('Mira ', both), keyId: 'other' }, target),
        403,
        'self_approval_not_allowed',
      );
    });

    it('cannot be approved with a key that the requester created or rotated', async () => {
      await service.approvals.request(cluster, mira, newRequest);
      for (const issuer of ['mira', 'MIRA ', 'mira\uFE0F', 'm\u3164ira', 'm\u0131ra'])
        await rejected(
          service.approvals.approve(1, { ...tom, keyIssuer: issuer, keyIssuers: [issuer] }, target),
          403,
          'key_made_by_requester',
        );
      await rejected(
        service.approvals.approve(1, { ...tom, keyIssuer: 'zed', keyIssuers: ['zed', 'mira'] }, target),
        403,
        'key_made_by_requester',
      );
      assert.ok(journal.lines.includes('tom deletion_request_approve qemu/105 blocked'));
      assert.equal(
        (await service.approvals.approve(1, { ...tom, keyIssuer: 'anna', keyIssuers: ['anna'] }, target))
          .state,
        'approved',
      );
      assert.deepEqual(
        (await store.approvalRequests.history(1)).map((step) => [step.to_state, step.key_made_by]),
        [
          ['pending', null],
          ['approved', 'anna'],
        ],
      );
    });

    it('treat lookalike names as the same person', async () => {
      await service.approvals.request(cluster, mira, newRequest);
      for (const name of ['mira\uFE0F', '\u3164mira', 'm\u0131ra', 'mir\u0061\u0301', '\u200bMira'])
        await rejected(
          service.approvals.approve(1, actorNamed(name, both), target),
          403,
          'self_approval_not_allowed',
        );
    });

    it('can be self-approved when the administrator allows it', async () => {
      settings = settingsWith({ selfApprovalAllowed: true });
      await service.approvals.request(cluster, actorNamed('mira', both), newRequest);
      assert.equal((await service.approvals.approve(1, actorNamed('mira', both), target)).state, 'approved');
      settings = settingsWith();
      await rejected(service.executor.execute(1, tom, target), 403, 'self_approval_not_allowed');
      assert.deepEqual(cluster.destroys, []);
    });

    it('need a separate permission for approval', async () => {
      await service.approvals.request(cluster, mira, newRequest);
      await rejected(
        service.approvals.approve(1, actorNamed('ann', ['view', 'intent_delete_vm']), target),
        403,
        'permission_missing',
      );
      await rejected(service.approvals.request(cluster, tom, newRequest), 403, 'permission_missing');
    });
  });

  it('can be executed and rejected only with the required permissions', async () => {
    await approved();
    await rejected(
      service.executor.execute(1, actorNamed('vera', ['view', 'admin']), target),
      403,
      'permission_missing',
    );
    await rejected(
      service.executor.execute(1, actorNamed('vera', ['view', 'intent_delete_lxc']), target),
      403,
      'permission_missing',
    );
    await rejected(
      service.approvals.reject(1, actorNamed('vera', ['view', 'intent_delete_vm']), 'not mine'),
      403,
      'permission_missing',
    );
    assert.deepEqual([await stateOf(), cluster.destroys], ['approved', []]);
    const requester = actorNamed('vera', ['view', 'intent_delete_vm']);
    assert.equal((await service.executor.execute(1, requester, target)).state, 'executing');
  });

  describe('after they are claimed', () => {
    /** Runs a callback between the claim and the destroy. */
    const afterClaim = (label: () => void): void => {
      const begin = journal.begin.bind(journal);
      journal.begin = (action) => {
        if (action.action === 'deletion_request_execute') label();
        return begin(action);
      };
    };
    const cases: readonly (readonly [string, () => void, number, string])[] = [
      [
        'write access was disabled',
        () => (settings = settingsWith({ writesEnabled: false })),
        403,
        'writes_disabled',
      ],
      [
        'write access was disabled for the cluster',
        () => (settings = settingsWith({ allowsWrites: () => false })),
        403,
        'endpoint_writes_disabled',
      ],
      ['the guest was changed', () => configure({ name: 'payroll-prod' }), 409, 'guest_changed'],
      ['the guest was started', () => cluster.change(105, { status: 'running' }), 409, 'guest_not_stopped'],
    ];
    for (const [label, change, status, reason] of cases)
      it(`do not destroy the guest when ${label}`, async () => {
        await approved();
        afterClaim(change);
        await rejected(service.executor.execute(1, tom, target), status, reason);
        assert.deepEqual([await stateOf(), cluster.destroys], ['approved', []]);
        assert.ok(journal.lines.includes('tom deletion_request_execute qemu/105 blocked'));
      });
  });

  it('require write access at every step that changes Proxmox', async () => {
    settings = settingsWith({ writesEnabled: false });
    await rejected(service.approvals.request(cluster, mira, newRequest), 403, 'writes_disabled');
    settings = settingsWith({ allowsWrites: () => false });
    await rejected(service.approvals.request(cluster, mira, newRequest), 403, 'endpoint_writes_disabled');
    settings = settingsWith();
    await service.approvals.request(cluster, mira, newRequest);
    settings = settingsWith({ writesEnabled: false });
    await rejected(service.approvals.approve(1, tom, target), 403, 'writes_disabled');
    settings = settingsWith();
    await service.approvals.approve(1, tom, target);
    settings = settingsWith({ writesEnabled: false });
    await rejected(service.executor.execute(1, tom, target), 403, 'writes_disabled');
    assert.deepEqual(
      journal.lines.filter((line) => line.endsWith('blocked')),
      ['tom deletion_request_approve qemu/105 blocked', 'tom deletion_request_execute qemu/105 blocked'],
    );
    assert.equal(
      (await service.approvals.reject(1, tom, 'not now')).state,
      'rejected',
      'rejecting needs no write access',
    );
    assert.deepEqual(cluster.destroys, []);
  });

  it('require the exact target to be repeated for approval and execution', async () => {
    await service.approvals.request(cluster, mira, newRequest);
    for (const invalid of [{ vmid: 106 }, { node: 'pve2' }, { kind: 'lxc' as const }])
      await rejected(service.approvals.approve(1, tom, { ...target, ...invalid }), 409, 'target_mismatch');
    await service.approvals.approve(1, tom, target);
    await rejected(service.executor.execute(1, tom, { ...target, vmid: 106 }), 409, 'target_mismatch');
    await rejected(service.approvals.approve(99, tom, target), 404, 'deletion_request_unknown');
  });

  it('allow only valid state transitions', async () => {
    await service.approvals.request(cluster, mira, newRequest);
    await rejected(service.executor.execute(1, tom, target), 409, 'wrong_state');
    await service.approvals.approve(1, tom, target);
    assert.equal(
      (await service.approvals.approve(1, tom, target)).state,
      'approved',
      'the same decision again is fine',
    );
    await service.executor.execute(1, tom, target);
    await rejected(service.approvals.approve(1, tom, target), 409, 'wrong_state');
    await rejected(service.approvals.reject(1, tom, 'too late'), 409, 'wrong_state');
    await rejected(service.executor.execute(1, tom, target), 409, 'wrong_state');
    finishTask('unexpected status');
    await clock.advance(2_000);
    assert.equal(await stateOf(), 'failed');
    await rejected(service.approvals.approve(1, tom, target), 409, 'wrong_state');
    await rejected(service.executor.execute(1, tom, target), 409, 'wrong_state');
    assert.equal((await service.approvals.reject(1, tom, 'give up')).state, 'rejected');
    assert.equal((await service.approvals.reject(1, tom, 'give up')).state, 'rejected');
    await rejected(service.approvals.approve(1, tom, target), 409, 'wrong_state');
    assert.equal(cluster.destroys.length, 1);
  });

  it('are not created for a protected guest', async () => {
    configure({ protection: 1 });
    await rejected(service.approvals.request(cluster, mira, newRequest), 409, 'guest_protected');
  });

  it('are limited to one open request per guest', async () => {
    await service.approvals.request(cluster, mira, newRequest);
    const rejection = await rejected(
      service.approvals.request(cluster, mira, newRequest),
      409,
      'already_requested',
    );
    assert.equal(rejection.extra.deletion_request_id, 1);
  });

  it('remove only their own tag when they are rejected', async () => {
    await service.approvals.request(cluster, mira, newRequest);
    const rejected = await service.approvals.reject(1, tom, 'still needed');
    assert.deepEqual(
      [rejected.state, rejected.reject_reason, rejected.tagged],
      ['rejected', 'still needed', 0],
    );
    assert.equal((cluster.responses.get('/nodes/pve1/qemu/105/config') as { tags: string }).tags, 'prod;db');
  });

  it('can be withdrawn by the requester', async () => {
    await service.approvals.request(cluster, mira, newRequest);
    assert.equal((await service.approvals.reject(1, mira, 'my mistake')).state, 'rejected');
  });

  it('expire with the reason TTL', async () => {
    await service.approvals.request(cluster, mira, newRequest);
    await clock.advance(7 * dayMs - 1);
    await service.cleanup.runOnce();
    assert.equal(await stateOf(), 'pending');
    await clock.advance(1);
    await rejected(service.approvals.approve(1, tom, target), 409, 'expired');
    const record = await store.approvalRequests.find(1);
    assert.deepEqual([record?.state, record?.reject_reason, record?.tagged], ['rejected', 'TTL', 0]);
    await service.cleanup.runOnce();
    assert.equal(journal.lines.filter((line) => line.includes('reject')).length, 1);
  });

  it("do not expire by the aggregator's clock alone", async () => {
    await service.approvals.request(cluster, mira, newRequest);
    const correctClock = clock;
    // The aggregator starts with a clock that is 40 days ahead.
    clock = new FakeClock(correctClock.now() + 40 * dayMs);
    service = startProcess('two');
    await service.cleanup.runOnce();
    await settle();
    assert.equal(await stateOf(), 'pending');
    assert.equal((await service.approvals.approve(1, tom, target)).state, 'approved');
    cluster.set('/nodes', []);
    clock = new FakeClock(correctClock.now() + 80 * dayMs);
    service = startProcess('three');
    await rejected(service.executor.execute(1, tom, target), 409, 'expired');
    assert.equal(await stateOf(), 'approved', 'the cluster did not confirm the time');
  });

  it('also expire when they are approved but not executed', async () => {
    await service.approvals.request(cluster, mira, newRequest);
    await clock.advance(6 * dayMs);
    await service.approvals.approve(1, tom, target);
    await clock.advance(7 * dayMs - 1);
    await service.cleanup.runOnce();
    await settle();
    assert.equal(await stateOf(), 'approved', 'an approval restarts the expiry period');
    await clock.advance(1);
    await rejected(service.executor.execute(1, tom, target), 409, 'expired');
    assert.deepEqual(cluster.destroys, []);
    assert.deepEqual(
      (await store.approvalRequests.history(1))
        .map((step) => [step.from_state, step.to_state, step.note])
        .at(-1),
      ['approved', 'rejected', 'TTL'],
    );
  });

  it('are rejected by the cleanup when the approval is too old', async () => {
    await approved();
    await clock.advance(7 * dayMs);
    await service.cleanup.runOnce();
    await settle();
    assert.equal(await stateOf(), 'rejected');
  });

  it('remain valid and report it when the guest cannot be tagged', async () => {
    cluster.onWrite = () => Promise.reject(new HttpFailure('forbidden', 'pve1', 'Permission check failed'));
    assert.equal((await service.approvals.request(cluster, mira, newRequest)).tagged, 0);
  });

  describe('when compared with the live guest', () => {
    const changes: readonly (readonly [string, () => void, string])[] = [
      ['is gone', () => cluster.change(105, null), 'guest_gone'],
      [
        'was replaced by another',
        () => cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', vmgenid: 'b-999' }),
        'guest_replaced',
      ],
      [
        'has another guest type',
        () => {
          cluster.change(105, { type: 'lxc' });
          cluster.setConfig('pve1', 'lxc', 105, { hostname: 'db-01' });
        },
        'guest_replaced',
      ],
      [
        'moved',
        () => {
          cluster.change(105, { node: 'pve2' });
          cluster.setConfig(
            'pve2',
            'qemu',
            105,
            cluster.responses.get('/nodes/pve1/qemu/105/config') as object,
          );
        },
        'guest_moved',
      ],
      ['has another disk', () => configure({ scsi1: 'local-lvm:vm-105-disk-1,size=1T' }), 'guest_changed'],
      ['has another name', () => configure({ name: 'db-main' }), 'guest_changed'],
      ['became part of a rule', () => cluster.set('/cluster/ha/rules', []), 'guest_changed'],
      ['runs', () => cluster.change(105, { status: 'running' }), 'guest_not_stopped'],
      ['is in an unknown state', () => cluster.change(105, { status: undefined }), 'guest_not_stopped'],
      ['is locked', () => cluster.change(105, { lock: 'backup' }), 'guest_locked'],
      [
        'is in a cluster without quorum',
        () => cluster.set('/cluster/status', [{ type: 'cluster', quorate: 0 }]),
        'not_quorate',
      ],
    ];
    for (const [label, change, reason] of changes)
      it(`are not executed when it ${label}`, async () => {
        await approved();
        change();
        await rejected(service.executor.execute(1, tom, target), 409, reason);
        assert.deepEqual(cluster.destroys, []);
        assert.equal(await stateOf(), 'approved');
      });

    const since: readonly (readonly [string, () => void, string[]])[] = [
      ['another name', () => configure({ name: 'payroll-prod' }), ['name']],
      ['another size', () => configure({ cores: 8, memory: '16384' }), ['cores', 'memory']],
      ['another disk', () => configure({ scsi1: 'local-lvm:vm-105-disk-1,size=1T' }), ['scsi1']],
      ['other HA rules', () => cluster.set('/cluster/ha/rules', []), ['HA']],
    ];
    for (const [label, change, parts] of since)
      it(`are not approved when it has ${label}`, async () => {
        await service.approvals.request(cluster, mira, newRequest);
        change();
        const compared = await service.approvals.compare(1);
        assert.deepEqual([compared.liveState, compared.isSignificant], ['changed', true]);
        const rejection = await rejected(service.approvals.approve(1, tom, target), 409, 'guest_changed');
        assert.deepEqual(rejection.extra.changed, parts);
        assert.equal(await stateOf(), 'pending');
        assert.ok(journal.lines.includes('tom deletion_request_approve qemu/105 blocked'));
        await rejected(service.executor.execute(1, tom, target), 409, 'wrong_state');
      });

    it('are approved when only its notes and tags differ', async () => {
      await service.approvals.request(cluster, mira, newRequest);
      configure({ description: 'goes on Friday', tags: 'prod;db;proxbox-pending-deletion;friday' });
      const compared = await service.approvals.compare(1);
      assert.deepEqual([compared.liveState, compared.isSignificant], ['changed', false]);
      assert.equal((await service.approvals.approve(1, tom, target)).state, 'approved');
    });

    it('are blocked when the cluster does not respond', async () => {
      await approved();
      cluster.set('/cluster/status', new HttpFailure('timeout', 'pve1', 'no answer'));
      await rejected(service.executor.execute(1, tom, target), 502, 'cluster_unreachable');
      assert.deepEqual(cluster.destroys, []);
    });
  });

  it('are executed once despite concurrent calls from several processes', async () => {
    await approved();
    const other = startProcess('two');
    const results = await Promise.allSettled([
      service.executor.execute(1, tom, target),
      other.executor.execute(1, tom, target),
      service.executor.execute(1, mira, target),
    ]);
    assert.equal(results.filter(({ status }) => status === 'fulfilled').length, 1);
    assert.deepEqual(cluster.destroys, ['/nodes/pve1/qemu/105?purge=1']);
  });

  it('destroy nothing when the audit log cannot be written', async () => {
    await approved();
    journal.fail();
    await rejected(service.executor.execute(1, tom, target), 503, 'journal_unavailable');
    assert.deepEqual(cluster.destroys, []);
    assert.equal(await stateOf(), 'approved');
  });

  describe('when Proxmox rejects the destroy', () => {
    const isLocked = () =>
      Promise.reject(new HttpFailure('httpError', 'pve1', 'VM is locked', { httpStatus: 500 }));
    /** Executes a request that Proxmox rejects, either in its response or in its task. */
    const executeAndFail = async (label: 'answer' | 'task'): Promise<void> => {
      const applyWrite = cluster.onDestroy;
      if (label === 'answer') cluster.onDestroy = isLocked;
      const execution = service.executor.execute(1, tom, target);
      const reported = label === 'answer' ? rejected(execution, 502, 'proxmox_error') : execution;
      if (label === 'task') finishTask('VM is locked (backup)');
      await clock.advance(5_000);
      await reported;
      cluster.onDestroy = applyWrite;
    };

    for (const label of ['answer', 'task'] as const)
      it(`stay approved with the reason until a user executes them again (error in the ${label})`, async () => {
        await approved();
        await executeAndFail(label);
        const record = await store.approvalRequests.find(1);
        assert.deepEqual([record?.state, record?.authorizer, record?.executed_by], ['approved', 'tom', null]);
        assert.match(
          record?.error ?? '',
          patternSequence(/VM is locked/, messagePattern(approvedActionMessages.notDeleted)),
        );
        assert.ok(journal.lines.includes('tom deletion_request_execute qemu/105 failed'));
        await clock.advance(60 * 60_000);
        await service.cleanup.runOnce();
        await clock.advance(5_000);
        assert.equal(cluster.destroys.length, 1, 'nothing is sent automatically');
        await rejected(
          service.executor.execute(1, actorNamed('anna', ['view']), target),
          403,
          'permission_missing',
        );
        cluster.set(`/nodes/pve1/tasks/${encodeURIComponent(upid)}/status`, { status: 'running' });
        await service.executor.execute(1, tom, target);
        cluster.change(105, null);
        finishTask('OK');
        await clock.advance(5_000);
        assert.deepEqual([await stateOf(), cluster.destroys.length], ['succeeded', 2]);
      });

    it('cannot be executed again after the guest has changed', async () => {
      await approved();
      await executeAndFail('task');
      configure({ scsi1: 'ceph:vm-105-disk-1,size=1T' });
      await rejected(service.executor.execute(1, tom, target), 409, 'guest_changed');
      assert.equal(cluster.destroys.length, 1);
    });

    it('do not mistake the task of the previous attempt for the new one', async () => {
      await approved();
      await executeAndFail('task');
      assert.equal((await store.approvalRequests.find(1))?.upid, upid, 'its log can be read');
      cluster.onDestroy = () => new Promise(() => undefined);
      void service.executor.execute(1, tom, target);
      await settle();
      const { state, upid: now, destroy_sent_at_ms: sentMs } = (await store.approvalRequests.find(1)) ?? {};
      assert.deepEqual([state, now, sentMs !== null], ['executing', null, true]);
    });
  });

  describe('when the response is lost', () => {
    beforeEach(async () => {
      await approved();
      cluster.onDestroy = () => Promise.reject(lostResponse());
    });

    it('follow the task if there is one', async () => {
      cluster.tasksStartWithNextCall = true;
      cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmdestroy', starttime: clock.now() / 1000 }]);
      assert.equal((await service.executor.execute(1, tom, target)).upid, null);
      finishTask('OK');
      await clock.advance(3_000);
      assert.equal(await stateOf(), 'succeeded');
      assert.equal((await store.approvalRequests.find(1))?.upid, upid);
    });

    it('stay approved when no task appears and the guest still exists', async () => {
      await service.executor.execute(1, tom, target);
      await clock.advance(9 * 60_000);
      assert.equal(await stateOf(), 'executing', 'Proxmox may still start the task');
      await clock.advance(60_000);
      assert.equal(await stateOf(), 'approved');
      assert.equal(cluster.destroys.length, 1, 'the call is not repeated');
    });

    it('succeed when the guest no longer exists', async () => {
      await service.executor.execute(1, tom, target);
      cluster.change(105, null);
      await clock.advance(3_000);
      assert.equal(await stateOf(), 'succeeded');
    });

    it('wait for an unreachable cluster without reporting success', async () => {
      cluster.set('/nodes/pve1/tasks?vmid=105&source=all&limit=1000', []);
      cluster.set('/nodes/pve1/tasks', lostResponse());
      await service.executor.execute(1, tom, target);
      cluster.set('/cluster/nextid?vmid=105', lostResponse());
      await clock.advance(30 * 60_000);
      assert.equal(await stateOf(), 'executing');
      cluster.set('/nodes/pve1/tasks', [{ upid, type: 'qmdestroy', starttime: clock.now() / 1000 }]);
      finishTask('OK');
      await clock.advance(3_000);
      assert.equal(await stateOf(), 'succeeded');
    });
  });

  it('are recovered by another process when their owner dies', async () => {
    await approved();
    await service.executor.execute(1, tom, target);
    // The first process dies silently: its timers never fire again.
    clock = new FakeClock(clock.now() + 31_000);
    finishTask('OK');
    const other = startProcess('two');
    await other.cleanup.runOnce();
    await settle();
    assert.equal(await stateOf(), 'succeeded');
    assert.equal(cluster.destroys.length, 1);
    assert.ok(journal.lines.includes('tom deletion_request_execute qemu/105 succeeded'));
  });

  it('are released at shutdown and recovered after the next start', async () => {
    await approved();
    await service.executor.execute(1, tom, target);
    const ending = service.dispose();
    await clock.advance(2_000);
    await ending;
    finishTask('OK');
    const next = startProcess('two');
    await next.cleanup.runOnce();
    await clock.advance(2_000);
    assert.equal(await stateOf(), 'succeeded');
    assert.equal(cluster.destroys.length, 1);
  });
});
