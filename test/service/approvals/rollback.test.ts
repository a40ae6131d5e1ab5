import assert from 'node:assert/strict';
import { preflightMessages } from '../../../src/aggregator/changes/checks/feasibility/preflightMessages.ts';
import { guestDataMessages } from '../../../src/aggregator/changes/checks/guards/guestData/guestDataMessages.ts';
import { changeServiceMessages } from '../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { approvedActionMessages } from '../../../src/aggregator/changes/workflows/approvals/actions/approvedActionMessages.ts';
import { approvalRequestMessages } from '../../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import type { ApprovalRequest } from '../../../src/contract/intent/approvalRequest.ts';
import {
  approvalRequestSchema,
  requestComparisonSchema,
} from '../../../src/contract/intent/approvalRequest.ts';
import { stopGuest } from '../../../src/simulator/world/guestJobs.ts';
import { createSnapshot } from '../../../src/simulator/world/snapshots.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { patternSequence } from '../../support/patternSequence.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

/** db-01 of the simulated cluster `lab`, which is running and has two snapshots. */
const guest = { vmid: 103, node: 'pve1', kind: 'qemu' };
const newRequest = { ...guest, cluster: 'lab', action: 'rollback', snapshot: 'before-upgrade' };
const target = { ...guest, action: 'rollback', snapshot: 'before-upgrade' };

describe('rolling back a snapshot with two people', () => {
  let service: IntentService;
  beforeEach(async () => {
    service = await startIntentService();
    await enableWrites(service);
  });
  afterEach(() => service.stop());

  const world = () => {
    const found = [...service.simulator.world.clusters.values()][0]?.world.guests.get(guest.vmid);
    assert.ok(found);
    return found;
  };
  const send = (person: 'mira' | 'tom', method: string, route: string, body?: object) =>
    service.request(person, method, `/intent/deletion-requests${route}`, body);
  const request = async (id: number) =>
    parseResponse(approvalRequestSchema, (await send('tom', 'GET', `/${id}`)).body);
  const finished = (id: number) =>
    eventually(
      () => request(id),
      ({ state }) => state === 'succeeded' || state === 'failed',
    );
  const approved = async (): Promise<number> => {
    const filed = await send('mira', 'POST', '', newRequest);
    assert.equal(filed.status, 200, filed.text);
    const { id } = parseResponse(approvalRequestSchema, filed.body);
    const decided = await send('tom', 'POST', `/${id}/approve`, target);
    assert.equal(decided.status, 200, decided.text);
    return id;
  };

  it('rolls the guest back after approval, and starts it again', async () => {
    world().config.set('cores', '16');
    const filed = parseResponse(approvalRequestSchema, (await send('mira', 'POST', '', newRequest)).body);
    assert.deepEqual(
      [filed.action, filed.snapshot?.name, filed.snapshot?.description, filed.state],
      ['rollback', 'before-upgrade', 'PostgreSQL 16 to 17', 'pending'],
    );
    const compared = parseResponse(
      requestComparisonSchema,
      (await send('tom', 'GET', `/${filed.id}/comparison`)).body,
    );
    assert.deepEqual(
      compared.sideEffects?.map(({ subject, message }) => [subject, message]),
      [
        ['data', approvedActionMessages.dataLost()],
        ['state', approvedActionMessages.runningWillRestart()],
        ['setting', approvedActionMessages.settingChanges({ key: 'cores', current: 16, restored: 4 })],
      ],
    );
    assert.equal((await send('mira', 'POST', `/${filed.id}/approve`, target)).status, 403, 'one person');
    assert.equal((await send('tom', 'POST', `/${filed.id}/approve`, guest)).status, 409, 'a deletion');
    assert.equal((await send('tom', 'POST', `/${filed.id}/approve`, target)).status, 200);
    const executed = await send('tom', 'POST', `/${filed.id}/execute`, target);
    assert.match(executed.text, /:qmrollback:103:/);
    const { outcome, error } = await finished(filed.id);
    assert.deepEqual([outcome, error], ['done', null]);
    assert.equal(world().config.get('cores'), '4');
    assert.equal(world().status, 'running');
    assert.equal(service.deleteRequestCount(), 0);
  });

  it('is listed without a filter, but not among the deletions', async () => {
    await send('mira', 'POST', '', newRequest);
    const listed = async (query: string) => {
      const { requests } = (await send('tom', 'GET', query)).body as unknown as {
        requests: ApprovalRequest[];
      };
      return requests.length;
    };
    assert.deepEqual(
      [await listed(''), await listed('?action=rollback'), await listed('?action=destroy')],
      [1, 1, 0],
    );
  });

  it('is rejected for a missing or recreated snapshot, and conflicts with a deletion request', async () => {
    const missing = await send('mira', 'POST', '', { ...newRequest, snapshot: 'yesterday' });
    assert.match(
      missing.text,
      messagePattern(guestDataMessages.snapshotMissing, {
        snapshot: 'yesterday',
        guest: /VM 103.*?/,
        cluster: 'lab',
      }),
    );
    assert.equal((await send('mira', 'POST', '', { ...newRequest, snapshot: undefined })).status, 422);
    const id = await approved();
    assert.match(
      (await send('mira', 'POST', '', { ...guest, cluster: 'lab' })).text,
      messagePattern(approvalRequestMessages.alreadyRequested, { action: approvedActionMessages.rollback() }),
    );
    const previous = world().snapshots.get('before-upgrade');
    assert.ok(previous);
    world().snapshots.set('before-upgrade', { ...previous, takenAtSeconds: previous.takenAtSeconds + 60 });
    const executed = await send('tom', 'POST', `/${id}/execute`, target);
    assert.equal(executed.status, 409);
    assert.match(
      executed.text,
      patternSequence(
        messagePattern(guestDataMessages.snapshotRecreated),
        messagePattern(approvedActionMessages.notRolledBack),
      ),
    );
  });

  it('cannot be requested past newer snapshots on a storage that supports only the latest', async () => {
    const found = [...service.simulator.world.clusters.values()][0]?.world.guests.get(110);
    assert.ok(found);
    for (const [index, name] of ['older', 'newer'].entries())
      createSnapshot(found, name, {
        takenAtSeconds: 1_700_000_000 + index,
        description: '',
        includesMemory: false,
      });
    const target = { vmid: 110, node: 'pve2', kind: 'qemu', cluster: 'lab', action: 'rollback' };
    const refused = await send('mira', 'POST', '', { ...target, snapshot: 'older' });
    assert.match(
      refused.text,
      patternSequence(
        /snapshot_not_newest/,
        messagePattern(guestDataMessages.snapshotNotLatest, {
          disk: 'scsi0',
          storage: 'local-zfs',
          newer: 'newer',
        }),
      ),
    );
    assert.equal((await send('mira', 'POST', '', { ...target, snapshot: 'newer' })).status, 200);
  });

  it('reports the state of the guest after a failed task', async () => {
    const id = await approved();
    await service.admin('/tasks/fault', { kind: 'fail', type: 'qmrollback', error: 'rbd error: timed out' });
    await send('tom', 'POST', `/${id}/execute`, target);
    const { state, outcome, error } = await finished(id);
    assert.deepEqual([state, outcome], ['failed', 'partly_done']);
    assert.match(
      error ?? '',
      messagePattern(approvedActionMessages.partlyRolledBack, {
        error: 'rbd error: timed out',
        status: 'stopped',
      }),
    );
  });

  /** Running guests that HA does not manage. */
  const unmanaged = [
    { vmid: 110, node: 'pve2', kind: 'qemu' },
    { vmid: 251, node: 'pve1', kind: 'lxc' },
  ] as const;

  /** Takes a snapshot of a guest and rolls back to it. Returns the result and whether the guest is running. */
  const rolledBack = async (
    { vmid, node, kind }: (typeof unmanaged)[number],
    { includesMemory = false, isOff = false } = {},
  ) => {
    const found = [...service.simulator.world.clusters.values()][0]?.world.guests.get(vmid);
    assert.ok(found);
    createSnapshot(found, 'good', { takenAtSeconds: 1_700_000_000, description: '', includesMemory });
    if (isOff) stopGuest(found);
    const target = { vmid, node, kind, action: 'rollback', snapshot: 'good' };
    const filed = await send('mira', 'POST', '', { ...target, cluster: 'lab' });
    const { id } = parseResponse(approvalRequestSchema, filed.body);
    for (const step of ['approve', 'execute']) {
      const taken = await send('tom', 'POST', `/${id}/${step}`, target);
      assert.equal(taken.status, 200, taken.text);
    }
    const { state, outcome, warning } = await finished(id);
    return { state, outcome, warning, status: found.status };
  };
  const success = { state: 'succeeded', outcome: 'done', warning: null };

  for (const item of unmanaged) {
    const start = item.kind === 'lxc' ? 'vzstart' : 'qmstart';

    it(`reports why a previously running guest is stopped (${item.kind})`, async () => {
      await service.admin('/tasks/fault', { kind: 'fail', type: start, error: 'start failed: exit code 1' });
      assert.deepEqual(await rolledBack(item), {
        state: 'succeeded',
        outcome: 'done_with_warnings',
        warning: [
          approvedActionMessages.rolledBack(),
          approvedActionMessages.notRestarted({ status: 'stopped' }),
          changeServiceMessages.haTaskFailed({ node: item.node, error: 'start failed: exit code 1' }),
        ].join(' '),
        status: 'stopped',
      });
    });

    it(`waits until the guest runs, however long its start takes (${item.kind})`, async () => {
      await service.admin('/tasks/fault', { kind: 'slow', type: start, factor: 20 });
      assert.deepEqual(await rolledBack(item), { ...success, status: 'running' });
    });

    it(`leaves a stopped guest stopped (${item.kind})`, async () => {
      assert.deepEqual(await rolledBack(item, { isOff: true }), { ...success, status: 'stopped' });
    });
  }

  it('resumes from the RAM of a snapshot in the same task', async () => {
    await service.admin('/tasks/fault', { kind: 'fail', type: 'qmstart' });
    for (const isOff of [false, true])
      assert.deepEqual(await rolledBack(unmanaged[0], { includesMemory: true, isOff }), {
        ...success,
        status: 'running',
      });
  });

  const grant = (...privileges: string[]) => {
    const [id = '', secret = ''] = (service.simulator.clusters[0]?.token ?? '').split('=');
    const permissions = [
      { path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit', ...privileges] },
    ];
    return service.admin('/tokens', { action: 'set', id, secret, permissions });
  };

  it('cannot be requested when the token lacks the privilege', async () => {
    await grant('VM.Allocate');
    assert.match(
      (await send('mira', 'POST', '', newRequest)).text,
      patternSequence(
        messagePattern(preflightMessages.privilegeMissing, {
          privileges: 'VM.Snapshot or VM.Snapshot.Rollback',
          path: '/vms/103',
        }),
        messagePattern(approvalRequestMessages.notCreated),
      ),
    );
  });

  it('stays approved when Proxmox rejects it', async () => {
    const id = await approved();
    const error = 'Permission check failed (/vms/103, VM.PowerMgmt)';
    await service.admin('/tasks/fault', { kind: 'refuse', status: 403, vmid: 103, error });
    const executed = await send('tom', 'POST', `/${id}/execute`, target);
    assert.match(
      executed.text,
      messagePattern(approvalRequestMessages.executionFailed, {
        action: approvedActionMessages.rollback(),
        error: /.*VM\.PowerMgmt.*/,
      }),
    );
    assert.equal(world().status, 'running');
  });

  it('recovers a rollback whose response was lost without sending it again', async () => {
    const id = await approved();
    await service.admin('/fault', { kind: 'lostReply', path: '/nodes/pve1/qemu/103/snapshot' });
    await send('tom', 'POST', `/${id}/execute`, target);
    const { outcome } = await finished(id);
    assert.equal(outcome, 'done');
    const { counts } = service.simulator.requests.get('lab') ?? {};
    const writeCalls = Object.entries(counts?.byPath ?? {}).filter(([path]) => path.includes('/rollback'));
    assert.deepEqual(
      writeCalls.map(([, count]) => count),
      [1],
    );
  });
});
