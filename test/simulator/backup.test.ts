import assert from 'node:assert/strict';
import { WritingClient } from './support/writingClient.ts';

describe('simulated backups', () => {
  let pve: WritingClient;
  beforeEach(async () => {
    pve = await WritingClient.start('lab');
  });
  afterEach(() => pve.close());

  it('lock the guest while they run and then appear on the storage', async () => {
    const upid = String(
      await pve.sendAccepted('POST', '/nodes/pve2/vzdump', {
        vmid: 110,
        storage: 'nas',
        'notes-template': '{{guestname}} by hand',
        protected: 1,
      }),
    );
    assert.match(upid, /:vzdump:110:/);
    assert.equal((await pve.guest(110))?.lock, 'backup');
    assert.equal(await pve.runTask('POST', '/nodes/pve2/qemu/110/status/reset'), 'VM is locked (backup)');
    assert.equal(await pve.taskResult(upid), 'OK');
    assert.equal((await pve.guest(110))?.lock, undefined);
    const [backup, ...others] = await pve.rows('/nodes/pve2/storage/nas/content?content=backup');
    assert.equal(others.length, 0);
    assert.match(
      String(backup?.volid),
      /^nas:backup\/vzdump-qemu-110-\d{4}_\d\d_\d\d-\d\d_\d\d_\d\d\.vma\.zst$/,
    );
    assert.deepEqual([backup?.notes, backup?.protected, backup?.vmid], ['ci-runner-1 by hand', 1, 110]);
  });

  it('survive the deletion of their guest and its unreferenced disks', async () => {
    assert.equal(await pve.runTask('POST', '/nodes/pve1/vzdump', { vmid: 150, storage: 'nas' }), 'OK');
    const params = { 'destroy-unreferenced-disks': 1 };
    assert.equal(await pve.runTask('DELETE', '/nodes/pve1/qemu/150', params), 'OK');
    assert.equal((await pve.rows('/nodes/pve1/storage/nas/content?content=backup')).length, 1);
  });

  it('continue with the other guests if one fails', async () => {
    await pve.admin('/guests/250/lock', { lock: 'snapshot' });
    const upid = String(
      await pve.sendAccepted('POST', '/nodes/pve3/vzdump', { vmid: '111,250', storage: 'nas', mode: 'stop' }),
    );
    assert.equal(await pve.taskResult(upid), 'job errors');
    assert.ok((await pve.taskLog(upid)).includes('ERROR: Backup of VM 250 failed - CT is locked (snapshot)'));
    assert.equal((await pve.rows('/nodes/pve3/storage/nas/content?content=backup')).length, 1);
    assert.equal((await pve.guest(250))?.lock, 'snapshot');
  });

  it('silently skip a guest on another node', async () => {
    assert.equal(await pve.sendAccepted('POST', '/nodes/pve1/vzdump', { vmid: 110, storage: 'nas' }), 'OK');
  });
});

describe('simulated backup retention', () => {
  let pve: WritingClient;
  const backUp = (fields: Record<string, string | number> = {}): Promise<string> =>
    pve.runTask('POST', '/nodes/pve2/vzdump', { vmid: 110, storage: 'nas', ...fields });
  const backups = async (vmid = 110): Promise<string[]> =>
    (await pve.rows(`/nodes/pve2/storage/nas/content?content=backup&vmid=${vmid}`)).map(({ volid }) =>
      String(volid),
    );

  beforeEach(async () => {
    pve = await WritingClient.start('lab');
    await pve.admin('/storages/nas/retention', { pruneBackups: 'keep-last=2' });
  });
  afterEach(() => pve.close());

  it("prunes the guest's older backups by default", async () => {
    const { volids } = (await pve.admin('/storages/nas/backups', { vmid: 110, days: 4 })).json();
    await pve.admin('/storages/nas/backups', { vmid: 111, days: 4 });
    assert.equal(await backUp(), 'OK');
    const left = await backups();
    assert.equal(left.length, 2);
    assert.deepEqual(
      (volids as string[]).map((volid) => left.includes(volid)),
      [true, false, false, false],
    );
    assert.equal((await backups(111)).length, 4);
  });

  it('applies each option to the backups that the previous options left', async () => {
    await pve.admin('/storages/nas/backups', { vmid: 110, days: 70 });
    assert.equal(await backUp({ 'prune-backups': 'keep-last=2,keep-daily=3,keep-weekly=2' }), 'OK');
    assert.equal((await backups()).length, 7);
  });

  it('keeps every backup with remove=0, and refuses at the limit unless the backup is protected', async () => {
    await pve.admin('/storages/nas/backups', { vmid: 110, days: 1 });
    assert.equal(await backUp({ remove: 0 }), 'OK');
    assert.equal(await backUp({ remove: 0 }), 'job errors');
    assert.equal((await backups()).length, 2);
    await pve.advanceSeconds(1);
    assert.equal(await backUp({ remove: 0, protected: 1 }), 'OK');
    assert.equal((await backups()).length, 3);
  });
});
