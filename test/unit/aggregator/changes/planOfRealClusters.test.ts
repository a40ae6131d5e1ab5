import assert from 'node:assert/strict';
import { optionFindingMessages } from '../../../../src/aggregator/changes/checks/documentEntries/optionFindingMessages.ts';
import { planFindingMessages } from '../../../../src/aggregator/changes/checks/documentEntries/planFindingMessages.ts';
import { preflightMessages } from '../../../../src/aggregator/changes/checks/feasibility/preflightMessages.ts';
import { normalizeNetBoxDiff } from '../../../../src/aggregator/changes/checks/settings/normalizeNetBoxDiff.ts';
import { makePlan } from '../../../../src/aggregator/changes/workflows/guestPlans/makePlan.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { intentValidationMessages } from '../../../../src/contract/intent/intentValidationMessages.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { actorNamed, FakeCluster, settingsWith } from './fakeCluster.ts';

/* Covers what Proxmox rejects only after partial work, or accepts although the guest then cannot start. */
describe('a plan', () => {
  let cluster: FakeCluster;

  beforeEach(() => {
    cluster = new FakeCluster();
    cluster.setConfig('pve1', 'qemu', 9000, {
      name: 'debian',
      template: 1,
      memory: 'current=2048',
      scsi0: 'ceph:base-9000-disk-0,size=8G',
      digest: 'd9000',
    });
  });

  const plan = async (...diffs: IntentDiff[]) => {
    const { changes } = await makePlan(diffs, {
      cluster,
      actor: actorNamed('mira'),
      settings: settingsWith(),
      findOpenRequest: () => Promise.resolve(null),
    });
    return changes.map(({ verdict, prepared }) => ({ ...verdict, calls: prepared.calls }));
  };
  const clone = (payload: Record<string, unknown>): IntentDiff => ({
    op: 'create',
    kind: 'qemu',
    payload: { vmid: 140, node: 'pve1', name: 'web-4', template_vmid: 9000, ...payload },
  });
  const update = (payload: Record<string, unknown>): IntentDiff => ({
    op: 'update',
    kind: 'qemu',
    payload: { vmid: 105, node: 'pve1', ...payload },
  });
  const codesOf = async (diff: IntentDiff): Promise<string[]> =>
    (await plan(diff)).flatMap(({ findings }) =>
      findings.flatMap(({ code }) => (code === 'memory_tight' ? [] : [code])),
    );

  it('stays valid for a deletion when the guest list reports the name of a new guest late', async () => {
    const observed = async () => {
      const { changes } = await makePlan(
        [{ op: 'delete', kind: 'qemu', payload: { vmid: 105, node: 'pve1' } }],
        {
          cluster,
          actor: actorNamed('mira'),
          settings: settingsWith(),
          findOpenRequest: () => Promise.resolve(null),
        },
      );
      return changes[0]?.prepared.fingerprint;
    };
    cluster.change(105, { name: undefined });
    const early = await observed();
    cluster.change(105, { name: 'db-01' });
    assert.equal(await observed(), early);
    cluster.setConfig('pve1', 'qemu', 105, { name: 'renamed' });
    assert.match((await observed()) ?? '', /renamed/);
  });

  it('detects a VMID used by a guest that the token cannot see', async () => {
    cluster.hidden.add(140);
    assert.deepEqual(await codesOf(clone({})), ['vmid_taken']);
  });

  it('blocks only the change whose VMID availability cannot be read', async () => {
    const failure = new HttpFailure('httpError', 'pve1:8006', 'Internal Server Error', { httpStatus: 500 });
    cluster.set('/cluster/nextid?vmid=140', failure);
    const [unread, other] = await plan(clone({}), clone({ vmid: 141, name: 'web-5' }));
    assert.deepEqual([unread?.reason, other?.verdict], ['not_readable', 'permitted']);
    assert.match(unread?.message ?? '', messagePattern(planFindingMessages.dependencyUnreadable));
  });

  it('recognizes a template by its configuration when its node reports no metrics', async () => {
    cluster.change(9000, { template: undefined, name: undefined, status: 'unknown' });
    assert.deepEqual(await codesOf(clone({})), []);
  });

  describe('of a clone to another node', () => {
    for (const [label, config, codes] of [
      ['is permitted with a local cloud-init drive', { ide2: 'local-lvm:vm-9000-cloudinit,media=cdrom' }, []],
      [
        'is blocked by an image on local storage in its drive',
        { ide2: 'local:iso/debian-13.iso,media=cdrom,size=700M' },
        ['template_not_reachable'],
      ],
    ] as const)
      it(label, async () => {
        cluster.setConfig('pve1', 'qemu', 9000, {
          template: 1,
          memory: 2048,
          scsi0: 'ceph:base-9000-disk-0,size=8G',
          ...config,
        });
        assert.deepEqual(await codesOf(clone({ node: 'pve2' })), codes);
        assert.deepEqual(await codesOf(clone({})), []);
      });

    it('is blocked by an added disk that the migration would put on another storage', async () => {
      const rows = cluster.responses.get('/cluster/resources') as { id?: string }[];
      const local = rows.find(({ id }) => id === 'storage/pve2/local-lvm');
      cluster.set('/cluster/resources', [...rows, { ...local, id: 'storage/pve2/fast', storage: 'fast' }]);
      const codes = (storage: string, added: string) =>
        codesOf(clone({ node: 'pve2', storage, disks: [{ key: 'scsi1', storage: added, size_gib: 1 }] }));
      assert.deepEqual(await codes('fast', 'fast'), []);
      assert.deepEqual(await codes('fast', 'local-lvm'), ['disk_after_migration']);
      assert.deepEqual(await codes('local-lvm', 'fast'), ['disk_after_migration']);
    });

    it('is permitted when the target storage is local to that node', async () => {
      assert.deepEqual(await codesOf(clone({ node: 'pve2', storage: 'local-lvm' })), []);
    });
  });

  describe('of network settings', () => {
    const ip = (network: object) => plan(clone({ cloud_init: { network } }));
    for (const [network, sent] of [
      [{ ip: '10.0.0.5', cidr: '/24' }, 'ip=10.0.0.5/24'],
      [{ ip: '2001:db8::5', cidr: 64, gw: '2001:db8::1' }, 'ip6=2001:db8::5/64,gw6=2001:db8::1'],
      [{ ip: 'dhcp' }, 'ip=dhcp'],
    ] as const)
      it(`sends ${sent}`, async () => {
        const [change] = await ip(network);
        assert.deepEqual(
          change?.findings.filter(({ verdict }) => verdict === 'blocked'),
          [],
        );
        assert.equal(change?.calls[1]?.params.ipconfig0, sent);
      });

    for (const network of [
      { ip: '10.0.0.5', gw: '10.0.0.1' },
      { ip: '10.0.0.5', cidr: 33 },
      { ip: '10.0.0.500/24' },
      { ip: '10.0.0.5/24', gw: '10.0.0.1/24' },
      { ipconfig0: 'ip=10.0.0.5' },
      { ipconfig0: '10.0.0.5/24' },
      { ipconfig0: 'ip=dhcp,dns=10.0.0.1' },
      { ipconfig0: 'ip=10.0.0.5/24,ip=10.0.0.6/24' },
      { ip: 'dhcp', gw: '10.0.0.1' },
      { ip: '2001:db8::5/64', gw: '10.0.0.1' },
    ])
      it(`blocks ${JSON.stringify(network)}`, async () => {
        const [change] = await ip(network);
        assert.deepEqual([change?.verdict, change?.reason], ['blocked', 'network_invalid']);
      });

    it('gives a new interface the model that Proxmox requires', async () => {
      const [change] = await plan(clone({ nics: [{ bridge: 'vmbr0' }] }));
      assert.equal(change?.calls[1]?.params.net0, 'virtio,bridge=vmbr0');
      const [added] = await plan(update({ nics: [{ key: 'net1', bridge: 'vmbr0' }] }));
      assert.equal(added?.calls[0]?.params.net1, 'virtio,bridge=vmbr0');
    });

    it('blocks an interface with a larger MTU than its bridge', async () => {
      const bridge = { type: 'bridge', bridge_ports: 'bond0.5' };
      cluster.set(
        '/nodes/pve1/network?type=any_bridge',
        ['vmbr0', 'vmbr1', 'vmbr2', 'vnet7'].map((iface) => ({ iface })),
      );
      cluster.set('/nodes/pve1/network', [
        { iface: 'vmbr0', type: 'bridge', bridge_ports: 'eno1' },
        { iface: 'vmbr1', ...bridge },
        { iface: 'vmbr2', ...bridge, mtu: '1400' },
        { iface: 'eno1', type: 'eth' },
        { iface: 'eno2', type: 'eth', mtu: '9000' },
        { iface: 'bond0', type: 'bond', slaves: 'eno2' },
        { iface: 'bond0.5', type: 'vlan', 'vlan-raw-device': 'bond0' },
      ]);
      cluster.change(201, { node: 'pve1' });
      cluster.setConfig('pve1', 'lxc', 201, {
        hostname: 'dns',
        digest: 'd',
        net0: 'name=eth0,bridge=vmbr1,hwaddr=BC:24:11:00:00:07,mtu=9000',
      });
      const nic = (kind: 'qemu' | 'lxc', nic: object): IntentDiff => ({
        op: 'update',
        kind,
        payload: { vmid: kind === 'lxc' ? 201 : 105, nics: [{ key: 'net1', ...nic }] },
      });
      for (const kind of ['lxc', 'qemu'] as const) {
        const [change] = await plan(nic(kind, { bridge: 'vmbr0', mtu: 9000 }));
        assert.match(
          change?.message ?? '',
          messagePattern(preflightMessages.mtuTooLarge, {
            key: 'net1',
            mtu: 9000,
            max: 1500,
            bridge: 'vmbr0',
            node: 'pve1',
          }),
        );
        assert.deepEqual(await codesOf(nic(kind, { bridge: 'vmbr0', mtu: 1500 })), ['may_expose']);
        assert.deepEqual(await codesOf(nic(kind, { bridge: 'vmbr1', mtu: 9000 })), ['may_expose']);
        assert.deepEqual(await codesOf(nic(kind, { bridge: 'vmbr2', mtu: 1500 })), [
          'may_expose',
          'mtu_too_large',
        ]);
        assert.deepEqual(await codesOf(nic(kind, { bridge: 'vnet7', mtu: 1400 })), [
          'may_expose',
          'mtu_unknown',
        ]);
      }
      assert.deepEqual(await codesOf(nic('qemu', { bridge: 'vmbr0', mtu: 1 })), ['may_expose']);
      assert.deepEqual(await codesOf(nic('qemu', { bridge: 'vmbr0', model: 'e1000', mtu: 9000 })), [
        'may_expose',
      ]);
      const moved = nic('lxc', { key: 'net0', bridge: 'vmbr0' });
      assert.deepEqual(await codesOf(moved), ['may_cut_off', 'mtu_too_large'], 'the interface keeps its MTU');
    });

    it('blocks a VLAN tag out of range and a bridge that the node does not have', async () => {
      assert.deepEqual(await codesOf(clone({ nics: [{ bridge: 'vmbr0', tag: 5000 }] })), [
        'device_option_invalid',
      ]);
      for (const diff of [clone({ nics: [{ bridge: 'vmbr7' }] }), update({ nics: [{ bridge: 'vmbr7' }] })])
        assert.deepEqual(await codesOf(diff), [
          'bridge_unknown',
          ...(diff.op === 'update' ? ['may_cut_off'] : []),
        ]);
    });

    it('warns when bridges could not be checked', async () => {
      cluster.set('/nodes/pve1/network?type=any_bridge', []);
      assert.deepEqual(await codesOf(clone({ nics: [{ bridge: 'vmbr7' }] })), ['bridges_unknown']);
    });
  });

  describe('of storage space', () => {
    const disk = (vmid: number, size: number): IntentDiff => ({
      op: 'create',
      kind: 'qemu',
      payload: { vmid, node: 'pve1', name: `n${vmid}`, storage: 'local-lvm', disk_gb: size },
    });
    const storage = (fields: object): void => {
      const rows = cluster.responses.get('/cluster/resources') as { storage?: string }[];
      cluster.set(
        '/cluster/resources',
        rows.map((row) => (row.storage === 'local-lvm' ? { ...row, ...fields } : row)),
      );
    };

    it('only warns on thin-provisioned storage', async () => {
      storage({ plugintype: 'lvmthin' });
      const plans = await plan(disk(141, 900), disk(142, 10));
      assert.deepEqual(
        plans.map(({ reason }) => reason),
        ['storage_overcommitted', 'default_permit'],
      );
    });

    it('checks whether a ZFS storage is sparse', async () => {
      storage({ plugintype: 'zfspool' });
      assert.equal((await plan(disk(141, 900)))[0]?.reason, 'storage_full');
      const container = { vmid: 142, node: 'pve1', name: 'n142', storage: 'local-lvm', disk_gb: 900 };
      const ostemplate = 'local:vztmpl/debian.tar.zst';
      const [created] = await plan({ op: 'create', kind: 'lxc', payload: { ...container, ostemplate } });
      assert.equal(created?.reason, 'storage_overcommitted');
      cluster.set('/storage', [{ storage: 'local-lvm', type: 'zfspool', sparse: 1 }]);
      assert.equal((await plan(disk(141, 900)))[0]?.reason, 'storage_overcommitted');
    });

    it('blocks on thin storage that is full', async () => {
      storage({ plugintype: 'lvmthin', maxdisk: 10 * 1024 ** 3, disk: 10 * 1024 ** 3 });
      assert.equal((await plan(disk(141, 8)))[0]?.reason, 'storage_full');
    });

    it('does not count a blocked disk', async () => {
      const plans = await plan(disk(141, 900), disk(142, 10), disk(143, 95));
      assert.deepEqual(
        plans.map(({ reason }) => reason),
        ['storage_full', 'default_permit', 'storage_full'],
      );
    });

    it('treats a size of 0 as not reported', async () => {
      storage({ maxdisk: 0 });
      assert.equal((await plan(disk(141, 8)))[0]?.reason, 'storage_room_unknown');
    });
  });

  it('resizes the disk of a clone to the requested size, however small the template is', async () => {
    const [change] = await plan(clone({ disk_gb: 8192 }));
    assert.deepEqual(change?.calls[1]?.params, { disk: 'scsi0', size: '8192G' });
  });

  describe('of disk_gb for an existing guest', () => {
    const booting = (config: object) =>
      cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', digest: 'd', ...config });

    it('applies it to the boot disk', async () => {
      booting({
        boot: 'order=ide2;virtio0',
        ide2: 'none,media=cdrom',
        virtio0: 'ceph:vm-105-disk-0,size=32G',
        scsi0: 'ceph:vm-105-disk-1,size=8G',
      });
      assert.equal((await plan(update({ disk_gb: 32 })))[0]?.no_change, true);
      const [larger] = await plan(update({ disk_gb: 64 }));
      assert.deepEqual(larger?.calls[0]?.params, { disk: 'virtio0', size: '64G' });
    });

    it('accepts the total of all disks in MB, as NetBox stores it', async () => {
      booting({ sata0: 'ceph:vm-105-disk-0,size=32G' });
      for (const sum of [32_000, 32_768])
        assert.equal((await plan(update({ disk_gb: sum })))[0]?.no_change, true);
    });

    it('is blocked when the disk is ambiguous', async () => {
      booting({ scsi0: 'ceph:a,size=1G', scsi1: 'ceph:b,size=2G' });
      assert.deepEqual(await codesOf(update({ disk_gb: 4 })), ['disk_unclear']);
    });
  });

  describe('for a guest with conflicting settings', () => {
    it('blocks a memory size below the balloon minimum', async () => {
      cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', memory: 4096, balloon: 2048, digest: 'd' });
      assert.ok((await codesOf(update({ memory_mib: 1024 }))).includes('memory_below_balloon'));
      assert.ok(!(await codesOf(update({ memory_mib: 2048 }))).includes('memory_below_balloon'));
    });

    it('blocks settings that conflict with those a clone inherits', async () => {
      cluster.setConfig('pve1', 'qemu', 9000, { template: 1, memory: 4096, balloon: 2048 });
      assert.deepEqual(await codesOf(clone({ memory_mib: 1024 })), ['memory_below_balloon']);
      assert.deepEqual(await codesOf(clone({ memory_mib: 2048 })), []);
      assert.deepEqual(await codesOf(clone({})), []);
      cluster.setConfig('pve1', 'qemu', 9000, { template: 1, memory: 4096, lock: 'backup' });
      assert.deepEqual(await codesOf(clone({})), ['template_locked']);
    });

    describe('with a container', () => {
      beforeEach(() => {
        const rows = cluster.responses.get('/cluster/resources') as object[];
        const row = { type: 'lxc', node: 'pve1', status: 'stopped' };
        cluster.set('/cluster/resources', [
          ...rows,
          { ...row, id: 'lxc/202', vmid: 202, template: 0 },
          { ...row, id: 'lxc/9001', vmid: 9001, template: 1 },
        ]);
        const config = { memory: 512, rootfs: 'local-lvm:subvol-1,size=8G', protection: 1, digest: 'd' };
        for (const vmid of [202, 9001]) cluster.setConfig('pve1', 'lxc', vmid, config);
      });
      const disks = [{ key: 'mp0', value: 'ceph:1,mp=/srv' }];
      const larger = [{ key: 'rootfs', size_gib: 16 }];
      const small = (payload: object): IntentDiff => ({
        ...clone({ template_vmid: 9001, ...payload }),
        kind: 'lxc',
      });

      it('resizes the volumes of a protected container, but adds none to it or its clone', async () => {
        const existing = (payload: object): IntentDiff => ({
          op: 'update',
          kind: 'lxc',
          payload: { vmid: 202, ...payload },
        });
        for (const request of [existing, small]) {
          assert.deepEqual(await codesOf(request({ disks })), ['guest_protected']);
          assert.deepEqual(await codesOf(request({ disks: larger })), []);
        }
      });

      it('clones a local template to shared storage on another node', async () => {
        assert.deepEqual(await codesOf(small({ node: 'pve2', full_clone: false })), [
          'template_not_reachable',
        ]);
        assert.deepEqual(await codesOf(small({ node: 'pve2', storage: 'ceph' })), []);
        const rows = cluster.responses.get('/cluster/resources') as { id?: string }[];
        cluster.set(
          '/cluster/resources',
          rows.filter(({ id }) => id !== 'storage/pve1/ceph'),
        );
        assert.deepEqual(await codesOf(small({ node: 'pve2', storage: 'ceph' })), ['storage_unknown']);
      });
    });

    it('blocks a snippet that the node does not have', async () => {
      const path = '/nodes/pve1/storage/local/content?content=snippets';
      const named = update({ cloud_init: { user_data: 'user=local:snippets/web.yaml' } });
      cluster.set(path, [{ volid: 'local:snippets/web.yaml' }]);
      assert.ok(!(await codesOf(named)).includes('snippet_missing'));
      cluster.set(path, [{ volid: 'local:snippets/other.yaml' }]);
      assert.ok((await codesOf(named)).includes('snippet_missing'));
    });

    it('does not report a snippet as missing when the token cannot list snippets', async () => {
      cluster.set('/nodes/pve1/storage/local/content?content=snippets', []);
      const [change] = await plan(update({ cloud_init: { user_data: 'user=local:snippets/web.yaml' } }));
      assert.deepEqual([change?.verdict, change?.reason], ['warning', 'snippet_unknown']);
      assert.match(change?.message ?? '', messagePattern(planFindingMessages.snippetsHidden));
    });

    it('names the content type that the storage of a snippet lacks', async () => {
      cluster.set('/nodes/pve1/storage/ceph/content?content=snippets', []);
      const [change] = await plan(update({ cloud_init: { user_data: 'user=ceph:snippets/web.yaml' } }));
      assert.match(change?.message ?? '', messagePattern(optionFindingMessages.noSnippetContent));
    });

    it('blocks user data that is not a valid snippet reference', async () => {
      cluster.set('/nodes/pve1/storage/local/content?content=snippets', [{ volid: 'local:snippets/a.yaml' }]);
      const user = 'user=local:snippets/a.yaml';
      for (const user_data of [
        'user=hello',
        `${user},vendor=x`,
        `${user},other=local:snippets/a.yaml`,
        `${user},${user}`,
      ])
        assert.ok(
          (await codesOf(clone({ cloud_init: { user_data } }))).includes('snippet_invalid'),
          user_data,
        );
    });

    it('warns about settings that Proxmox accepts but the guest cannot use', async () => {
      const cloud_init = { user: 'ops' };
      assert.deepEqual(await codesOf(clone({ cloud_init })), ['no_cloud_init_drive']);
      assert.deepEqual(await codesOf(update({ cloud_init })), ['no_cloud_init_drive', 'may_cut_off']);
      const drive = [{ key: 'ide0', value: 'ceph:cloudinit' }];
      for (const diff of [clone({ cloud_init, disks: drive }), update({ cloud_init, disks: drive })])
        assert.deepEqual(await codesOf(diff), diff.op === 'update' ? ['may_cut_off', 'may_cut_off'] : []);
      const rows = cluster.responses.get('/cluster/resources') as { id?: string }[];
      cluster.set(
        '/cluster/resources',
        rows.map((row) => (row.id === 'node/pve1' ? { ...row, maxcpu: 8 } : row)),
      );
      cluster.setConfig('pve1', 'qemu', 9000, {
        template: 1,
        sockets: 2,
        cores: 2,
        net0: 'virtio,bridge=vmbr7',
      });
      const nics = [{ bridge: 'vmbr0' }];
      assert.deepEqual(await codesOf(clone({ cores: 4 })), ['template_bridge_unknown']);
      assert.deepEqual(await codesOf(clone({ cores: 5, nics })), ['cores_exceed_node']);
      assert.deepEqual(await codesOf(update({ cores: 9 })), ['cores_exceed_node']);
    });

    it('blocks tags that the datacenter options do not allow for the token', async () => {
      const tagged = (...tags: string[]) => codesOf(update({ tags }));
      cluster.set('/access/permissions', { '/': { 'Sys.Audit': 1 } });
      // Guest 105 has the tags db and prod.
      cluster.set('/cluster/options', { 'registered-tags': ['gold', 'db'], 'allowed-tags': ['prod'] });
      assert.deepEqual(await tagged('db', 'prod', 'new'), []);
      assert.deepEqual(await tagged('db', 'prod', 'gold'), ['tag_not_allowed']);
      assert.deepEqual(await tagged('prod'), ['tag_not_allowed']);
      assert.deepEqual(await codesOf(clone({ tags: ['gold'] })), ['tag_not_allowed']);
      cluster.set('/cluster/options', {
        'user-tag-access': { 'user-allow': 'list' },
        'allowed-tags': ['web'],
      });
      assert.deepEqual(await tagged('db', 'prod', 'web'), []);
      assert.deepEqual(await tagged('db', 'prod', 'new'), ['tag_not_allowed']);
      cluster.set('/access/permissions', { '/': { 'Sys.Modify': 1 } });
      assert.deepEqual(await tagged('new'), []);
    });

    it('blocks new disks that cannot be replicated with their guest', async () => {
      const added = (value: string) => codesOf(update({ disks: [{ key: 'scsi1', value }] }));
      assert.deepEqual(await added('local-lvm:8'), []);
      cluster.set('/cluster/replication', [{ id: '105-0', guest: 105, target: 'pve2' }]);
      assert.deepEqual(await added('local-lvm:8'), ['disk_not_replicable']);
      for (const value of ['ceph:8', 'local-lvm:8,replicate=0']) assert.deepEqual(await added(value), []);
    });

    it('blocks calls that the token lacks privileges for, including those after a clone', async () => {
      const baseline = [
        'VM.Allocate',
        'VM.Clone',
        'VM.Config.CPU',
        'VM.Config.Options',
        'Datastore.AllocateSpace',
      ];
      const grant = (privileges: readonly string[], more: object = {}) => {
        const given = Object.fromEntries(privileges.map((name) => [name, 1]));
        cluster.set('/access/permissions', {
          '/': given,
          '/vms': given,
          '/storage': given,
          '/sdn': given,
          ...more,
        });
      };
      const desired = clone({ cores: 4, nics: [{ bridge: 'vmbr0', tag: 5 }] });
      grant(baseline);
      const [change] = await plan(desired);
      assert.equal(change?.reason, 'token_lacks_privilege');
      const privilegeErrors = change?.findings.map(({ message }) => message).join(' ') ?? '';
      assert.match(
        privilegeErrors,
        messagePattern(preflightMessages.privilegeMissing, {
          privileges: 'VM.Config.Network',
          path: '/vms/140',
          purposes: 'net0',
        }),
      );
      assert.match(
        privilegeErrors,
        messagePattern(preflightMessages.privilegeMissing, {
          privileges: 'SDN.Use',
          path: '/sdn/zones/localnetwork/vmbr0',
        }),
      );
      grant([...baseline, 'VM.Config.Network'], { '/sdn/zones/localnetwork/vmbr0/5': { 'SDN.Use': 0 } });
      assert.deepEqual(await codesOf(desired), [], 'the VLAN alone is enough');
      grant(baseline, { '/storage/ceph': { 'Datastore.Audit': 1 } });
      assert.deepEqual(
        await codesOf(clone({})),
        ['token_lacks_privilege'],
        'no privilege to allocate its disks',
      );
      grant(['VM.Config.Disk'], { '/storage/local-lvm': { 'Datastore.Audit': 1 } });
      const larger = update({ disks: [{ key: 'scsi0', size_gib: 64 }] });
      assert.deepEqual(await codesOf(larger), ['token_lacks_privilege'], 'no privilege to enlarge the disk');
      const deleted: IntentDiff = { op: 'delete', kind: 'qemu', payload: { vmid: 105, node: 'pve1' } };
      assert.ok(
        (await codesOf(deleted)).includes('token_lacks_privilege'),
        'a request that could never be done',
      );
    });

    it('blocks a linked clone on a storage that does not support it', async () => {
      const path = '/nodes/pve1/qemu/9000/feature?feature=clone';
      const linked = clone({ full_clone: false });
      for (const [hasFeature, isBlocked] of [
        [1, false],
        [0, true],
      ] as const) {
        cluster.set(path, { hasFeature, nodes: [] });
        assert.equal((await codesOf(linked)).includes('linked_clone_not_supported'), isBlocked);
      }
    });
  });

  describe('from the NetBox plugin', () => {
    const netBoxDiff = (op: 'create' | 'update', payload: object): IntentDiff =>
      normalizeNetBoxDiff({
        op,
        kind: 'qemu',
        payload: { vmid: op === 'create' ? 140 : 105, node: 'pve1', ...payload },
      });

    it('reads disk sizes as MB, or as GB before NetBox 4.1', async () => {
      const created = { name: 'web-4', storage: 'ceph', memory: null, iso: null };
      for (const [disk_gb, size] of [
        [32_768, 'ceph:32'],
        [32_000, 'ceph:32'],
        [10_000, 'ceph:10'],
        [32, 'ceph:32'],
      ] as const) {
        const [change] = await plan(netBoxDiff('create', { ...created, disk_gb }));
        assert.equal(change?.calls[0]?.params.scsi0, size);
      }
      cluster.setConfig('pve1', 'qemu', 105, {
        name: 'db-01',
        digest: 'd',
        virtio0: 'ceph:vm-105-disk-0,size=32G',
        efidisk0: 'ceph:vm-105-disk-1,size=528K',
      });
      for (const disk_gb of [32_768, 32_769, 32_000, 33_296])
        assert.equal((await plan(netBoxDiff('update', { disk_gb })))[0]?.no_change, true, String(disk_gb));
      const [larger] = await plan(netBoxDiff('update', { disk_gb: 65_537 }));
      assert.deepEqual(larger?.calls[0]?.params, { disk: 'virtio0', size: '65G' });
    });

    it('accepts the total vCPU count and the first line of the notes that the sync wrote', async () => {
      cluster.setConfig('pve1', 'qemu', 105, {
        name: 'db-01',
        sockets: 2,
        cores: 4,
        description: 'Orders\n\nAsk Mira before a restart.\n',
        digest: 'd',
      });
      const repeated = { cores: 8, description: 'Orders' };
      assert.equal((await plan(netBoxDiff('update', repeated)))[0]?.no_change, true);
      const [changed] = await plan(netBoxDiff('update', { cores: 16, description: 'Invoices' }));
      assert.deepEqual(changed?.calls[0]?.params, {
        cores: 8,
        description: 'Invoices\n\nAsk Mira before a restart.',
        digest: 'd',
      });
      assert.deepEqual(await codesOf(netBoxDiff('update', { cores: 9 })), ['cores_unclear']);
      cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', digest: 'd' });
      const withoutNotes = { cores: 1, description: 'Synced from Proxmox node pve2' };
      assert.equal((await plan(netBoxDiff('update', withoutNotes)))[0]?.no_change, true);
    });

    it('accepts the NetBox name, and applies other changes when that name is invalid', async () => {
      cluster.setConfig('pve1', 'qemu', 105, { name: 'db', memory: 2048, digest: 'd' });
      for (const name of ['db', 'db (2)'])
        assert.equal((await plan(netBoxDiff('update', { name, memory: 2048 })))[0]?.no_change, true, name);
      const short = { ...netBoxDiff('update', {}), name: 'db (2)' };
      assert.equal((await plan(normalizeNetBoxDiff(short)))[0]?.no_change, true);
      const params = { memory: 4096, digest: 'd' };
      const [larger] = await plan(netBoxDiff('update', { name: 'db (2)', memory: 4096 }));
      assert.deepEqual([larger?.verdict, larger?.calls[0]?.params], ['permitted', params]);
      const [labeled] = await plan(netBoxDiff('update', { name: 'Orders, old', memory: 4096 }));
      assert.deepEqual([labeled?.reason, labeled?.calls[0]?.params], ['name_kept', params]);
      const [renamed] = await plan(netBoxDiff('update', { name: 'db-new' }));
      assert.deepEqual(renamed?.calls[0]?.params, { name: 'db-new', digest: 'd' });
      cluster.setConfig('pve1', 'qemu', 105, { digest: 'd' });
      assert.equal(
        (await plan(netBoxDiff('update', { name: 'vm-105' })))[0]?.no_change,
        true,
        'without a name',
      );
      const [deleted] = await plan(
        normalizeNetBoxDiff({
          op: 'delete',
          kind: 'qemu',
          name: 'db (2)',
          payload: { vmid: 105, name: 'db (2)' },
        }),
      );
      assert.equal(deleted?.reason, 'delete_routed_to_deletion_request');
      const [created] = await plan(netBoxDiff('create', { name: 'db (2)' }));
      assert.match(created?.message ?? '', messagePattern(intentValidationMessages.invalidGuestName));
    });

    it('does not limit a container that can use all CPUs of its node', async () => {
      cluster.change(201, { maxcpu: 16 });
      cluster.setConfig('pve2', 'lxc', 201, { hostname: 'dns', digest: 'd' });
      const cores = async (desired: number) => {
        const diff: IntentDiff = { op: 'update', kind: 'lxc', payload: { vmid: 201, cores: desired } };
        return (await plan(normalizeNetBoxDiff(diff)))[0]?.changes.map(({ after }) => after);
      };
      assert.deepEqual([await cores(16), await cores(2)], [[], ['2']]);
    });

    it('ignores repeated creation fields, and normalizes tag names', async () => {
      const [change] = await plan(
        netBoxDiff('update', {
          iso: 'local:iso/debian-13.iso',
          storage: 'ceph',
          template_vmid: 9000,
          tags: ['Proxbox', 'web server', 'Büro'],
        }),
      );
      assert.equal(change?.verdict, 'permitted', change?.message ?? '');
      assert.equal(change?.calls[0]?.params.tags, 'web-server;Buro');
      cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', tags: 'proxbox;web', digest: 'd' });
      const [same] = await plan(
        netBoxDiff('update', { tags: ['Proxbox', 'proxbox-discovered-qemu', 'web'] }),
      );
      assert.equal(same?.no_change, true, 'and keeps the tag where the guest has it');
      const [created] = await plan(netBoxDiff('create', { name: 'web-4', tags: ['Proxbox', 'web'] }));
      assert.equal(created?.calls[0]?.params.tags, 'web');
    });
  });

  it('compares memory in either syntax, and ignores null fields', async () => {
    cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', memory: 'current=4096', digest: 'd' });
    const [change] = await plan(update({ memory_mib: 4096, iso: null, description: null }));
    assert.equal(change?.no_change, true);
  });

  it("uses Proxmox's defaults for unset settings", async () => {
    cluster.setConfig('pve1', 'qemu', 105, { name: 'db-01', digest: 'd' });
    cluster.change(105, { status: 'running' });
    const [same] = await plan(update({ cores: 1, memory_mib: 512, onboot: false }));
    assert.equal(same?.no_change, true);
    assert.deepEqual(await codesOf(update({ cores: 2 })), ['update_requires_vm_stop']);
  });

  describe('for a guest with pending changes', () => {
    beforeEach(() => {
      cluster.set('/nodes/pve1/qemu/105/pending', [
        { key: 'name', value: 'db-01' },
        { key: 'cores', value: 2, pending: 4 },
      ]);
    });

    it('does not report a pending value as active', async () => {
      const [change] = await plan(update({ cores: 4 }));
      assert.deepEqual([change?.no_change, change?.reason], [true, 'waits_for_restart']);
      assert.match(
        change?.message ?? '',
        messagePattern(planFindingMessages.alreadyPending, { keys: 'cores' }),
      );
    });

    it('shows both the active and the pending value when it is changed back', async () => {
      const [change] = await plan(update({ cores: 2 }));
      assert.deepEqual(change?.changes, [
        { key: 'cores', before: planFindingMessages.pendingValue({ current: 2, pending: 4 }), after: '2' },
      ]);
    });
  });

  it('reads the run state from the guest itself', async () => {
    cluster.set('/nodes/pve1/qemu/105/status/current', { status: 'running' });
    assert.deepEqual(await codesOf(update({ cores: 8 })), ['update_requires_vm_stop']);
  });
});
