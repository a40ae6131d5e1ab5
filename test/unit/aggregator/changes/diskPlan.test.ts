import assert from 'node:assert/strict';
import { makePlan } from '../../../../src/aggregator/changes/workflows/guestPlans/makePlan.ts';
import type { IntentDiff } from '../../../../src/contract/intent/diff.ts';
import { actorNamed, FakeCluster, settingsWith } from './fakeCluster.ts';

type Kind = 'qemu' | 'lxc';

describe('the disks of a plan', () => {
  let cluster: FakeCluster;
  beforeEach(() => {
    cluster = new FakeCluster();
  });
  const planned = async (op: 'create' | 'update', kind: Kind, payload: object) => {
    const diff: IntentDiff = {
      op,
      kind,
      payload: {
        ...(op === 'create' ? { vmid: 140, node: 'pve1', name: 'web-4' } : { vmid: 105, node: 'pve1' }),
        ...(op === 'create' && kind === 'lxc' ? { ostemplate: 'local:vztmpl/debian.tar.zst' } : {}),
        ...payload,
      },
    };
    const plan = await makePlan([diff], {
      cluster,
      actor: actorNamed('mira'),
      settings: settingsWith(),
      findOpenRequest: () => Promise.resolve(null),
    });
    const [change] = plan.changes;
    assert.ok(change);
    return { ...change.verdict, calls: change.prepared.calls };
  };
  const disk = (value: string, rest: object = {}) => ({ disks: [{ key: 'scsi1', value, ...rest }] });

  const rejections: readonly (readonly [string, Kind, object, string])[] = [
    ['a missing storage', 'qemu', disk('nosuch:32'), 'storage_unknown'],
    ['a storage without enough space', 'qemu', disk('ceph:999999'), 'storage_full'],
    ['a storage for other content', 'qemu', disk('local:8'), 'storage_content'],
    ['no storage', 'qemu', { disks: [{ key: 'scsi1', size_gib: 8 }] }, 'disk_without_storage'],
    ['no storage for the first disk', 'qemu', { disk_gb: 8 }, 'disk_without_storage'],
    ['no size', 'qemu', { disks: [{ key: 'scsi1', storage: 'ceph' }] }, 'disk_without_size'],
    [
      'a size that cannot be read',
      'qemu',
      { disks: [{ key: 'scsi1', storage: 'ceph', size: 'big' }] },
      'disk_without_size',
    ],
    ['a size of zero', 'qemu', disk('ceph:0'), 'disk_without_size'],
    ['options alone', 'qemu', { disks: [{ key: 'scsi1', discard: 'on' }] }, 'disk_without_volume'],
    ['nothing', 'qemu', { disks: [{ key: 'scsi1' }] }, 'disk_without_volume'],
    ['a size beside the volume', 'qemu', disk('ceph:8,size=640G'), 'disk_size_misplaced'],
    ['the volume of another guest', 'qemu', disk('ceph:vm-101-disk-0'), 'volume_not_offered'],
    [
      'the volume of another guest as an option',
      'qemu',
      { disks: [{ key: 'scsi1', file: 'ceph:vm-101-disk-0' }] },
      'volume_not_offered',
    ],
    [
      'the volume of another guest in a folder',
      'qemu',
      disk('ceph:101/vm-101-disk-0.qcow2'),
      'volume_not_offered',
    ],
    ['a device of the node', 'qemu', disk('/dev/sda'), 'volume_not_offered'],
    ['an image as a disk', 'qemu', disk('local:iso/debian-13.iso'), 'volume_not_offered'],
    [
      'a missing ISO image',
      'qemu',
      { disks: [{ key: 'ide2', value: 'local:iso/none.iso,media=cdrom' }] },
      'iso_missing',
    ],
    [
      'a cloud-init drive on a missing storage',
      'qemu',
      { disks: [{ key: 'ide0', value: 'nosuch:cloudinit' }] },
      'storage_unknown',
    ],
    ['a root volume on a missing storage', 'lxc', { rootfs: 'nosuch:9999999' }, 'storage_unknown'],
    ['a root volume that does not fit', 'lxc', { rootfs: 'ceph:41' }, 'storage_full'],
    [
      'its own volumes without a root volume',
      'lxc',
      { storage: 'ceph', disks: [{ value: 'ceph:8,mp=/srv' }] },
      'rootfs_missing',
    ],
    ['a root volume without a storage', 'lxc', {}, 'storage_content'],
    ['a folder of the node', 'lxc', { disks: [{ value: '/etc,mp=/mnt' }] }, 'volume_not_offered'],
  ];
  for (const [label, kind, payload, code] of rejections)
    it(`are blocked with ${label}`, async () => {
      const verdict = await planned('create', kind, payload);
      assert.deepEqual([verdict.verdict, verdict.reason], ['blocked', code], verdict.message ?? '');
      if (kind === 'lxc' || 'disk_gb' in payload) return;
      const added = await planned('update', kind, payload);
      assert.deepEqual([added.verdict, added.reason], ['blocked', code], added.message ?? '');
    });

  it('can be created in each documented syntax', async () => {
    for (const payload of [
      disk('ceph:8'),
      disk('ceph:8,discard=on,ssd=1'),
      { disks: [{ key: 'scsi1', storage: 'ceph', size: '8G', cache: 'none' }] },
      { disks: [{ key: 'ide2', value: 'local:iso/debian-13.iso,media=cdrom' }] },
      { disks: [{ key: 'ide2', value: 'none,media=cdrom' }] },
      { disks: [{ key: 'ide0', value: 'local-lvm:cloudinit' }] },
      { storage: 'ceph', disk_gb: 8 },
    ])
      assert.equal((await planned('create', 'qemu', payload)).verdict, 'permitted', JSON.stringify(payload));
    for (const payload of [
      { rootfs: 'ceph:8' },
      { storage: 'ceph', disk_gb: 8 },
      { rootfs: 'ceph:8', disks: [{ value: 'ceph:8,mp=/srv' }] },
    ])
      assert.equal((await planned('create', 'lxc', payload)).verdict, 'permitted', JSON.stringify(payload));
  });

  it('count toward storage space in every syntax', async () => {
    const verdict = await planned('create', 'qemu', {
      disks: [
        { key: 'scsi0', value: 'ceph:30' },
        { key: 'scsi1', storage: 'ceph', size: 30 },
      ],
    });
    assert.equal(verdict.reason, 'storage_full');
  });

  const retained: readonly (readonly [string, object, string])[] = [
    ['moved', { key: 'scsi0', value: 'ceph:32' }, 'disk_move_not_offered'],
    ['shrunk', { key: 'scsi0', size_gib: 16 }, 'disk_cannot_shrink'],
    ['resized to a size given in bytes', { key: 'scsi0', size: '34359738368' }, 'disk_too_large'],
    [
      'grown by its option',
      { key: 'scsi0', value: 'local-lvm:vm-105-disk-0,size=640G' },
      'disk_size_misplaced',
    ],
    ['grown by an option alone', { key: 'scsi0', value: 'size=640G' }, 'disk_size_misplaced'],
    ['swapped for another', { key: 'scsi0', value: 'local-lvm:vm-101-disk-0' }, 'disk_move_not_offered'],
    ['swapped by an option', { key: 'scsi0', file: 'local-lvm:vm-101-disk-0' }, 'disk_move_not_offered'],
    ['given another format', { key: 'scsi0', format: 'qcow2' }, 'disk_format_fixed'],
    ['emptied', { key: 'scsi0', value: 'none,media=cdrom' }, 'disk_move_not_offered'],
    ['made a cloud-init drive', { key: 'scsi0', value: 'local-lvm:cloudinit' }, 'disk_move_not_offered'],
  ];
  for (const [label, entry, code] of retained)
    it(`cannot be ${label} if they already exist`, async () => {
      const verdict = await planned('update', 'qemu', { disks: [entry] });
      assert.deepEqual(
        [verdict.verdict, verdict.reason, verdict.no_change],
        ['blocked', code, false],
        verdict.message ?? '',
      );
    });

  it('are resized with a separate call, even while the guest runs', async () => {
    const path = '/nodes/pve1/qemu/105/resize';
    const params = { disk: 'scsi0', size: '64G' };
    const existingConfig = { scsi0: 'local-lvm:vm-105-disk-0,size=32G' };
    for (const payload of [
      { disks: [{ key: 'scsi0', size_gib: 64 }] },
      { disks: [{ key: 'scsi0', size: '64G' }] },
      { disks: [{ key: 'scsi0', value: 'local-lvm:64' }] },
      { disks: [{ key: 'scsi0', size_gib: 64 }], storage: 'ceph' },
      { disk_gb: 64 },
      { disk_total_mb: 65_536 },
      { disk_total_mb: 64_000 },
    ]) {
      const { verdict, changes, calls, message } = await planned('update', 'qemu', payload);
      assert.equal(verdict, 'permitted', `${JSON.stringify(payload)} ${message}`);
      assert.deepEqual(calls, [{ method: 'PUT', path, params, existingConfig }]);
      assert.match(changes[0]?.after ?? '', /size=64G/);
    }
    const { calls } = await planned('update', 'qemu', { name: 'db', disk_gb: 64 });
    assert.deepEqual(
      calls.map((call) => call.path),
      ['/nodes/pve1/qemu/105/config', path],
    );
  });

  it('are unchanged when they match the existing disks', async () => {
    for (const entry of [
      { key: 'scsi0', value: 'local-lvm:vm-105-disk-0,size=32G' },
      { key: 'scsi0', value: 'local-lvm:32' },
      { key: 'scsi0', storage: 'local-lvm', size: '32G' },
      { key: 'scsi0', file: 'local-lvm:vm-105-disk-0' },
    ])
      assert.equal(
        (await planned('update', 'qemu', { disks: [entry] })).no_change,
        true,
        JSON.stringify(entry),
      );
  });

  it('are not resized in a format that Proxmox cannot resize', async () => {
    cluster.setConfig('pve1', 'qemu', 105, { scsi0: 'nas:105/vm-105-disk-0.vmdk,size=32G', digest: 'd' });
    const { reason } = await planned('update', 'qemu', { disks: [{ key: 'scsi0', size_gib: 64 }] });
    assert.equal(reason, 'disk_format_fixed');
  });

  it('may include only one cloud-init drive', async () => {
    const drive = (key: string) => ({ key, value: 'local-lvm:cloudinit' });
    const created = await planned('create', 'qemu', { disks: [drive('ide0'), drive('ide2')] });
    assert.equal(created.reason, 'cloud_init_drive_twice');
  });

  it('may specify each option only once', async () => {
    for (const entry of [
      { key: 'scsi1', slot: 'scsi2', value: 'ceph:1' },
      { key: 'scsi1', value: 'ceph:1', config: 'ceph:2' },
      { key: 'scsi1', value: 'ceph:1', size: '64G' },
      { key: 'scsi1', value: 'ceph:1', cache: 'none' },
      { key: 'scsi1', storage: 'ceph', size: 1, size_gib: 2 },
    ])
      assert.equal(
        (await planned('create', 'qemu', { disks: [entry] })).reason,
        'field_not_applied',
        JSON.stringify(entry),
      );
  });
});
