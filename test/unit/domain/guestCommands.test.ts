import assert from 'node:assert/strict';
import { renameDisksCommand } from '../../../src/domain/backups/guestCommands.ts';

const stepsOf = (...input: Parameters<typeof renameDisksCommand>) =>
  renameDisksCommand(...input).split(' && ');

// Commands of these forms ran on Proxmox VE 9.2.
describe('renameDisksCommand', () => {
  it('protects the temporary VM for as long as it can have a disk', () => {
    const vm = { kind: 'qemu', vmid: 104, isProtected: true, bootOrder: 'order=scsi0;net0' };
    assert.deepEqual(stepsOf(vm, [{ key: 'scsi0', volume: 'data:105/vm-105-disk-0.raw' }]), [
      'qm status 104 | grep stopped',
      'qm create 999999 --name holds-disk-of-104 --protection 1',
      'qm disk move 104 scsi0 --target-vmid 999999',
      'qm disk move 999999 scsi0 --target-vmid 104',
      "qm set 104 --boot 'order=scsi0;net0'",
      'qm set 999999 --protection 0',
      'qm destroy 999999',
    ]);
  });

  it('copies only the volumes of a container that Proxmox cannot reassign', () => {
    const disks = [
      { key: 'rootfs', volume: 'tank:subvol-111-disk-0' },
      { key: 'mp0', volume: 'tank:subvol-111-disk-1' },
      { key: 'mp1', volume: 'data:111/subvol-111-disk-0.subvol' },
    ];
    assert.deepEqual(stepsOf({ kind: 'lxc', vmid: 101, isProtected: true }, disks), [
      'pct status 101 | grep stopped',
      'pct set 101 --protection 0',
      'pct move-volume 101 rootfs tank',
      'pct move-volume 101 mp0 --target-vmid 101 --target-volume mp255',
      'pct move-volume 101 mp255 --target-vmid 101 --target-volume mp0',
      'pct move-volume 101 mp1 data',
      'pct set 101 --protection 1',
    ]);
  });
});
