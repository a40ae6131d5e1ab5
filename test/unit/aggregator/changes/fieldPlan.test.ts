import assert from 'node:assert/strict';
import { makePlan } from '../../../../src/aggregator/changes/workflows/guestPlans/makePlan.ts';
import { guestPayloadSchema } from '../../../../src/contract/intent/guestPayload.ts';
import { optionPayload } from '../../../support/optionSamples.ts';
import { publicKey } from '../../../support/publicKey.ts';
import { actorNamed, FakeCluster, settingsWith } from './fakeCluster.ts';

type Kind = 'qemu' | 'lxc';
type ChangeMode = 'create' | 'clone' | 'update';

/** A value for each field that differs from the current one. */
const desired: Readonly<Record<string, unknown>> = {
  ...optionPayload,
  template: 'small',
  pool: 'shop',
  reset: ['name'],
  complete: false,
  unmanaged: ['tags'],
  baseline: ['tags'],
  name: 'other-name',
  hostname: 'other-name',
  description: 'new notes',
  template_vmid: 9000,
  full_clone: true,
  cpu_total: 3,
  netbox_name: 'other-name',
  notes_title: 'new notes',
  memory_mib: 4096,
  memory: 4096,
  storage: 'ceph',
  disk_gb: 64,
  disk_total_mb: 65_536,
  iso: 'local:iso/debian-13.iso',
  ostemplate: 'local:vztmpl/debian.tar.zst',
  rootfs: 'ceph:8',
  disks: [{ key: 'mp1', value: 'ceph:1,mp=/srv' }],
  nics: [{ key: 'net1', bridge: 'vmbr0' }],
  netbox_tags: ['other'],
  tags: ['other'],
  add_tags: ['added'],
  remove_tags: ['db'],
  boot_order: ['scsi0'],
  allow_pending: true,
  keep_replicas: true,
  expect: { name: 'earlier' },
  identity: 'name=earlier',
  password: 'never shown',
  password_secret: 'LOGIN',
  make_template: true,
  cloud_init: { ssh_keys: [publicKey] },
};

const base: Readonly<Record<Kind, Readonly<Record<ChangeMode, Readonly<Record<string, unknown>>>>>> = {
  qemu: {
    create: { vmid: 140, node: 'pve1', name: 'web-4' },
    clone: { vmid: 140, node: 'pve1', name: 'web-4', template_vmid: 9000, full_clone: true },
    update: { vmid: 105, node: 'pve1' },
  },
  lxc: {
    create: { vmid: 140, node: 'pve1', hostname: 'web-4', ostemplate: 'local:vztmpl/debian.tar.zst' },
    clone: { vmid: 140, node: 'pve1', hostname: 'web-4', template_vmid: 9001, full_clone: true },
    update: { vmid: 202, node: 'pve1' },
  },
};

describe('the fields of a plan', () => {
  let cluster: FakeCluster;
  beforeEach(() => {
    cluster = new FakeCluster();
    const rows = cluster.responses.get('/cluster/resources') as object[];
    const lxc = { type: 'lxc', node: 'pve1', status: 'stopped' };
    cluster.set('/cluster/resources', [
      ...rows,
      { ...lxc, id: 'lxc/202', vmid: 202, name: 'mail', template: 0 },
      { ...lxc, id: 'lxc/9001', vmid: 9001, name: 'small', template: 1 },
    ]);
    cluster.setConfig('pve1', 'lxc', 202, {
      hostname: 'mail',
      tags: 'db',
      cores: 1,
      memory: 512,
      digest: 'd202',
    });
    cluster.setConfig('pve1', 'lxc', 9001, { hostname: 'small', digest: 'd9001' });
  });
  const planned = async (kind: Kind, mode: ChangeMode, payload: object) => {
    const diff = {
      op: mode === 'update' ? ('update' as const) : ('create' as const),
      kind,
      payload: { ...base[kind][mode], ...payload },
    };
    const plan = await makePlan([diff], {
      cluster,
      actor: actorNamed('mira'),
      settings: settingsWith(),
      findOpenRequest: () => Promise.resolve(null),
    });
    const [change] = plan.changes;
    assert.ok(change);
    return { ...change.verdict, calls: JSON.stringify(change.prepared.calls) };
  };

  it('are all covered by this test', () => {
    assert.deepEqual(
      [...Object.keys(desired), 'vmid', 'node'].sort(),
      Object.keys(guestPayloadSchema.shape).sort(),
    );
  });

  for (const kind of ['qemu', 'lxc'] as const)
    for (const mode of ['create', 'clone', 'update'] as const)
      it(`either change a call or are blocked by name (${mode}, ${kind})`, async () => {
        const { calls: before } = await planned(kind, mode, {});
        for (const [field, sample] of Object.entries(desired)) {
          const value = field === 'disks' && kind === 'qemu' ? [{ key: 'scsi1', value: 'ceph:1' }] : sample;
          // These values are already in the base payload, or are Proxmox's default.
          if (field in base[kind][mode] || (field === 'unprivileged' && kind === 'lxc' && mode === 'create'))
            continue;
          // These are conditions for other fields.
          if (mode === 'update' && (field === 'expect' || field === 'allow_pending')) continue;
          if (field === 'complete' || field === 'unmanaged' || field === 'baseline') continue;
          const verdict = await planned(kind, mode, { [field]: value });
          if (verdict.verdict === 'blocked') {
            assert.match(verdict.message ?? '', /\w/);
            assert.notEqual(verdict.no_change, true, field);
          } else assert.notEqual(verdict.calls, before, `${field} is ignored`);
        }
      });

  const ignored: readonly (readonly [Kind, ChangeMode, object, string])[] = [
    ['qemu', 'update', { template_vmid: 9000 }, 'template_vmid'],
    ['qemu', 'update', { iso: 'local:iso/debian-13.iso' }, 'iso'],
    ['qemu', 'update', { storage: 'nosuch' }, 'storage'],
    ['qemu', 'update', { swap: 256 }, 'swap'],
    ['qemu', 'create', { swap: 256 }, 'swap'],
    ['qemu', 'create', { rootfs: 'ceph:8' }, 'rootfs'],
    ['qemu', 'create', { ostemplate: 'local:vztmpl/debian.tar.zst' }, 'ostemplate'],
    ['qemu', 'create', { unprivileged: true }, 'unprivileged'],
    ['qemu', 'create', { password: 'never shown' }, 'password'],
    ['qemu', 'create', { full_clone: true }, 'full_clone'],
    ['qemu', 'create', { disk_total_mb: 65_536 }, 'disk_total_mb'],
    [
      'qemu',
      'create',
      { storage: 'ceph', disk_gb: 8, disks: [{ key: 'scsi1', value: 'ceph:1' }] },
      'storage',
    ],
    ['qemu', 'create', { hostname: 'other-name' }, 'hostname'],
    ['qemu', 'create', { memory: 1024, memory_mib: 2048 }, 'memory'],
    ['qemu', 'create', { cloud_init: { network: { cidr: 24 } } }, 'cloud_init.network'],
    [
      'qemu',
      'create',
      { cloud_init: { network: { ipconfig0: 'ip=dhcp', ip: '10.0.0.5' } } },
      'cloud_init.network',
    ],
    ['lxc', 'update', { password: 'never shown' }, 'password'],
    ['lxc', 'update', { cloud_init: desired.cloud_init }, 'cloud_init'],
    ['lxc', 'create', { iso: 'local:iso/debian-13.iso' }, 'iso'],
    ['lxc', 'create', { storage: 'ceph', rootfs: 'ceph:8', disk_gb: 9 }, 'disk_gb'],
  ];
  for (const [kind, mode, payload, field] of ignored)
    it(`are blocked when they have no effect: ${JSON.stringify(payload)} (${mode}, ${kind})`, async () => {
      const verdict = await planned(kind, mode, payload);
      assert.equal(verdict.verdict, 'blocked');
      assert.ok(
        verdict.findings.some(({ code, field: at }) => code === 'field_not_applied' && at === field),
        JSON.stringify(verdict.findings),
      );
    });

  it('require a storage for a new size, and compare a size with an existing disk', async () => {
    assert.equal((await planned('lxc', 'create', { disk_gb: 8 })).reason, 'disk_without_storage');
    assert.equal((await planned('qemu', 'update', { disk_gb: 16 })).reason, 'disk_cannot_shrink');
    assert.equal((await planned('qemu', 'update', { disk_gb: 32 })).no_change, true);
  });

  it('accept hostname as the name of a VM', async () => {
    const verdict = await planned('qemu', 'create', { name: undefined, hostname: 'web-9' });
    assert.equal(verdict.verdict, 'permitted');
    assert.match(verdict.calls, /"name":"web-9"/);
  });
});
