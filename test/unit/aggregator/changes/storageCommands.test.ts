import assert from 'node:assert/strict';
import { storageCommands } from '../../../../src/aggregator/changes/workflows/recovery/storageCommands.ts';
import { toStorageConfig } from '../../../../src/aggregator/collect/storage/storageSites.ts';
import { pveStorageConfig } from '../../../../src/pve/storageRecords.ts';
import { recordedData } from '../../../support/datacenterReplies.ts';

const stepFor = (row: object) =>
  storageCommands([toStorageConfig(pveStorageConfig.parse({ storage: 'old', content: 'images', ...row }))]);

describe('the commands for former storages', () => {
  it('import a pool, and keep its dataset and thin provisioning', () => {
    assert.deepEqual(stepFor({ type: 'zfspool', pool: 'tank/guests', sparse: 1, nodes: 'pve' }).commands, [
      'zpool list tank >/dev/null 2>&1 || zpool import tank',
      'pvesm add zfspool old --pool tank/guests --sparse 1 --content images',
    ]);
  });

  it('neither create a directory nor bring back a retention', () => {
    assert.deepEqual(
      stepFor({ type: 'dir', path: '/mnt/my disk', 'prune-backups': 'keep-last=1' }).commands,
      ["pvesm add dir old --path '/mnt/my disk' --create-base-path 0 --content images"],
    );
  });

  it('keep the NFS version and the directory of the backups', () => {
    const row = { server: 'nas', export: '/pve', options: 'vers=4.2', 'content-dirs': { backup: 'nightly' } };
    assert.deepEqual(stepFor({ type: 'nfs', content: 'backup', ...row }).commands, [
      'pvesm add nfs old --server nas --export /pve --options vers=4.2 --content backup --content-dirs backup=nightly',
    ]);
  });

  it('keep the volume types and the directories that Proxmox VE 9.3 reports', () => {
    const row = (recordedData('/storage') as { storage: string }[]).find(
      ({ storage }) => storage === 'ctonly',
    );
    assert.equal(toStorageConfig(pveStorageConfig.parse(row)).holdsDisks, true);
    assert.match(
      stepFor(row ?? assert.fail()).commands.join(),
      / --content backup,ct-vol --content-dirs backup=nightly,iso=cds$/,
    );
  });

  it('keep the domain and version of a CIFS share, whose mount options are not saved', () => {
    const row = { storage: 'old', type: 'cifs', server: 'nas', share: 'pve', options: 'password=secret' };
    const saved = toStorageConfig(pveStorageConfig.parse({ ...row, domain: 'CORP', smbversion: '2.1' }));
    assert.match(storageCommands([saved]).commands.join(), /--domain CORP --smbversion 2\.1/);
    assert.doesNotMatch(JSON.stringify(saved), /secret/);
  });

  it('ask for the password and the old key of a backup server', () => {
    const { commands } = stepFor({
      type: 'pbs',
      server: 'pbs',
      datastore: 'main',
      'encryption-key': 'aa:bb',
    });
    assert.match(commands.join(' '), /^\{ .*--encryption-key KEY_FILE .*--password \}$/);
  });

  it('only name a storage whose addition could initialize a disk', () => {
    const { commands, text } = stepFor({
      storage: 'san',
      type: 'lvm',
      vgname: 'vg',
      base: 'iscsi:0.0.0.lun',
    });
    assert.deepEqual(commands, []);
    assert.match(text, /san/);
  });

  it("omit the installer's storages and disabled ones", () => {
    for (const row of [{ storage: 'local' }, { disable: 1 }])
      assert.deepEqual(stepFor({ type: 'dir', path: '/srv', ...row }), { text: '', commands: [] });
  });
});
