import assert from 'node:assert/strict';
import { makePlan } from '../../../../src/aggregator/changes/workflows/guestPlans/makePlan.ts';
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

  describe('with a cloud-init snippet', () => {
    const overridden = 'overridden_by_snippet';
    const effective = ['cloud_init_reruns', 'may_cut_off'];
    const keys = { cloud_init: { ssh_keys: [`ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'A'.repeat(43)}`] } };
    const address = { cloud_init: { network: { ip: '10.0.0.5/24', gw: '10.0.0.1' } } };
    const snippet = (type: string) => ({ cloud_init: { user_data: `${type}=local:snippets/b.yaml` } });
    const windows = { ostype: 'win11' };
    const cases: [title: string, type: string, payload: object, codes: string[], config?: object][] = [
      ['keys have no effect', 'user', keys, [overridden]],
      ['a new name keeps the instance ID', 'user', { name: 'db-02' }, [overridden]],
      ['an unchanged user has no effect', 'user', { cloud_init: { user: 'ops' } }, [overridden]],
      ['an address takes effect', 'user', address, effective],
      ['keys take effect on Windows', 'user', keys, ['may_cut_off'], windows],
      ['keys take effect with OpenNebula', 'user', keys, ['may_cut_off'], { citype: 'opennebula' }],
      ['an address has no effect', 'network', address, [overridden]],
      [
        'a MAC address keeps the instance ID',
        'network',
        { nics: [{ macaddr: 'BC:24:11:00:00:06' }] },
        ['may_cut_off'],
      ],
      ['keys keep the instance ID', 'meta', keys, ['may_cut_off']],
      ['keys have no effect on Windows', 'meta', keys, [overridden], windows],
      ['its removal changes the instance ID', 'meta', { reset: ['cloud_init.user_data'] }, effective],
      ['keys take effect', 'vendor', keys, effective],
      ['another file keeps the instance ID', 'vendor', snippet('vendor'), ['may_cut_off']],
      [
        'a new network snippet overrides the address',
        'vendor',
        snippet('network'),
        [overridden, ...effective],
      ],
    ];
    for (const [title, type, payload, codes, config] of cases)
      it(`predicts that ${title} (${type})`, async () => {
        cluster.setConfig('pve1', 'qemu', 105, {
          name: 'db-01',
          ide2: 'ceph:vm-105-cloudinit,media=cdrom',
          net0,
          ipconfig0: 'ip=dhcp',
          ciuser: 'ops',
          cicustom: `${type}=local:snippets/a.yaml`,
          ...config,
        });
        const found = await updateVm(105, payload);
        assert.deepEqual(
          found.filter((code) => !code.startsWith('snippet_')),
          codes,
        );
      });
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
