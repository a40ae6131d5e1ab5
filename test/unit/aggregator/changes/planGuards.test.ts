import assert from 'node:assert/strict';
import { planFindingMessages } from '../../../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import { makePlan } from '../../../../src/aggregator/changes/workflows/guestPlans/makePlan.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { actorNamed, FakeCluster, settingsWith } from './fakeCluster.ts';

describe('the plan check', () => {
  let cluster: FakeCluster;
  beforeEach(() => {
    cluster = new FakeCluster();
  });
  const evaluate = async (
    op: IntentDiff['op'],
    kind: IntentDiff['kind'],
    payload: Record<string, unknown>,
  ) => {
    const [change] = (
      await makePlan([{ op, kind, payload }], {
        cluster,
        actor: actorNamed('mira'),
        settings: settingsWith(),
        findOpenRequest: () => Promise.resolve(null),
      })
    ).changes;
    assert.ok(change);
    return { ...change.verdict, calls: change.prepared.calls };
  };
  const create = (payload: Record<string, unknown>, kind: IntentDiff['kind'] = 'qemu') =>
    evaluate('create', kind, { vmid: 140, node: 'pve1', name: 'web-4', ...payload });
  const rows = () => cluster.responses.get('/cluster/resources') as Record<string, unknown>[];
  const changeRow = (id: string, fields: object): void =>
    cluster.set(
      '/cluster/resources',
      rows().map((row) => (row.id === id ? { ...row, ...fields } : row)),
    );
  const setMember = (name: string, fields: object): void =>
    cluster.set(
      '/cluster/status',
      (cluster.responses.get('/cluster/status') as Record<string, unknown>[]).map((row) =>
        row.name === name && row.type === 'node' ? { type: 'node', name, ...fields } : row,
      ),
    );

  describe('of storages', () => {
    for (const status of ['unknown', 'inactive', undefined])
      it(`blocks a new disk on a storage whose status is ${status ?? 'not reported'}`, async () => {
        changeRow('storage/pve1/local-lvm', { status });
        const verdict = await create({ storage: 'local-lvm', disk_gb: 8 });
        assert.deepEqual([verdict.verdict, verdict.reason], ['blocked', 'storage_unavailable']);
      });

    it('also blocks a container, a full clone and an added disk on that storage', async () => {
      changeRow('storage/pve1/local-lvm', { status: 'unknown' });
      const container = await create(
        { storage: 'local-lvm', disk_gb: 8, ostemplate: 'local:vztmpl/debian.tar.zst' },
        'lxc',
      );
      assert.equal(container.reason, 'storage_unavailable');
      assert.equal((await create({ template_vmid: 9000 })).reason, 'storage_unavailable');
      const resized = await evaluate('update', 'qemu', {
        vmid: 105,
        node: 'pve1',
        disks: [{ key: 'scsi1', value: 'local-lvm:8' }],
      });
      assert.equal(resized.reason, 'storage_unavailable');
    });

    it("checks the storage on the guest's node, not on another", async () => {
      changeRow('storage/pve2/ceph', { status: 'unknown' });
      assert.equal((await create({ storage: 'ceph', disk_gb: 8 })).verdict, 'permitted');
      assert.equal(
        (await create({ node: 'pve2', storage: 'ceph', disk_gb: 8 })).findings[0]?.code,
        'storage_unavailable',
      );
    });
  });

  describe('of templates', () => {
    it('blocks a virtual machine cloned from a container, and a container from a virtual machine', async () => {
      cluster.change(201, { template: 1, node: 'pve1' });
      cluster.setConfig('pve1', 'lxc', 201, { hostname: 'dns', digest: 'd201' });
      cluster.setConfig('pve1', 'qemu', 201, { name: 'dns', digest: 'd201' });
      cluster.setConfig('pve1', 'lxc', 9000, { hostname: 'debian', digest: 'd9000' });
      const machine = await create({ template_vmid: 201 });
      assert.deepEqual([machine.verdict, machine.reason], ['blocked', 'template_kind']);
      assert.deepEqual(machine.calls, []);
      const container = await create({ template_vmid: 9000 }, 'lxc');
      assert.deepEqual([container.verdict, container.reason], ['blocked', 'template_kind']);
      assert.deepEqual(container.calls, []);
    });
  });

  describe('of a running container', () => {
    const update = (payload: Record<string, unknown>) =>
      evaluate('update', 'lxc', { vmid: 201, node: 'pve2', ...payload });

    for (const [key, payload] of [
      ['mp0', { disks: [{ key: 'mp0', value: 'local-lvm:subvol-201-disk-1,ro=1' }] }],
      ['rootfs', { disks: [{ key: 'rootfs', value: 'local-lvm:subvol-201-disk-0,ro=1' }] }],
    ] as const)
      it(`blocks ${key}, which requires a stop`, async () => {
        cluster.setConfig('pve2', 'lxc', 201, {
          hostname: 'dns',
          cores: 1,
          memory: 512,
          rootfs: 'local-lvm:subvol-201-disk-0,size=8G',
          mp0: 'local-lvm:subvol-201-disk-1,mp=/srv,size=8G',
          digest: 'd201',
        });
        const running = await update(payload);
        assert.deepEqual([running.verdict, running.reason], ['blocked', 'update_requires_vm_stop']);
        assert.match(
          running.message ?? '',
          new RegExp(`^${messagePattern(planFindingMessages.requiresStop, { keys: key }).source}`),
        );
        cluster.change(201, { status: 'stopped' });
        assert.notEqual((await update(payload)).verdict, 'blocked');
      });

    it('permits settings that can change while it runs', async () => {
      const verdict = await update({
        cores: 2,
        memory_mib: 1024,
        swap: 256,
        tags: ['infra'],
        nics: [{ key: 'net0', bridge: 'vmbr1' }],
        disks: [{ key: 'mp0', value: 'local-lvm:8,mp=/srv' }],
      });
      assert.deepEqual(
        [verdict.verdict, verdict.reason, verdict.changes.map(({ key }) => key)],
        ['warning', 'may_cut_off', ['cores', 'memory', 'swap', 'tags', 'net0', 'mp0']],
      );
    });
  });

  describe('of a new disk for a running virtual machine', () => {
    const added = (key: string) =>
      evaluate('update', 'qemu', { vmid: 106, node: 'pve1', disks: [{ key, value: 'ceph:8' }] });

    it('permits disks that can be hot-plugged', async () => {
      for (const key of ['scsi1', 'virtio0']) assert.equal((await added(key)).verdict, 'permitted');
      for (const key of ['sata0', 'ide0']) assert.equal((await added(key)).reason, 'update_requires_vm_stop');
    });

    it('blocks disks when disk hotplug is disabled', async () => {
      for (const [hotplug, verdict] of [
        ['0', 'blocked'],
        ['network,usb', 'blocked'],
        ['disk,network', 'permitted'],
        ['1', 'permitted'],
      ] as const) {
        cluster.setConfig('pve1', 'qemu', 106, { name: 'web-01', hotplug, digest: 'd106' });
        assert.equal((await added('scsi1')).verdict, verdict, hotplug);
      }
      // A pending hotplug setting does not apply yet.
      cluster.set('/nodes/pve1/qemu/106/pending', [{ key: 'hotplug', value: '0', pending: 'disk' }]);
      assert.equal((await added('scsi1')).verdict, 'blocked');
    });
  });

  describe('of a name', () => {
    it('changes the hostname of a container from either name or hostname', async () => {
      for (const request of [{ hostname: 'dns2' }, { name: 'dns2' }]) {
        const verdict = await evaluate('update', 'lxc', { vmid: 201, node: 'pve2', ...request });
        assert.deepEqual(verdict.changes, [{ key: 'hostname', before: 'dns', after: 'dns2' }]);
        assert.deepEqual(verdict.calls[0]?.params, { hostname: 'dns2', digest: 'd201' });
      }
    });

    it('changes the name of a VM only when it differs', async () => {
      const verdict = await evaluate('update', 'qemu', { vmid: 105, node: 'pve1', name: 'db-02' });
      assert.deepEqual(verdict.changes, [{ key: 'name', before: 'db-01', after: 'db-02' }]);
      assert.equal(
        (await evaluate('update', 'lxc', { vmid: 201, node: 'pve2', hostname: 'dns' })).no_change,
        true,
      );
    });
  });

  describe('of a node whose state was not reported', () => {
    beforeEach(() => {
      setMember('pve1', {});
      changeRow('node/pve1', { status: undefined });
      cluster.set(
        '/cluster/resources',
        rows().filter(({ id }) => id !== 'node/pve1'),
      );
    });

    it('blocks a creation, an update and a deletion', async () => {
      for (const verdict of [
        await create({}),
        await evaluate('update', 'qemu', { vmid: 105, node: 'pve1', tags: ['x'] }),
        await evaluate('delete', 'qemu', { vmid: 105, node: 'pve1' }),
      ]) {
        assert.equal(verdict.verdict, 'blocked', verdict.op);
        assert.ok(
          verdict.findings.some(({ code }) => code === 'node_state_unknown'),
          verdict.op,
        );
      }
    });
  });

  describe('of cloud-init snippets', () => {
    const customOf = async (userData: string) =>
      (await create({ cloud_init: { user_data: userData }, storage: 'local-lvm', disk_gb: 8 })).calls[0]
        ?.params.cicustom;

    it('adds user= to a bare snippet reference, as Proxmox requires', async () => {
      assert.equal(await customOf('local:snippets/web.yaml'), 'user=local:snippets/web.yaml');
    });

    for (const part of ['user', 'network', 'vendor', 'meta'])
      it(`leaves ${part}= as it is`, async () => {
        assert.equal(await customOf(`${part}=local:snippets/web.yaml`), `${part}=local:snippets/web.yaml`);
      });

    it('rejects an unknown part name', async () => {
      assert.equal(
        (await create({ cloud_init: { user_data: 'other=local:snippets/x' } })).verdict,
        'blocked',
      );
    });
  });
});
