import assert from 'node:assert/strict';
import { makePlan } from '../../../../src/aggregator/changes/plan/makePlan.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { actorNamed, FakeCluster, settingsWith } from './fakeCluster.ts';

describe('side effects in a plan', () => {
  let cluster: FakeCluster;
  beforeEach(() => {
    cluster = new FakeCluster();
  });

  const codesOf = async (diff: IntentDiff): Promise<string[]> => {
    const { changes } = await makePlan([diff], {
      cluster,
      actor: actorNamed('mira'),
      settings: settingsWith(),
      findOpenRequest: () => Promise.resolve(null),
    });
    return changes.flatMap(({ verdict }) => verdict.findings.map(({ code }) => code));
  };
  const updateVm = (vmid: number, payload: object): Promise<string[]> =>
    codesOf({ op: 'update', kind: 'qemu', payload: { vmid, node: 'pve1', ...payload } });
  const updateContainer = (payload: object): Promise<string[]> =>
    codesOf({ op: 'update', kind: 'lxc', payload: { vmid: 201, node: 'pve2', ...payload } });
  const net0 = 'virtio=BC:24:11:00:00:05,bridge=vmbr0';

  it('warns when a change makes cloud-init run again', async () => {
    const config = { name: 'db-01', ide2: 'ceph:vm-105-cloudinit,media=cdrom', net0, ipconfig0: 'ip=dhcp' };
    cluster.setConfig('pve1', 'qemu', 105, config);
    assert.deepEqual(await updateVm(105, { name: 'db-02' }), ['cloud_init_reruns']);
    for (const payload of [{ cloud_init: { user: 'ops' } }, { nics: [{ macaddr: 'BC:24:11:00:00:06' }] }])
      assert.deepEqual(await updateVm(105, payload), ['cloud_init_reruns', 'may_cut_off']);
    assert.deepEqual(await updateVm(105, { name: 'db-01', tags: ['db'], nics: [{ bridge: 'vmbr1' }] }), [
      'may_cut_off',
    ]);
    assert.deepEqual(await updateVm(106, { name: 'web-02' }), [], 'no cloud-init drive');
  });

  it('warns about a template only if it changes, even before the guest list shows it as one', async () => {
    cluster.setConfig('pve1', 'qemu', 105, { template: '1', tags: 'base' });
    assert.deepEqual(await updateVm(105, { tags: ['base'] }), []);
    assert.deepEqual(await updateVm(105, { tags: ['old'] }), ['guest_is_template']);
  });

  it('warns when a change to a stopped VM applies its other pending changes', async () => {
    for (const vmid of [105, 106])
      cluster.set(`/nodes/pve1/qemu/${vmid}/pending`, [{ key: 'cores', value: 2, pending: 4 }]);
    assert.deepEqual(await updateVm(105, { tags: ['db'] }), ['applies_pending_changes']);
    assert.deepEqual(await updateVm(106, { tags: ['db'] }), [], 'running');
  });

  it("warns when a running container's memory falls below its usage", async () => {
    cluster.set('/nodes/pve2/lxc/201/status/current', { status: 'running', mem: 300 * 1024 ** 2 });
    assert.deepEqual(await updateContainer({ memory_mib: 256 }), ['memory_below_usage', 'may_not_boot']);
    assert.deepEqual(await updateContainer({ memory_mib: 384 }), []);
  });

  it("warns when a running guest's network device is replaced", async () => {
    cluster.setConfig('pve1', 'qemu', 106, { net0 });
    assert.deepEqual(await updateVm(106, { nics: [{ model: 'e1000' }] }), [
      'network_device_replaced',
      'may_cut_off',
    ]);
    assert.deepEqual(await updateContainer({ nics: [{ name: 'lan0' }] }), [
      'network_device_replaced',
      'may_cut_off',
    ]);
    assert.deepEqual(await updateVm(106, { nics: [{ tag: 42 }] }), ['may_cut_off']);
    assert.deepEqual(await updateVm(105, { nics: [{ model: 'e1000' }] }), ['may_cut_off'], 'stopped');
  });

  it('notes that a new mount point is not backed up unless the document sets its backup option', async () => {
    const disk = { storage: 'ceph', size_gib: 1, mp: '/srv' };
    assert.deepEqual(await updateContainer({ disks: [disk] }), ['volume_not_backed_up']);
    for (const backup of [true, false])
      assert.deepEqual(await updateContainer({ disks: [{ ...disk, backup }] }), []);
  });

  describe('with a restricted token', () => {
    const grant = (...privileges: string[]) => Object.fromEntries(privileges.map((name) => [name, 1]));

    it('needs Sys.Modify for a privileged container from Proxmox VE 9 on', async () => {
      cluster.set('/access/permissions', {
        '/': grant('VM.Allocate', 'VM.Config.Disk', 'VM.Config.Network', 'Datastore.AllocateSpace'),
      });
      const payload = {
        vmid: 210,
        node: 'pve1',
        name: 'ct',
        storage: 'ceph',
        ostemplate: 'local:vztmpl/debian.tar.zst',
      };
      const create = (unprivileged: boolean) =>
        codesOf({ op: 'create', kind: 'lxc', payload: { ...payload, unprivileged } });
      cluster.set('/version', { version: '8.4.14' });
      assert.deepEqual(await create(false), []);
      cluster.set('/version', { version: '9.2.6' });
      assert.deepEqual([await create(false), await create(true)], [['token_lacks_privilege'], []]);
    });

    it('needs SDN.Use on the bridge that a network device leaves', async () => {
      cluster.set('/access/permissions', {
        '/': grant('VM.Config.Network'),
        '/sdn': {},
        '/sdn/zones/localnetwork/vmbr1': grant('SDN.Use'),
      });
      assert.deepEqual(await updateVm(105, { nics: [{ bridge: 'vmbr1' }] }), [
        'may_cut_off',
        'token_lacks_privilege',
      ]);
    });
  });
});
