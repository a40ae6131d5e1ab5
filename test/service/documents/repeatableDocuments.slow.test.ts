import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { identityFieldOf } from '../../../src/aggregator/changes/checks/settings/entryIdentity.ts';
import { followTask } from '../../../src/aggregator/changes/execution/tasks/followTask.ts';
import { readGuestState } from '../../../src/aggregator/changes/facts/cluster/guestState.ts';
import { systemClock } from '../../../src/base/clock.ts';
import { parseDisk, sizeGibOf, volumesOf } from '../../../src/base/guestDisk.ts';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import type { PlanReply } from '../../../src/contract/intent/plan.ts';
import { planReplySchema } from '../../../src/contract/intent/plan.ts';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { parseIntent } from '../../../src/ui/documents/parseIntent.ts';
import { createSeededRandom, RandomGuests } from '../../support/randomGuests.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

type Entry = Record<string, unknown>;

const publicKey = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl ops';
const viewerKey = 'viewer'.repeat(8);

describe('a document on a cluster with a past', () => {
  let service: IntentService;
  before(async () => {
    const apiKeys = [
      ...Object.entries(people).map(([actor, key]) => ({ actor, key, permissions: [...permissions] })),
      { actor: 'viewer', key: viewerKey, permissions: ['view' as const] },
    ];
    service = await startIntentService({ hasPast: true, processes: 2, config: { apiKeys } });
    await enableWrites(service);
  });
  after(() => service.stop());

  const world = () => service.simulator.world.cluster('lab').world;
  const intent = () => service.opened[1]?.changes?.intent ?? assert.fail('the aggregator has no store');
  const settingsOf = async (vmid: number) => {
    const api = intent().resolveCluster({ cluster: 'lab' }).api;
    return (
      await readGuestState(
        api,
        world().store.guestNodes.get(vmid) ?? '',
        world().guests.get(vmid)?.type ?? 'qemu',
        vmid,
      )
    ).next;
  };
  const toDiffs = (entries: readonly Entry[]) =>
    entries.map(({ op, kind, reason, ...payload }) => ({
      op,
      kind,
      reason,
      payload,
      ...('password_secret' in payload && { secret_value: 'a-password' }),
    }));
  const plan = async (...entries: Entry[]) =>
    planReplySchema.parse(
      (await service.request('mira', 'POST', '/intent/plan', { cluster: 'lab', diffs: toDiffs(entries) }))
        .body,
    );
  const outcomes = async (...entries: Entry[]) =>
    (await plan(...entries)).verdicts.map(({ no_change, verdict, reason, op }) =>
      no_change ? 'unchanged' : verdict === 'blocked' ? reason : op,
    );
  const apply = async (entries: readonly Entry[], process = 0) =>
    (
      await service.request(
        'mira',
        'POST',
        '/intent/apply?cluster=lab',
        { run_uuid: randomUUID(), diffs: toDiffs(entries) },
        process,
      )
    ).body as unknown as IntentRun;
  const exportText = async (query = '') =>
    String((await service.request('mira', 'GET', `/intent/clusters/lab/document${query}`)).body.text);
  const exportEntries = async (query = '') => {
    const { document, findings } = parseIntent(await exportText(query), 'yaml');
    return document?.guests ?? assert.fail(JSON.stringify(findings));
  };
  const compare = async (...entries: Entry[]) => {
    const response = await fetch(`${service.urls[0]}/intent/plan`, {
      method: 'POST',
      headers: { 'x-proxbox-api-key': viewerKey, 'content-type': 'application/json' },
      body: JSON.stringify({ cluster: 'lab', read_only: true, diffs: toDiffs(entries) }),
    });
    return planReplySchema.parse(await response.json());
  };
  const vm = (vmid: number, fields: Entry = {}): Entry => ({
    op: 'create',
    kind: 'qemu',
    vmid,
    node: 'pve1',
    name: `doc-${vmid}`,
    cores: 2,
    ...fields,
  });
  const remaining = ({ verdicts }: PlanReply) =>
    verdicts.flatMap(({ no_change, vmid, message, changes }) =>
      no_change ? [] : `${vmid}: ${message} ${JSON.stringify(changes)}`,
    );

  it('has no changes once it is applied, and leaves other options alone', async () => {
    let appliedCount = 0;
    for (let seed = 1; seed <= 25; seed += 1) {
      const random = new RandomGuests(createSeededRandom(seed), {
        nodes: ['pve1', 'pve2', 'pve3'],
        storages: ['nas', 'nas', 'local-lvm', 'thick'],
        volumes: [...world().volumes.all].map(({ volid }) => volid),
        guests: [...world().guests.values()].map(({ vmid, type, template, config }) => ({
          vmid,
          kind: type,
          isTemplate: template,
          disks: volumesOf(Object.fromEntries(config)).map(({ key }) => key),
        })),
      });
      for (let index = 0; index < 6; index += 1) {
        const entry: Entry = random.next(2_000 + seed * 10 + index);
        if (entry.op === 'create' && index % 2 === 0) entry.op = 'ensure';
        const [verdict] = (await plan(entry)).verdicts;
        if (entry.op === 'delete' || verdict === undefined || verdict.verdict === 'blocked') continue;
        const before = entry.op === 'update' ? await settingsOf(Number(verdict.vmid)) : {};
        await apply([entry]);
        appliedCount += 1;
        // A complete entry never detaches a drive of its template, and its first plan says so.
        const announced = verdict.findings
          .filter(({ code }) => code === 'drift_remains')
          .map(({ message }) => `${verdict.vmid}: ${message} []`);
        for (const reply of [await plan(entry), await compare(entry)])
          assert.deepEqual(
            remaining(reply).filter((line) => !announced.includes(line)),
            [],
            JSON.stringify(entry),
          );
        const after = await settingsOf(Number(verdict.vmid));
        const unplanned = Object.keys(before).filter(
          (key) => before[key] !== after[key] && !verdict.changes.some((change) => change.key === key),
        );
        // Proxmox appends a new CD/DVD drive to the boot order.
        assert.deepEqual(
          unplanned.filter((key) => key !== 'boot'),
          [],
          JSON.stringify(entry),
        );
      }
    }
    assert.ok(appliedCount > 30, `${appliedCount} entries were applied`);
  });

  it('has no changes after an export, and only the edited one after an edit', async () => {
    const entries = await exportEntries();
    assert.equal(entries.length, world().guests.size);
    assert.deepEqual(remaining(await plan(...entries)), []);
    const edited = await plan(...entries.map((entry) => ({ ...entry, description: 'edited' })));
    assert.deepEqual(
      [...new Set(edited.verdicts.map(({ changes }) => changes.map(({ key }) => key).join()))],
      ['description'],
    );
  });

  for (const op of ['create', 'ensure'])
    it(`reaches the same state if ${op} is cut off after any call and repeated`, async () => {
      const { api } = intent().resolveCluster({ cluster: 'lab' });
      const write = api.write.bind(api);
      const states = new Set<string>();
      for (const lastCall of [1, 2, 3]) {
        const vmid = (op === 'create' ? 700 : 710) + lastCall;
        const entry = vm(vmid, {
          op,
          name: 'copy',
          template_vmid: 900,
          node: world().store.guestNodes.get(900),
          cores: 3,
          disk_gb: 40,
          tags: ['copy'],
        });
        const events = new EventEmitter();
        const killed = once(events, 'killed');
        let calls = 0;
        // The process never learns the result of its last call, and sends no other.
        api.write = async (...args) => {
          const result = await write(...args);
          calls += 1;
          if (calls < lastCall) return result;
          if (typeof result === 'string')
            await followTask(api, result, { clock: systemClock, pollMs: 10, timeoutMs: 10_000 });
          events.emit('killed');
          await once(events, 'released');
          throw new HttpFailure('forbidden', 'simulator', 'ended by the test', { httpStatus: 403 });
        };
        const first = apply([entry], 1);
        try {
          await Promise.race([killed, first.then((run) => assert.fail(run.results[0]?.message ?? ''))]);
          await apply([entry]);
          assert.deepEqual(remaining(await plan(entry)), []);
          const { cores, tags, scsi0 = '' } = await settingsOf(vmid);
          states.add(`${cores} ${tags} ${sizeGibOf(parseDisk('scsi0', scsi0))}`);
        } finally {
          api.write = write;
          events.emit('released');
          await first;
        }
      }
      assert.deepEqual([...states], ['3 copy 40']);
    });

  it('updates only its own guest, wherever that guest is', async () => {
    await apply([vm(720)]);
    const cases: [Entry, string][] = [
      [{ node: 'pve2' }, 'unchanged'],
      [{ op: 'update', node: 'pve2' }, 'unchanged'],
      [{ cores: 4 }, 'vmid_taken'],
      [{ name: 'other' }, 'vmid_taken'],
      [{ op: 'ensure', cores: 4, node: 'pve2' }, 'update'],
      [{ op: 'ensure', name: 'other' }, 'guest_replaced'],
      [{ op: 'ensure', kind: 'lxc' }, 'vmid_taken'],
      [{ op: 'ensure', bios: 'ovmf' }, 'update'],
      [{ op: 'ensure', name: 'other', identity: identityFieldOf(await settingsOf(720)) }, 'update'],
      [{ op: 'delete', name: 'other', reason: 'retired' }, 'guest_replaced'],
    ];
    for (const [fields, expected] of cases)
      assert.deepEqual(await outcomes(vm(720, fields)), [expected], JSON.stringify(fields));
  });

  it('neither recreates an exported guest, nor touches the next guest with its VMID', async () => {
    await apply([vm(730)]);
    const update = { op: 'update', kind: 'qemu', vmid: 730, cores: 3 };
    await apply([update]);
    assert.deepEqual(await outcomes({ ...update, cores: 4 }), ['update']);
    const exported = await exportEntries('?vmids=730');
    const deletion = { op: 'delete', kind: 'qemu', vmid: 730, reason: 'retired' };
    const route = `/intent/deletion-requests/${(await apply([deletion])).results[0]?.deletion_request_id}`;
    for (const step of ['approve', 'execute']) {
      const { status, text } = await service.request('tom', 'POST', `${route}/${step}`, {
        vmid: 730,
        node: 'pve1',
        kind: 'qemu',
      });
      assert.ok(status < 300, text);
    }
    await service.opened[0]?.changes?.intent.allSettled();
    assert.deepEqual(
      [...(await outcomes(deletion)), ...(await outcomes(...exported))],
      ['unchanged', 'guest_vanished'],
    );
    await apply([vm(730)]);
    assert.deepEqual(
      [...(await outcomes(deletion)), ...(await outcomes(...exported))],
      ['unchanged', 'guest_replaced'],
    );
    const updates: [Entry, string][] = [
      [update, 'guest_replaced'],
      [{ ...update, cores: 4 }, 'guest_replaced'],
      [{ ...update, identity: 'any' }, 'update'],
      [{ ...update, identity: identityFieldOf(await settingsOf(730)) }, 'update'],
      [{ op: 'update', kind: 'qemu', vmid: 730, onboot: true }, 'update'],
    ];
    for (const [entry, expected] of updates)
      assert.deepEqual(await outcomes(entry), [expected], JSON.stringify(entry));
  });

  it("shows a viewer the live values, but none that the guest's page hides", async () => {
    const entry = vm(740, {
      description: 'password: hunter2-secret',
      cloud_init: { ssh_keys: [publicKey] },
      disks: [
        { key: 'scsi0', storage: 'nas', size_gib: 2 },
        { key: 'ide2', value: 'nas:cloudinit' },
      ],
      nics: [{ bridge: 'vmbr0' }],
    });
    await apply([entry]);
    const guess = {
      ...entry,
      op: 'ensure',
      description: 'password: wrong-guess',
      cloud_init: { ssh_keys: [`${publicKey}2`] },
    };
    assert.deepEqual(remaining(await compare(guess)), []);
    const result = await compare({
      ...guess,
      cores: 4,
      disks: [{ size_gib: 1 }],
      nics: [{ bridge: 'vmbr0', tag: 7 }],
    });
    assert.deepEqual(
      { permitted: result.permitted, hash: result.plan_hash },
      { permitted: false, hash: null },
    );
    assert.deepEqual(result.verdicts[0]?.drift, [
      { path: ['cores'], live: 2 },
      { path: ['disks', 0, 'size_gib'], live: 2 },
      { path: ['nics', 0, 'tag'], live: 'none' },
    ]);
    const text = await exportText('?vmids=740');
    assert.match(text, /#.*description.*sshkeys/);
    assert.doesNotMatch(
      JSON.stringify([text, await compare({ ...guess, description: 'new' })]),
      /hunter2|AAAAC3/,
    );
  });
});
