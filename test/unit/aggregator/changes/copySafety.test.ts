import assert from 'node:assert/strict';
import { connectedNics, startRefusal } from '../../../../src/aggregator/changes/checks/restore/copySafety.ts';
import { testRestoreMessages as messages } from '../../../../src/aggregator/changes/checks/restore/testRestoreMessages.ts';

describe('the safety of a test copy', () => {
  for (const [key, value] of [
    ['hookscript', 'local:snippets/hook.sh'],
    ['args', '-netdev user,id=n'],
    ['hostpci0', 'mapping=nic'],
    ['usb0', 'host=1-2'],
    ['usb1', 'mapping=stick'],
    ['serial0', '/dev/ttyS0'],
    ['parallel0', '/dev/parport0'],
    ['rng0', 'source=/dev/hwrng'],
    ['ivshmem', 'size=32,name=shared'],
    ['virtiofs0', 'share'],
    ['ide2', 'cdrom,media=cdrom'],
    ['ide2', 'nas:100/vm-100-disk-0.raw,media=cdrom'],
    ['scsi1', '/dev/disk/by-id/ata-1'],
    ['scsi1', 'nas:100/vm-100-disk-1.raw,backup=0'],
    ['scsi1', 'iscsi:0.0.1.scsi-3600'],
    ['efidisk0', 'local-zfs:vm-100-disk-2'],
    ['mp0', '/srv/data,mp=/data'],
    ['mp0', 'local-zfs:subvol-100-disk-1,mp=/data'],
    ['dev0', 'path=/dev/net/tun'],
    ['lxc', ''],
  ] as const)
    it(`forbids a start with ${key}: ${value}`, () => {
      assert.equal(startRefusal({ [key]: value }, 900), messages.hostAccess({ keys: key }));
    });

  it('allows its own volumes, images and virtual devices', () => {
    const settings = {
      scsi0: 'local-zfs:vm-900-disk-0,size=8G',
      ide0: 'none,media=cdrom',
      ide1: 'nas:iso/rescue.iso,media=cdrom',
      ide2: 'nas:900/vm-900-cloudinit.qcow2,media=cdrom',
      mp0: 'local-zfs:subvol-900-disk-1,mp=/dev/shm/data',
      serial0: 'socket',
      usb0: 'spice',
      rng0: 'source=/dev/urandom',
      description: 'Boots from /dev/sda',
    };
    assert.equal(startRefusal(settings, 900), null);
  });

  it("counts a VM's device as connected even if its link is down", () => {
    assert.deepEqual(connectedNics('qemu', { net3: 'virtio=02:00:00:00:00:01,link_down=1' }), ['net3']);
    const settings = { net0: 'name=eth0,link_down=1', net1: 'name=eth1,link_down=0', net2: 'name=eth2' };
    assert.deepEqual(connectedNics('lxc', settings), ['net1', 'net2']);
  });
});
