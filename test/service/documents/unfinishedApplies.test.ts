import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { documentToDiffs, intentDocumentSchema } from '../../../src/contract/intent/intentDocument.ts';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import { planReplySchema } from '../../../src/contract/intent/plan.ts';
import { runSchema } from '../../../src/contract/intent/run.ts';
import { pveApi } from '../../../src/pve/api/pveApi.ts';
import { localZfs } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { prodSpec } from '../../../src/simulator/world/defaultWorld/prod.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { worldOf } from '../operations/proxmoxCallCases.ts';

const cluster = 'prod';

describe('a document that takes several steps', () => {
  let service: IntentService;
  before(async () => {
    const apiKeys = Object.entries(people).map(([actor, key]) => ({
      actor,
      key,
      permissions: permissions.filter((name) => actor === 'mira' || name !== 'operate_guests'),
    }));
    const prod = prodSpec();
    const storages = [
      ...prod.storages,
      { ...localZfs, storage: 'tank1', nodes: ['px-01'] },
      { ...localZfs, storage: 'tank2', nodes: ['px-02'] },
    ];
    service = await startIntentService({
      hasRack: true,
      extraSpecs: [{ ...prod, storages }],
      config: { apiKeys },
    });
    await enableWrites(service, [cluster]);
    putGuest(world(), { vmid: 7_001, node: 'px-01', storage: 'ceph-vm', template: true, status: 'stopped' });
    putGuest(world(), {
      vmid: 7_002,
      type: 'lxc',
      node: 'px-01',
      storage: 'tank1',
      template: true,
      status: 'stopped',
    });
    putGuest(world(), {
      vmid: 7_000,
      node: 'px-01',
      storage: 'local-zfs',
      template: true,
      status: 'stopped',
    });
  });
  after(() => service.stop());

  const world = () => worldOf(service, cluster);
  const api = () => service.opened[0]?.changes?.intent.resolveCluster({ cluster }).api ?? assert.fail();
  const diffsOf = (document: object) =>
    documentToDiffs(intentDocumentSchema.parse({ version: 1, cluster, guests: [], ...document }));
  const plan = async (document: object, person: keyof typeof people = 'mira') =>
    planReplySchema.parse(
      (await service.request(person, 'POST', '/intent/plan', { cluster, diffs: diffsOf(document) })).body,
    );
  async function apply(document: object): Promise<string[]> {
    const planned = await plan(document);
    assert.ok(planned.permitted, JSON.stringify(planned.verdicts));
    const { body } = await service.request('mira', 'POST', `/intent/apply?cluster=${cluster}`, {
      run_uuid: randomUUID(),
      diffs: diffsOf(document),
      plan_hash: planned.plan_hash,
    });
    return parseResponse(runSchema, body).results.map(({ op, status }) => `${op} ${status}`);
  }
  async function applyFailing(type: string, document: object): Promise<string[]> {
    await service.admin('/tasks/fault', { kind: 'fail', type, error: 'no space' }, cluster);
    return apply(document).finally(() => service.admin('/tasks/faults/clear', {}, cluster));
  }
  /** Acts on a VM directly in Proxmox, and waits for the task. */
  async function inProxmox(vmid: number, action: string, params = {}): Promise<void> {
    const node = world().store.guestNodes.get(vmid) ?? '';
    const upid = String(await api().write('POST', `/nodes/${node}/qemu/${vmid}/${action}`, params));
    await eventually(
      () => pveApi.taskStatus.read(api(), { node, upid }),
      ({ exitstatus }) => exitstatus === 'OK',
    );
  }
  async function migrate(vmid: number, storage?: string): Promise<string | null | undefined> {
    const uuid = randomUUID();
    const steps = [{ verb: 'migrate', vmid, options: { target: 'px-02', storage } }];
    await service.request('mira', 'POST', '/operate', { run_uuid: uuid, cluster, steps });
    const { body } = await eventually(
      () => service.request('mira', 'GET', `/intent/runs/${uuid}`),
      (reply) => reply.body.state === 'done',
    );
    return parseResponse(runSchema, body).results[0]?.reason;
  }

  const clone = (vmid: number, fields = {}) => ({
    guests: [
      {
        op: 'ensure',
        kind: 'qemu',
        vmid,
        name: `c-${vmid}`,
        node: 'px-01',
        template_vmid: 7_000,
        disk_gb: 2,
        start: true,
        ...fields,
      },
    ],
  });
  const stateOf = (vmid: number) =>
    `${world().guests.get(vmid)?.status} on ${world().store.guestNodes.get(vmid)}`;
  /** Returns the fields that an otherwise unchanged plan names as left undone. */
  async function leftUndone(document: object) {
    const { verdicts } = await plan(document);
    assert.ok(
      verdicts.every(({ no_change }) => no_change),
      JSON.stringify(verdicts),
    );
    return verdicts
      .flatMap(({ findings }) => findings)
      .filter(({ code }) => code === 'creation_unfinished')
      .map(({ field }) => field);
  }

  describe('with a start', () => {
    for (const [index, type] of ['qmclone', 'resize', 'qmstart'].entries())
      it(`starts its guest once when it is repeated after a failed ${type}`, async () => {
        const vmid = 7_010 + index;
        assert.equal((await applyFailing(type, clone(vmid))).at(-1), 'start failed');
        await apply(clone(vmid));
        assert.equal(stateOf(vmid), 'running on px-01');
        await inProxmox(vmid, 'status/stop');
        assert.deepEqual(await leftUndone(clone(vmid)), []);
      });

    it('does not start a guest that was started and stopped in Proxmox since', async () => {
      await applyFailing('qmstart', clone(7_020));
      await inProxmox(7_020, 'status/start');
      await inProxmox(7_020, 'status/stop');
      assert.deepEqual(await leftUndone(clone(7_020)), []);
    });

    it('names the start if the guest may have run on another node', async () => {
      await applyFailing('qmstart', clone(7_021));
      await inProxmox(7_021, 'migrate', { target: 'px-03' });
      assert.deepEqual(await leftUndone(clone(7_021)), ['start']);
    });
  });

  describe("with a clone to another node's local storage", () => {
    const remote = (vmid: number, fields = {}) => clone(vmid, { node: 'px-02', storage: 'tank2', ...fields });
    function assertArrived(vmid: number, storage = 'tank2'): void {
      const { config } = world().guests.get(vmid) ?? assert.fail();
      assert.equal(stateOf(vmid), 'running on px-02');
      assert.match(config.get('scsi0') ?? config.get('rootfs') ?? '', new RegExp(`^${storage}:.*size=2G`));
    }

    for (const [vmid, source, fields, storage] of [
      [7_030, 'the storage of the same name', { storage: undefined }, 'local-zfs'],
      [7_031, 'shared storage', { template_vmid: 7_001 }, 'tank2'],
      [7_032, 'a container template', { kind: 'lxc', template_vmid: 7_002 }, 'tank2'],
    ] as const)
      it(`migrates a copy from ${source} before it starts it`, async () => {
        assert.deepEqual(await apply(remote(vmid, fields)), [
          'create succeeded',
          'migrate succeeded',
          'start succeeded',
        ]);
        assertArrived(vmid, storage);
        assert.deepEqual(await leftUndone(remote(vmid, fields)), []);
      });

    for (const [vmid, type, fields] of [
      [7_040, 'resize', { op: 'create' }],
      [7_041, 'qmigrate', { start: undefined, ha: { state: 'started' } }],
      [7_042, 'qmstart', {}],
    ] as const)
      it(`is completed after a failed ${type}`, async () => {
        assert.match((await applyFailing(type, remote(vmid, fields))).at(-1) ?? '', /failed$/);
        await apply(remote(vmid, fields));
        assertArrived(vmid);
        assert.deepEqual(await leftUndone(remote(vmid, fields)), []);
      });

    it('names the migration that its disks need, and continues after it', async () => {
      const document = remote(7_043, {
        disk_gb: undefined,
        disks: [{ key: 'scsi0', storage: 'tank2', size_gib: 2 }],
      });
      await applyFailing('resize', document);
      assert.match(
        (await plan(document)).verdicts[0]?.findings.at(-1)?.message ?? '',
        /proxbox migrate 7043 --target px-02 --storage tank2/,
      );
      await migrate(7_043, 'tank2');
      await apply(document);
      assertArrived(7_043);
    });

    it('leaves a guest where a user has migrated it since', async () => {
      const document = remote(7_045, { start: undefined, storage: undefined });
      await applyFailing('qmigrate', document);
      for (const target of ['px-03', 'px-01']) {
        await inProxmox(7_045, 'migrate', { target });
        assert.deepEqual(await leftUndone(document), []);
      }
    });

    it('names the migration of a guest that a user has started since', async () => {
      await applyFailing('qmigrate', remote(7_046));
      await inProxmox(7_046, 'status/start');
      assert.deepEqual(await leftUndone(remote(7_046)), ['node']);
    });

    it('needs the permission to migrate', async () => {
      const { verdicts } = await plan(remote(7_047, { start: undefined }), 'tom');
      assert.equal(verdicts[0]?.reason, 'permission_missing');
    });

    it("is not undone by returning the guests of the template's node", async () => {
      await apply(remote(7_048));
      const { text } = await service.request(
        'mira',
        'GET',
        `/operate/clusters/${cluster}/nodes/px-01/return`,
      );
      assert.match(text, /^\{"steps":/);
      assert.doesNotMatch(text, /7048/);
    });
  });

  describe('relies on a migration that', () => {
    for (const [index, type] of (['qemu', 'lxc'] as const).entries())
      it(`moves the local disk of a ${type} guest only to a storage that the target has`, async () => {
        const { vmid, config } = putGuest(world(), {
          vmid: 7_050 + index,
          type,
          node: 'px-01',
          storage: 'tank1',
          status: 'stopped',
        });
        assert.equal(await migrate(vmid), 'target_not_allowed');
        assert.equal(await migrate(vmid, 'tank1'), 'target_not_allowed');
        assert.equal(await migrate(vmid, 'tank2'), null);
        assert.match(config.get('scsi0') ?? config.get('rootfs') ?? '', /^tank2:/);
      });

    it('refuses a storage that HA would ignore', async () => {
      putGuest(world(), {
        vmid: 7_052,
        node: 'px-01',
        storage: 'local-zfs',
        status: 'stopped',
        ha: { state: 'stopped' },
      });
      assert.equal(await migrate(7_052, 'tank2'), 'not_offered');
    });
  });

  describe('with HA rules', () => {
    let firstVmid = 7_100;
    /** Rules whose members are given as offsets from the test's first VMID. */
    const rules = (...members: number[][]) => ({
      ha_rules: members.map((offsets, index) => ({
        name: `r${firstVmid}-${index}`,
        type: 'node-affinity',
        nodes: [{ name: 'px-01' }],
        resources: offsets.map((offset) => `vm:${firstVmid + offset}`),
      })),
    });
    const firstRule = () => world().store.rules.get(`r${firstVmid}-0`) ?? assert.fail();
    beforeEach(async () => {
      firstVmid += 10;
      for (const offset of [0, 1, 2, 3])
        putGuest(world(), {
          vmid: firstVmid + offset,
          node: 'px-01',
          storage: 'ceph-vm',
          status: 'stopped',
          ha: { state: 'stopped' },
        });
      await service.opened[0]?.collector.refresh();
    });

    for (const { title, from, to, writes } of [
      { title: 'moves a guest to an earlier rule', from: [[0], [1, 2]], to: [[0, 1], [2]], writes: 2 },
      { title: 'swaps two guests', from: [[0, 1], [2]], to: [[0, 2], [1]], writes: 3 },
      {
        title: 'rotates the only guests of three rules',
        from: [[0], [1], [2]],
        to: [[1], [2], [0]],
        writes: 4,
      },
    ])
      it(title, async () => {
        await apply(rules(...from));
        assert.deepEqual(await apply(rules(...to)), Array(writes).fill('change_ha_rule succeeded'));
        assert.deepEqual(await leftUndone(rules(...to)), []);
        assert.equal(firstRule().disable, undefined);
      });

    it('enables a rule that a failed swap left disabled', async () => {
      await apply(rules([0], [1]));
      const swapped = rules([1], [0]);
      assert.ok((await plan(swapped)).verdicts[0]?.findings.some(({ code }) => code === 'rule_suspended'));
      const { runs } = service.opened[0]?.changes?.intent.store ?? assert.fail();
      const { saveItem } = runs;
      runs.saveItem = async (run, item, event) => {
        if (item.ended_at_ms !== null) await runs.setControlFlags(run.run_uuid, { cancel_requested: 1 });
        return saveItem(run, item, event);
      };
      await apply(swapped);
      runs.saveItem = saveItem;
      assert.notEqual(firstRule().disable, undefined);
      await apply(swapped);
      assert.deepEqual([firstRule().disable, firstRule().comment], [undefined, undefined]);
    });

    it('does not begin a swap that names a guest whose creation failed', async () => {
      await apply(rules([0], [1]));
      const document = {
        ...clone(firstVmid + 5, { start: false, ha: { state: 'stopped' } }),
        ...rules([1], [0, 5]),
      };
      assert.ok((await applyFailing('qmclone', document)).every((result) => result.endsWith('failed')));
      assert.equal(firstRule().disable, undefined);
    });
  });
});
