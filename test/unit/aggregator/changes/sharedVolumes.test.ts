import assert from 'node:assert/strict';
import { checkBeforeExecution } from '../../../../src/aggregator/changes/workflows/approvals/finalCheck.ts';
import { volumeInUse, volumeUseUnknown } from '../../../../src/contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { ApprovalHarness, assertRejected, mira, request, target, tom } from './approvalHarness.ts';
import type { FakeCluster } from './fakeCluster.ts';

describe('deleting a guest with shared volumes', () => {
  let harness: ApprovalHarness;
  let cluster: FakeCluster;
  const failure = new HttpFailure('httpError', 'pve1', 'failed', { httpStatus: 500 });
  const setVm = (vmid: number, config: object) =>
    cluster.setConfig('pve1', 'qemu', vmid, { digest: 'd', vmgenid: 'g', ...config });
  const setContainer = (config: object) => cluster.setConfig('pve2', 'lxc', 201, { digest: 'd', ...config });
  const create = () => harness.service.approvals.request(cluster, mira, request);
  const finalCheck = async () =>
    checkBeforeExecution(await harness.record(), cluster, harness.service.approvals.guests);
  const assertBlockedBy = async (vmid: number, work: Promise<unknown>) =>
    assert.match((await assertRejected(work, 409, volumeInUse)).detail, new RegExp(`(VM|CT) ${vmid}`));
  beforeEach(() => {
    harness = new ApprovalHarness();
    cluster = harness.cluster;
    cluster.set('/storage', [
      { storage: 'local-lvm', type: 'lvmthin', vgname: 'pve' },
      { storage: 'ceph', type: 'rbd', pool: 'vms', shared: 1 },
      { storage: 'krbd', type: 'rbd', pool: 'vms', shared: 1 },
      { storage: 'ssd', type: 'rbd', pool: 'ssd', shared: 1 },
      { storage: 'nas', type: 'nfs', server: 'nas', export: '/vms', shared: 1 },
    ]);
    setVm(105, {
      scsi0: 'local-lvm:vm-105-disk-1',
      scsi1: 'ceph:vm-105-disk-1',
      scsi2: 'ceph:vm-106-disk-0',
      scsi3: 'ceph:base-105-disk-2',
      unused0: 'nas:105/data.raw',
    });
  });

  for (const config of [
    { scsi4: 'file=local-lvm:vm-105-disk-1' },
    { unused3: 'nas:105/data.raw' },
    { sata0: 'krbd:vm-105-disk-1' },
    { scsi0: '/dev/pve/vm-105-disk-1' },
    { scsi0: '/dev/mapper/pve-vm--105--disk--1' },
    { scsi0: 'ceph:base-105-disk-2/vm-106-disk-1' },
    { args: '-drive file=/mnt/pve/nas/images/105/data.raw,if=none' },
  ])
    it(`is refused if another VM has ${JSON.stringify(config)}`, async () => {
      setVm(106, config);
      await assertBlockedBy(106, create());
    });

  it('is refused for a raw mount of a container on another node', async () => {
    setContainer({ lxc: [['lxc.mount.entry', '/mnt/pve/nas/images/105/data.raw data none bind']] });
    await assertBlockedBy(201, create());
  });

  for (const row of [{ pending: 'ceph:vm-105-disk-1' }, { value: 'ceph:vm-105-disk-1', delete: 1 }])
    it(`is refused for the pending change ${JSON.stringify(row)}`, async () => {
      cluster.set('/nodes/pve1/qemu/106/pending', [
        { key: 'digest', value: 'd' },
        { key: 'sata0', ...row },
      ]);
      await assertBlockedBy(106, create());
    });

  it('is refused for a reference in a snapshot', async () => {
    cluster.set('/nodes/pve1/qemu/106/snapshot', [{ name: 'old' }]);
    cluster.set('/nodes/pve1/qemu/106/config?snapshot=old', { scsi0: 'ceph:vm-105-disk-1' });
    await assertBlockedBy(106, create());
  });

  it('ignores borrowed volumes, similar names, other pools and the local storage of other nodes', async () => {
    setVm(106, { scsi0: 'ceph:vm-106-disk-0', scsi1: 'ceph:vm-105-disk-10', scsi2: 'ssd:vm-105-disk-1' });
    setContainer({ mp0: 'local-lvm:vm-105-disk-1,mp=/a', mp1: '/mnt/pve/nas,mp=/b' });
    await harness.createApprovedRequest();
    await assert.doesNotReject(finalCheck());
  });

  it('cannot be approved after another guest has attached a volume', async () => {
    await create();
    setVm(106, { scsi0: 'ceph:vm-105-disk-1' });
    await assertBlockedBy(106, harness.service.approvals.approve(1, tom, target));
  });

  it('fails the final check after another guest has attached a volume', async () => {
    await harness.createApprovedRequest();
    setVm(106, { scsi0: 'ceph:vm-105-disk-1' });
    await assertBlockedBy(106, finalCheck());
  });

  const failedReads: Record<string, () => void> = {
    'an unreadable guest': () => cluster.set('/nodes/pve1/qemu/106/config', failure),
    'an incomplete configuration': () => cluster.setConfig('pve1', 'qemu', 106, { name: 'web' }),
    'a malformed snapshot': () => cluster.set('/nodes/pve1/qemu/106/snapshot', [{}]),
    'unreadable storages': () => cluster.set('/storage', failure),
  };
  for (const [name, degrade] of Object.entries(failedReads)) {
    it(`cannot be requested with ${name}`, async () => {
      degrade();
      await assertRejected(create(), 409, volumeUseUnknown);
    });

    it(`cannot be executed with ${name}`, async () => {
      await harness.createApprovedRequest();
      degrade();
      await assertRejected(finalCheck(), 409, volumeUseUnknown);
    });
  }

  const gaps: Record<string, () => void> = {
    'an offline node': () => cluster.change(201, { node: 'pve3' }),
    'a hidden HA guest': () => {
      cluster.hidden.add(300);
      (cluster.responses.get('/cluster/ha/resources') as object[]).push({ sid: 'vm:300', type: 'vm' });
    },
    'a token for one guest': () =>
      cluster.set('/access/permissions', {
        '/': { 'Sys.Audit': 1 },
        '/vms/105': { 'VM.Audit': 1, 'VM.Allocate': 1 },
      }),
  };
  for (const [name, degrade] of Object.entries(gaps)) {
    it(`tells the approver about ${name}, and then proceeds`, async () => {
      degrade();
      await harness.createApprovedRequest(['unchecked']);
      assert.equal((await harness.service.approvals.compare(1)).sideEffects?.[0]?.id, volumeUseUnknown);
      await assert.doesNotReject(finalCheck());
    });

    it(`does not proceed with ${name} that the approval did not cover`, async () => {
      await harness.createApprovedRequest();
      degrade();
      await assertRejected(finalCheck(), 409, volumeUseUnknown);
    });
  }
});
