import assert from 'node:assert/strict';
import { findExcludedDisks } from '../../../../../src/contract/model/guests/excludedDisks.ts';
import { buildStorage } from '../../../../support/fleetBuilders.ts';
import { BackupCluster, nightly } from './backupCluster.ts';

const auditor = { '/': { 'Datastore.Audit': 1 } };
const operator = {
  '/storage': { 'Datastore.AllocateSpace': 1 },
  '/vms/101': { 'VM.Backup': 0 },
  '/vms/102': { 'VM.Backup': 0 },
};

async function listed(response: unknown, vmid: number, permissions: object | null) {
  const cluster = new BackupCluster();
  const storages = [buildStorage('pbs', { node: null, nodes: ['pve1'], content: ['backup'] })];
  cluster.records = { ...cluster.records, storages };
  cluster.jobs = [nightly];
  cluster.permissions = permissions;
  cluster.responses.set('/nodes/pve1/storage/pbs/content', response);
  await cluster.read();
  await cluster.tracker.reader.content.read(cluster.records);
  await cluster.tracker.records.update();
  const [result] = cluster.record(vmid).storages;
  return [result?.content, result?.count, result?.verification];
}

describe("a guest's backups on a storage", () => {
  const backups = [
    { volid: 'pbs:new', vmid: 101, ctime: 20, format: 'pbs-vm', verification: { state: 'failed' } },
    { volid: 'pbs:old', vmid: 101, ctime: 10, format: 'pbs-vm', verification: { state: 'ok' } },
  ];

  it('are counted, with the verification of the newest', async () => {
    assert.deepEqual(await listed(backups, 101, operator), ['listed', 2, 'failed']);
    assert.deepEqual(await listed(backups, 102, operator), ['listed', 0, null]);
  });

  it('are not visible without the privileges for that guest', async () => {
    assert.deepEqual(await listed([], 101, auditor), ['notVisible', null, null]);
    assert.deepEqual(await listed(backups, 103, operator), ['notVisible', null, null]);
  });

  it('are unknown if the storage or the privileges cannot be read', async () => {
    assert.deepEqual(await listed(new Error('timeout'), 101, operator), ['unknown', null, null]);
    assert.deepEqual(await listed([], 101, null), ['unknown', null, null]);
  });
});

describe('disks that backups omit', () => {
  const keys = (kind: 'qemu' | 'lxc', config: Record<string, string>) =>
    findExcludedDisks(kind, config).map(({ key }) => key);

  it("are a VM's disks with the backup option turned off", () => {
    const config = {
      scsi0: 'nas:a',
      scsi10: 'nas:b,backup=0',
      scsi2: '/dev/sdb,backup=no',
      ide2: 'none,media=cdrom,backup=0',
    };
    assert.deepEqual(keys('qemu', config), ['scsi2', 'scsi10']);
  });

  it("are a container's bind mounts, and its mount points without the backup option", () => {
    const config = {
      rootfs: 'nas:a',
      mp0: 'nas:b,mp=/b',
      mp1: 'nas:c,mp=/c,backup=1',
      mp2: '/srv,mp=/d,backup=1',
    };
    assert.deepEqual(keys('lxc', config), ['mp0', 'mp2']);
  });
});
