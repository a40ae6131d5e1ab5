import assert from 'node:assert/strict';
import { changeServiceMessages } from '../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { approvedActionMessages } from '../../../src/aggregator/changes/workflows/approvals/actions/approvedActionMessages.ts';
import { applyResultMessages } from '../../../src/aggregator/changes/workflows/documents/apply/applyResultMessages.ts';
import type { ApprovalRequest } from '../../../src/contract/intent/approvalRequest.ts';
import { approvalRequestSchema } from '../../../src/contract/intent/approvalRequest.ts';
import type { PlanReply } from '../../../src/contract/intent/plan.ts';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { patternSequence } from '../../support/patternSequence.ts';
import { publicKey } from '../../support/publicKey.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

const retag = {
  op: 'update',
  kind: 'qemu',
  payload: { vmid: 150, node: 'pve1', cores: 4, tags: ['lab', 'web'] },
};
const create = {
  op: 'create',
  kind: 'qemu',
  payload: {
    vmid: 160,
    node: 'pve1',
    name: 'web-4',
    cpu_type: 'x86-64-v2-AES',
    cores: 2,
    memory_mib: 2048,
    storage: 'nas',
    disk_gb: 8,
    nics: [{ key: 'net0', value: 'virtio,bridge=vmbr0' }],
  },
};
const clone = {
  op: 'create',
  kind: 'qemu',
  payload: {
    vmid: 161,
    node: 'pve1',
    name: 'web-5',
    template_vmid: 900,
    memory_mib: 1024,
    cloud_init: { user: 'deploy', ssh_keys: [publicKey] },
  },
};
const remove = {
  op: 'delete',
  kind: 'qemu',
  reason: 'decommissioned',
  payload: { vmid: 105, node: 'pve2' },
};
const target = { vmid: 105, node: 'pve2', kind: 'qemu' };

describe('plans, applies and approvals over real sockets', () => {
  let service: IntentService;
  beforeEach(async () => {
    service = await startIntentService();
  });
  afterEach(() => service.stop());

  const plan = async (...diffs: object[]): Promise<PlanReply> =>
    (await service.request('mira', 'POST', '/intent/plan', { cluster: 'lab', diffs }))
      .body as unknown as PlanReply;
  const apply = async (runUuid: string, planHash: string | null, ...diffs: object[]): Promise<IntentRun> => {
    const response = await service.request('mira', 'POST', '/intent/apply?cluster=lab', {
      run_uuid: runUuid,
      diffs,
      ...(planHash === null ? {} : { plan_hash: planHash }),
    });
    assert.equal(response.status, 200, response.text);
    return response.body as unknown as IntentRun;
  };
  const request = async (id: number): Promise<ApprovalRequest> =>
    parseResponse(
      approvalRequestSchema,
      (await service.request('tom', 'GET', `/intent/deletion-requests/${id}`)).body,
    );

  it('creates and deletes a guest with two people and a complete audit log', async () => {
    const dryRun = await plan(retag, create, clone, remove);
    assert.deepEqual(
      dryRun.verdicts.map(({ verdict, message }) => [verdict, verdict === 'blocked' ? message : null]),
      [
        ['permitted', null],
        ['permitted', null],
        ['permitted', null],
        ['warning', null],
      ],
    );
    assert.deepEqual(
      dryRun.blockers.map(({ code }) => code),
      ['writes_disabled'],
    );
    await enableWrites(service);
    const planned = await plan(retag, create, clone, remove);
    assert.equal(planned.permitted, true, JSON.stringify(planned.blockers));

    const run = await apply('run-1', planned.plan_hash, retag, create, clone, remove);
    assert.deepEqual(
      run.results.map(({ status, message }) => [status, status === 'failed' ? message : null]),
      [
        ['succeeded', null],
        ['succeeded', null],
        ['succeeded', null],
        ['delete-pending-approval', null],
      ],
    );
    assert.equal(service.deleteRequestCount(), 0);
    assert.notEqual(service.guest(160), undefined);
    assert.notEqual(service.guest(161), undefined);
    assert.ok(service.guest(105)?.tags.includes('proxbox-pending-deletion'));

    const taskOf = (upid: string): string => `/intent/clusters/lab/tasks/${encodeURIComponent(upid)}/log`;
    const log = await service.request('mira', 'GET', taskOf(run.results[2]?.proxmox_upid ?? ''));
    assert.deepEqual([log.status, log.body.state, log.body.exit_status], [200, 'stopped', 'OK'], log.text);
    assert.ok((log.body.lines as unknown as readonly string[]).length > 0);
    assert.equal(
      (await service.request('mira', 'GET', taskOf('UPID:pve1/../pve2:0:0:0:x:1:u:'))).status,
      422,
    );
    const none = 'UPID:pve1:00000001:00000001:69200000:qmstart:105:root@pam:';
    assert.deepEqual((await service.request('mira', 'GET', taskOf(none))).body.reason, 'task_log_unreadable');

    const id = run.results[3]?.deletion_request_id ?? 0;
    const own = await service.request('mira', 'POST', `/intent/deletion-requests/${id}/approve`, target);
    assert.deepEqual([own.status, own.body.reason], [403, 'self_approval_not_allowed']);
    const early = await service.request('tom', 'POST', `/intent/deletion-requests/${id}/execute`, target);
    assert.equal(early.status, 409);
    const invalid = await service.request('tom', 'POST', `/intent/deletion-requests/${id}/approve`, {
      ...target,
      vmid: 104,
    });
    assert.deepEqual([invalid.status, invalid.body.reason], [409, 'target_mismatch']);
    const approved = await service.request('tom', 'POST', `/intent/deletion-requests/${id}/approve`, target);
    assert.deepEqual([approved.status, approved.body.state], [200, 'approved']);
    assert.notEqual(service.guest(105), undefined);
    const started = await service.request('tom', 'POST', `/intent/deletion-requests/${id}/execute`, target);
    assert.equal(started.status, 200, started.text);
    const finished = await eventually(
      () => request(id),
      ({ state }) => state !== 'executing' && state !== 'approved',
    );
    assert.equal(finished.state, 'succeeded', String(finished.error));
    assert.equal(service.guest(105), undefined);
    assert.equal(service.deleteRequestCount(), 1);
    assert.deepEqual(
      finished.history.map(({ to_state: state, actor }) => [state, actor]),
      [
        ['pending', 'mira'],
        ['approved', 'tom'],
        ['executing', 'tom'],
        // This step has no actor, because it results from the Proxmox task.
        ['succeeded', null],
      ],
    );

    const { body: verified } = await service.request('tom', 'GET', '/audit/verify');
    assert.equal(verified.intact, true);
    const { body: journal } = await service.request('tom', 'GET', '/audit?limit=100');
    const entries = journal.entries as unknown as { result: string; action: string }[];
    assert.ok(entries.every(({ result }) => result !== 'open'));
  });

  it('resizes the disks of a running guest and of a clone', async () => {
    const world = service.simulator.world.clusters.get('lab')?.world;
    const running = [...(world?.guests.values() ?? [])].find(
      ({ type, status, template, config }) =>
        type === 'qemu' && status === 'running' && !template && /size=\d+G/.test(config.get('scsi0') ?? ''),
    );
    assert.ok(running);
    const size = Number(/size=(\d+)G/.exec(running.config.get('scsi0') ?? '')?.[1]);
    const resized = {
      op: 'update',
      kind: 'qemu',
      payload: { vmid: running.vmid, disks: [{ key: 'scsi0', size_gib: size + 8 }] },
    };
    await enableWrites(service);
    const created = { ...clone.payload, vmid: 170, name: 'larger', disk_gb: 100 };
    const run = await apply('run-1', null, resized, { ...clone, payload: created });
    assert.deepEqual(
      run.results.map(({ outcome, message }) => [outcome, message]),
      [
        ['done', applyResultMessages.diskResized({ disk: 'scsi0', size: `${size + 8} GiB` })],
        ['done', applyResultMessages.created()],
      ],
    );
    assert.match(running.config.get('scsi0') ?? '', new RegExp(`size=${size + 8}G`));
    assert.match(world?.guests.get(170)?.config.get('scsi0') ?? '', /size=100G/);
  });

  it('refuses to apply a plan whose guest has changed since', async () => {
    await enableWrites(service);
    const planned = await plan(retag);
    await apply('other', null, { ...retag, payload: { vmid: 150, node: 'pve1', cores: 8 } });
    const response = await service.request('mira', 'POST', '/intent/apply?cluster=lab', {
      run_uuid: 'run-1',
      diffs: [retag],
      plan_hash: planned.plan_hash,
    });
    assert.equal(response.status, 409, response.text);
    assert.equal((await service.request('mira', 'GET', '/intent/runs/run-1')).status, 404);
  });

  it('executes a repeated run only once', async () => {
    await enableWrites(service);
    const responses = await Promise.all(
      Array.from({ length: 5 }, () =>
        service.request('mira', 'POST', '/intent/apply?cluster=lab', { run_uuid: 'run-1', diffs: [create] }),
      ),
    );
    assert.deepEqual(
      responses.map(({ status }) => status),
      [200, 200, 200, 200, 200],
    );
    const log = service.simulator.requests.get('lab');
    assert.equal(log?.counts.byPath['POST /nodes/{node}/qemu'], 1, JSON.stringify(log?.counts.byPath));
    const other = await service.request('mira', 'POST', '/intent/apply?cluster=lab', {
      run_uuid: 'run-1',
      diffs: [retag],
    });
    assert.equal(other.status, 409);
  });

  it('streams the events of a run, and replays them after a reconnect', async () => {
    await enableWrites(service);
    await service.request('mira', 'POST', '/intent/apply?cluster=lab&wait=false', {
      run_uuid: 'run-1',
      diffs: [create],
    });
    const read = async (from: number): Promise<string[]> => {
      const reply = await fetch(`${service.urls[0]}/intent/runs/run-1/events`, {
        headers: {
          'x-proxbox-api-key': 'tom-key-of-at-least-thirty-two-characters',
          'last-event-id': String(from),
        },
      });
      return [...(await reply.text()).matchAll(/^event: (.*)$/gm)].map(([, name]) => name ?? '');
    };
    const all = await read(0);
    assert.deepEqual([all[0], all.at(-1)], ['plan_summary', 'done']);
    assert.ok(all.filter((name) => name === 'apply_progress').length >= 2);
    assert.deepEqual(await read(1), all.slice(1));
  });

  it('reports a change that fails in Proxmox, and continues with the others', async () => {
    await enableWrites(service);
    await service.admin('/tasks/fault', { kind: 'fail', type: 'qmcreate', error: 'no space left on device' });
    const run = await apply('run-1', null, create, retag);
    assert.deepEqual(
      run.results.map(({ status }) => status),
      ['failed', 'succeeded'],
    );
    assert.match(run.results[0]?.message ?? '', /no space left on device/);
    assert.equal(run.overall, 'partial');
  });

  const fileAndApprove = async (): Promise<number> => {
    await enableWrites(service);
    const filed = await service.request('mira', 'POST', '/intent/deletion-requests', {
      ...target,
      cluster: 'lab',
    });
    const id = Number(filed.body.id);
    await service.request('tom', 'POST', `/intent/deletion-requests/${id}/approve`, target);
    return id;
  };
  const executed = async (id: number): Promise<ApprovalRequest> => {
    await service.request('tom', 'POST', `/intent/deletion-requests/${id}/execute`, target);
    return eventually(
      () => request(id),
      ({ state }) => state !== 'executing' && state !== 'approved',
    );
  };

  it('recovers a destroy whose response was lost without sending it again', async () => {
    const id = await fileAndApprove();
    service.simulator.faults.get('lab')?.set({ kind: 'lostReply', path: '/nodes/pve2/qemu/105' });
    const finished = await executed(id);
    assert.equal(finished.state, 'succeeded', String(finished.error));
    assert.equal(service.guest(105), undefined);
    assert.equal(service.deleteRequestCount(), 1);
  });

  it('reports a failed destroy with the error from Proxmox', async () => {
    const id = await fileAndApprove();
    await service.admin('/tasks/fault', { kind: 'fail', type: 'qmdestroy', error: 'lvremove: in use' });
    const finished = await executed(id);
    assert.equal(finished.state, 'failed');
    assert.match(finished.error ?? '', /lvremove: in use/);
    assert.equal(service.deleteRequestCount(), 1);
  });

  it('does not delete a guest that changed after the approval', async () => {
    const id = await fileAndApprove();
    await apply('run-1', null, {
      op: 'update',
      kind: 'qemu',
      payload: { vmid: 105, node: 'pve2', cores: 3 },
    });
    const response = await service.request('tom', 'POST', `/intent/deletion-requests/${id}/execute`, target);
    const finished = await eventually(
      () => request(id),
      ({ state }) => state !== 'executing',
    );
    assert.equal(service.deleteRequestCount(), 0, `${response.text} ${finished.state}`);
    assert.notEqual(service.guest(105), undefined);
    assert.notEqual(finished.state, 'succeeded');
  });

  it('lets a run be canceled only by a key with the permissions of its changes', async () => {
    await enableWrites(service);
    await apply('run-1', null, retag);
    const created = await service.request('mira', 'POST', '/auth/keys', {
      actor: 'anna',
      permissions: ['view', 'intent_create_vm', 'authorize_deletion_request'],
    });
    const route = '/intent/runs/run-1/cancel';
    const reply = await fetch(`${service.urls[0]}${route}`, {
      method: 'POST',
      headers: { 'x-proxbox-api-key': String(created.body.raw_key) },
    });
    const body = (await reply.json()) as { reason?: string };
    assert.deepEqual([reply.status, body.reason], [403, 'permission_missing']);
    for (const person of ['mira', 'tom'] as const)
      assert.equal((await service.request(person, 'POST', route)).body.reason, 'run_ended', person);
  });

  it('treats a key that the requester issued as the requester', async () => {
    await enableWrites(service);
    const created = await service.request('mira', 'POST', '/auth/keys', {
      actor: 'anna',
      permissions: ['view', 'authorize_deletion_request'],
    });
    const filed = await service.request('mira', 'POST', '/intent/deletion-requests', {
      ...target,
      cluster: 'lab',
    });
    const reply = await fetch(
      `${service.urls[0]}/intent/deletion-requests/${Number(filed.body.id)}/approve`,
      {
        method: 'POST',
        headers: { 'x-proxbox-api-key': String(created.body.raw_key) },
        body: JSON.stringify(target),
      },
    );
    const body = (await reply.json()) as { reason?: string };
    assert.deepEqual([reply.status, body.reason], [403, 'key_made_by_requester']);
  });

  it('blocks the approval of a guest that changed after the request', async () => {
    await enableWrites(service);
    const filed = await service.request('mira', 'POST', '/intent/deletion-requests', {
      ...target,
      cluster: 'lab',
    });
    await apply('run-1', null, {
      op: 'update',
      kind: 'qemu',
      payload: { vmid: 105, node: 'pve2', name: 'payroll-prod' },
    });
    const route = `/intent/deletion-requests/${Number(filed.body.id)}`;
    const compared = await service.request('tom', 'GET', `${route}/comparison`);
    assert.deepEqual([compared.body.live, compared.body.material], ['changed', true], compared.text);
    const approved = await service.request('tom', 'POST', `${route}/approve`, target);
    assert.deepEqual([approved.status, approved.body.reason], [409, 'guest_changed']);
    assert.equal((await service.request('tom', 'POST', `${route}/execute`, target)).status, 409);
    assert.equal(service.deleteRequestCount(), 0);
    assert.notEqual(service.guest(105), undefined);
  });

  it('keeps a template with linked clones, even when the token cannot see them', async () => {
    await enableWrites(service);
    const linked = { ...clone, payload: { ...clone.payload, full_clone: false } };
    assert.equal((await apply('linked', null, linked)).overall, 'succeeded');
    const template = { vmid: 900, node: 'pve1', kind: 'qemu' };
    const [verdict] = (await plan({ op: 'delete', kind: 'qemu', payload: { vmid: 900 } })).verdicts;
    assert.equal(verdict?.reason, 'template_in_use');
    assert.match(
      verdict.message ?? '',
      messagePattern(changeServiceMessages.templateHasClones, { clones: 161 }),
    );
    const request = { ...template, cluster: 'lab' };
    const refused = await service.request('mira', 'POST', '/intent/deletion-requests', request);
    assert.deepEqual([refused.status, refused.body.reason], [409, 'template_in_use']);
    const [id = '', secret = ''] = (service.simulator.clusters[0]?.token ?? '').split('=');
    const privileges = ['Sys.Audit', 'VM.Audit', 'VM.Allocate', 'VM.Config.Options', 'Datastore.Audit'];
    await service.admin('/tokens', {
      action: 'set',
      id,
      secret,
      permissions: [
        { path: '/', privileges: privileges.filter((name) => name !== 'VM.Audit') },
        { path: '/vms/900', privileges },
      ],
    });
    const filed = await service.request('mira', 'POST', '/intent/deletion-requests', request);
    const route = `/intent/deletion-requests/${Number(filed.body.id)}`;
    for (const step of ['approve', 'execute']) {
      const taken = await service.request('tom', 'POST', `${route}/${step}`, {
        ...template,
        accept_risks: ['unchecked'],
      });
      assert.equal(taken.status, 200, taken.text);
    }
    const { body } = await eventually(
      () => service.request('tom', 'GET', route),
      ({ body: now }) => now.state !== 'executing',
    );
    assert.equal(body.state, 'approved');
    assert.match(
      String(body.error),
      patternSequence(/still in use by linked clone/, messagePattern(approvedActionMessages.notDeleted)),
    );
  });

  it('removes the tag from a guest whose deletion is rejected', async () => {
    await enableWrites(service);
    const filed = await service.request('mira', 'POST', '/intent/deletion-requests', {
      ...target,
      cluster: 'lab',
    });
    assert.ok(service.guest(105)?.tags.includes('proxbox-pending-deletion'));
    const route = `/intent/deletion-requests/${Number(filed.body.id)}/reject`;
    assert.equal((await service.request('tom', 'POST', route, {})).status, 422);
    assert.equal((await service.request('tom', 'POST', route, { reason: '  ' })).status, 422);
    const rejected = await service.request('tom', 'POST', route, { reason: 'auditors still need it' });
    assert.equal(rejected.body.state, 'rejected', rejected.text);
    assert.deepEqual(service.guest(105)?.tags, ['archive']);
  });
});
