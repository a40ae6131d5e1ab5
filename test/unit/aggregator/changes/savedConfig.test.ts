import assert from 'node:assert/strict';
import { newestBackupsPerGuest } from '../../../../src/aggregator/changes/checks/restore/backupList.ts';
import { parseBackupName } from '../../../../src/aggregator/collect/backups/backupListing.ts';
import { listedBackupSchema } from '../../../../src/contract/operate/restore.ts';
import { parseSavedConfig } from '../../../../src/pve/savedConfig.ts';

describe('the configuration in a backup', () => {
  it('has the data only of the VM disks that vzdump mapped', () => {
    const text = [
      '#name%3A from the notes',
      'ide2: none,media=cdrom',
      'name: db',
      'scsi0: fast:vm-7-disk-0,size=8G',
      'scsi1: /dev/sdb,backup=0',
      '#qmdump#map:scsi0:drive-scsi0:fast:raw:',
    ].join('\n');
    const config = parseSavedConfig('qemu', text);
    assert.equal(config?.values.name, 'db');
    assert.deepEqual(config?.disks, [
      { key: 'scsi0', volume: 'fast:vm-7-disk-0', storage: 'fast', sizeBytes: 8 * 1024 ** 3, hasData: true },
      { key: 'scsi1', volume: '/dev/sdb', storage: null, sizeBytes: null, hasData: false },
    ]);
  });

  it('has the data of a mount point only if it is a volume with backups enabled', () => {
    const text =
      'mp0: a:x,mp=/a\nmp1: a:y,backup=1\nmp2: /srv,backup=1\nrootfs: a:z\nlxc.idmap: u 0 1 1\n[old]\nmp3: a:w\n';
    const config = parseSavedConfig('lxc', text);
    assert.deepEqual(
      config?.disks.map(({ key, hasData }) => `${key} ${hasData}`),
      ['mp0 false', 'mp1 true', 'mp2 false', 'rootfs true'],
    );
    assert.equal(config?.hasRawOptions, true);
  });

  it('is unusable if it is empty, not text, or a container without a root volume', () => {
    assert.deepEqual(
      [parseSavedConfig('qemu', ''), parseSavedConfig('qemu', {}), parseSavedConfig('lxc', 'hostname: a\n')],
      [null, null, null],
    );
  });
});

describe('the list of backups', () => {
  it('reads the guest from the names of files and of backup server snapshots', () => {
    assert.deepEqual(
      [
        'a:backup/vzdump-qemu-105-2026_01_02-03_04_05.vma.zst',
        'b:backup/ct/200/2026-01-02T03:04:05Z',
        'a:backup/x.tar',
      ].map(parseBackupName),
      [{ kind: 'qemu', vmid: 105 }, { kind: 'lxc', vmid: 200 }, null],
    );
  });

  it('keeps the newest backup of a long-deleted guest when it is shortened', () => {
    const backups = [
      [100, 7],
      [100, 9],
      [100, 8],
      [200, 1],
    ].map(([vmid, time]) =>
      listedBackupSchema.parse({ volume: '', storage: '', kind: 'qemu', vmid, taken_at: time }),
    );
    assert.deepEqual(
      newestBackupsPerGuest(backups, 3).map(({ taken_at }) => taken_at),
      [9, 8, 1],
    );
  });
});
