import assert from 'node:assert/strict';
import { parseLocalResources } from '../../../src/pve/localResources.ts';

const resourcesOf = (kind: 'qemu' | 'lxc', config: object) =>
  parseLocalResources(kind, { digest: '5ab3', ...config });
const storage = (name: string, use: string, markedShared = false) => ({ name, use, markedShared });

describe("a guest's local resources", () => {
  it('include the storage of every volume, with its most restrictive use', () => {
    const resources = resourcesOf('qemu', {
      name: 'db',
      boot: 'order=scsi0;ide2',
      scsi0: 'ceph-vm:vm-101-disk-0,iothread=1,size=32G',
      virtio1: 'file=nas:101/vm-101-disk-1.qcow2,size=8G',
      efidisk0: 'local-lvm:vm-101-disk-2,efitype=4m,size=4M',
      tpmstate0: 'local-lvm:vm-101-disk-3,version=v2.0',
      ide0: 'local-zfs:vm-101-cloudinit,media=cdrom,size=4M',
      ide2: 'local:iso/debian-13.1.0-amd64-netinst.iso,media=cdrom,size=783M',
      sata5: 'nas:iso/tools.iso,media=cdrom',
      unused0: 'old-san:vm-101-disk-9',
      vmgenid: '6f2a',
    });
    assert.deepEqual(resources, {
      storages: [
        { ...storage('ceph-vm', 'disk'), sizeBytes: 32 * 2 ** 30 },
        { ...storage('local', 'file'), hasImage: true },
        { ...storage('local-lvm', 'disk'), sizeBytes: 4 * 2 ** 20 },
        storage('local-zfs', 'cloudInit'),
        { ...storage('nas', 'disk'), sizeBytes: 8 * 2 ** 30, hasImage: true },
      ],
      unusedStorages: ['old-san'],
      vcpus: 1,
      hostDevices: [],
      hostPaths: [],
      isLinkedClone: false,
      hasSnapshot: false,
    });
  });

  it('include saved VM state, hook scripts and cloud-init snippets', () => {
    const resources = resourcesOf('qemu', {
      vmstate: 'local-lvm:vm-101-state-suspend-2026-01-01',
      hookscript: 'snips:snippets/hook.pl',
      cicustom: 'user=local:snippets/user.yaml,network=local:snippets/net.yaml',
    });
    assert.deepEqual(resources?.storages, [
      storage('local', 'file'),
      storage('local-lvm', 'disk'),
      storage('snips', 'file'),
    ]);
  });

  it('exclude cleared snippet fields', () => {
    for (const cicustom of [' ', '', 'user=', 'user= ,vendor='])
      assert.deepEqual(resourcesOf('qemu', { cicustom })?.storages, [], JSON.stringify(cicustom));
  });

  it('include the linked clone and snapshot flags', () => {
    for (const scsi0 of [
      'local-lvm:base-900-disk-0/vm-105-disk-0,size=8G',
      'local:900/base-900-disk-0.qcow2/105/vm-105-disk-0.qcow2,size=8G',
    ])
      assert.equal(resourcesOf('qemu', { scsi0 })?.isLinkedClone, true, scsi0);
    assert.equal(
      resourcesOf('lxc', { rootfs: 'zfs:basevol-900-disk-0/subvol-105-disk-0' })?.isLinkedClone,
      true,
    );
    assert.equal(resourcesOf('qemu', { scsi0: 'local-lvm:base-900-disk-0,size=8G' })?.isLinkedClone, false);
    assert.equal(resourcesOf('qemu', { parent: 'before-upgrade' })?.hasSnapshot, true);
  });

  it('include bridges, the CPU, and disks that are excluded from replication', () => {
    const resources = resourcesOf('qemu', {
      sockets: 2,
      cores: '6',
      vcpus: 4,
      cpu: 'cputype=host,flags=+aes',
      net0: 'virtio=BC:24:11:00:00:01,bridge=vmbr0',
      net3: 'e1000,bridge=dmz,tag=7',
      net4: 'virtio',
      scsi0: 'tank:vm-1-disk-0,size=1G',
      scsi1: 'tank:vm-1-disk-1,replicate=0,size=512M',
    });
    assert.deepEqual(
      [resources?.bridges, resources?.vcpus, resources?.cpuType],
      [['dmz', 'vmbr0'], 12, 'host'],
    );
    assert.deepEqual(resources?.storages, [
      { ...storage('tank', 'disk'), sizeBytes: 1.5 * 2 ** 30, skipsReplication: true },
    ]);
    assert.equal(resourcesOf('lxc', { rootfs: 'tank:subvol-1-disk-0', cores: 64 })?.vcpus, undefined);
  });

  it('exclude empty drives, and record a physical drive as unmigratable', () => {
    assert.deepEqual(resourcesOf('qemu', { ide2: 'none,media=cdrom', ide3: 'cdrom,media=cdrom' }), {
      unmigratableKeys: ['ide3'],
      vcpus: 1,
      storages: [],
      hostDevices: [],
      hostPaths: [],
      isLinkedClone: false,
      hasSnapshot: false,
    });
  });

  it('include passed-through devices with their mappings', () => {
    const resources = resourcesOf('qemu', {
      hostpci0: '0000:01:00.0,pcie=1',
      hostpci1: 'mapping=gpu,pcie=1',
      usb0: 'host=0529:0001',
      usb1: 'spice,usb3=1',
      usb2: 'mapping=dongle',
      serial0: 'socket',
      serial1: '/dev/ttyS0',
      virtiofs0: 'dirid=share,cache=always',
      args: '-device vfio-pci,host=02:00.0',
      scsi9: '/dev/disk/by-id/ata-WDC,size=4T',
    });
    assert.deepEqual(resources?.hostDevices, [
      { key: 'args', mapping: null },
      { key: 'hostpci0', mapping: null },
      { key: 'hostpci1', mapping: 'gpu' },
      { key: 'serial1', mapping: null },
      { key: 'usb0', mapping: null },
      { key: 'usb2', mapping: 'dongle' },
      { key: 'virtiofs0', mapping: 'share' },
    ]);
    assert.deepEqual(resources.hostPaths, ['/dev/disk/by-id/ata-WDC']);
  });

  it("include a container's bind mounts, devices and raw mount entries", () => {
    const resources = resourcesOf('lxc', {
      hostname: 'files',
      rootfs: 'local-zfs:subvol-201-disk-0,size=8G',
      mp0: '/tank/media,mp=/media',
      mp1: '/mnt/pve/everywhere,mp=/data,shared=1',
      mp2: 'nas:201/vm-201-disk-0.raw,mp=/var,size=4G',
      dev0: '/dev/dri/renderD128,gid=104',
      scsi0: 'not-a-key-of-containers:1',
      lxc: [
        ['lxc.cgroup2.devices.allow', 'c 226:* rwm'],
        ['lxc.mount.entry', '/dev/net/tun dev/net/tun none bind,create=file'],
        ['lxc.mount.entry', '/dev/dvb dev/dvb none bind'],
        ['lxc.mount.entry', '/srv/backup srv none bind'],
        ['lxc.mount.entry', 'proc proc proc nodev'],
      ],
    });
    assert.deepEqual(resources, {
      storages: [
        { ...storage('local-zfs', 'disk'), sizeBytes: 8 * 2 ** 30 },
        { ...storage('nas', 'disk'), sizeBytes: 4 * 2 ** 30 },
      ],
      hostDevices: [
        { key: 'dev0', mapping: null },
        { key: 'lxc.mount.entry /dev/dvb', mapping: null },
        { key: 'lxc.mount.entry /srv/backup', mapping: null },
      ],
      hostPaths: ['/tank/media'],
      isLinkedClone: false,
      hasSnapshot: false,
    });
  });

  it('mark a storage as shared only if all of its volumes are', () => {
    const resources = resourcesOf('qemu', {
      scsi0: 'san:vm-1-disk-0,shared=1',
      scsi1: 'lun:vm-1-disk-1,shared=1',
      scsi2: 'lun:vm-1-disk-2',
    });
    assert.deepEqual(resources?.storages, [storage('lun', 'disk', false), storage('san', 'disk', true)]);
  });

  it('do not depend on the order of the response', () => {
    const config = { scsi0: 'b:vm-1-disk-0', scsi1: 'a:vm-1-disk-1', usb1: 'host=1-2', usb0: 'host=1-1' };
    const reversed = Object.fromEntries(Object.entries(config).reverse());
    assert.deepEqual(resourcesOf('qemu', config), resourcesOf('qemu', reversed));
  });

  for (const [what, config] of [
    ['null', null],
    ['a list', []],
    ['a partial configuration', { scsi0: 'a:vm-101-disk-0' }],
    ['a string', 'scsi0: a:1'],
    ['a disk that is not a string', { digest: '', scsi0: { volume: 'a:1' } }],
    ['a disk without a storage', { digest: '', scsi0: 'vm-101-disk-0,size=8G' }],
    ['a disk without a volume', { digest: '', scsi0: 'size=8G' }],
    ['a device without an address', { digest: '', hostpci0: 'pcie=1' }],
    ['a hook script without a storage', { digest: '', hookscript: 'hook.pl' }],
  ] as const) {
    it(`are unknown for ${what}`, () => {
      assert.equal(parseLocalResources('qemu', config), null);
    });
  }

  it('are unknown for a container without a rootfs', () => {
    assert.equal(resourcesOf('lxc', { hostname: 'dns' }), null);
  });

  it('are unknown for malformed raw LXC options', () => {
    assert.equal(resourcesOf('lxc', { rootfs: 'a:1', lxc: 'lxc.mount.entry = /srv srv none bind' }), null);
  });
});
