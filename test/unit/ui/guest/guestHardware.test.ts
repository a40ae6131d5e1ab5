import assert from 'node:assert/strict';
import { hardwareRows } from '../../../../src/ui/hardware/guestHardware.ts';
import { hardwareMessages as messages } from '../../../../src/ui/hardware/hardwareMessages.ts';

const deviceOf = (key: string, value: string, kind: 'qemu' | 'lxc' = 'qemu') =>
  hardwareRows({ [key]: value }, kind).at(-1);

describe("a guest's hardware table", () => {
  it("fills in Proxmox's defaults for processors and memory", () => {
    const values = (config: Record<string, string>, kind: 'qemu' | 'lxc') =>
      hardwareRows(config, kind)
        .slice(0, 2)
        .map(({ value }) => value);
    assert.deepEqual(values({}, 'qemu'), [
      messages.vmProcessors({ count: 1, sockets: 1, cores: 1 }),
      '512 MiB',
    ]);
    assert.deepEqual(values({ sockets: '2', cores: '4', memory: 'current=32768' }, 'qemu'), [
      messages.vmProcessors({ count: 8, sockets: 2, cores: 4 }),
      '32 GiB',
    ]);
    assert.deepEqual(values({}, 'lxc'), [messages.allCores(), '512 MiB']);
  });

  it('shows the size and storage of a disk, and keeps its other options', () => {
    assert.deepEqual(deviceOf('scsi0', 'ceph:vm-101-disk-0,discard=on,size=32G'), {
      icon: 'database',
      device: messages.device({ type: messages.hardDisk(), key: 'scsi0' }),
      value: messages.sizeOnStorage({ size: '32 GiB', storage: 'ceph' }),
      details: 'vm-101-disk-0, discard=on',
      edit: { setting: 'disk', disk: 'scsi0' },
    });
    assert.equal(deviceOf('scsi1', '/dev/disk/by-path/pci-0:1')?.value, '/dev/disk/by-path/pci-0:1');
  });

  it('offers to resize only disks on a storage', () => {
    for (const [key, value] of [
      ['ide2', 'local:iso/debian.iso,media=cdrom,size=700M'],
      ['scsi1', '/dev/disk/by-path/pci-0:1,size=1T'],
      ['efidisk0', 'ceph:vm-101-disk-1,size=528K'],
    ] as const)
      assert.notEqual(deviceOf(key, value)?.edit?.setting, 'disk', key);
  });

  it('distinguishes CD drives and cloud-init drives', () => {
    assert.equal(deviceOf('ide2', 'none,media=cdrom')?.value, messages.noMedia());
    assert.equal(
      deviceOf('ide2', 'ceph:vm-101-cloudinit,media=cdrom')?.device,
      messages.device({ type: messages.cloudInitDrive(), key: 'ide2' }),
    );
  });

  it('warns about volumes that backups omit', () => {
    const isOmitted = (key: string, value: string) =>
      deviceOf(key, value)?.warning === messages.notBackedUp();
    assert.deepEqual(
      [
        isOmitted('scsi0', 'a:b'),
        isOmitted('scsi0', 'a:b,backup=0'),
        isOmitted('mp0', 'a:b,mp=/srv'),
        isOmitted('mp0', 'a:b,mp=/srv,backup=1'),
        isOmitted('mp0', '/mnt/data,mp=/srv,backup=1'),
      ],
      [false, true, true, false, true],
    );
  });

  it('shows the bridge, VLAN and link state of a network device', () => {
    const { value, details, warning } =
      deviceOf('net0', 'virtio=BC:24,bridge=vmbr0,tag=20,link_down=1') ?? {};
    assert.deepEqual(
      [value, details, warning],
      [messages.bridgeWithVlan({ bridge: 'vmbr0', tag: 20 }), 'virtio=BC:24', messages.disconnected()],
    );
  });
});
