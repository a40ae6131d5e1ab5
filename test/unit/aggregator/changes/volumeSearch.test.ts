import assert from 'node:assert/strict';
import { ClusterProbe } from '../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { readVolumeUse } from '../../../../src/aggregator/changes/facts/cluster/volumeUse.ts';
import {
  DisplayedVolumeFindings,
  volumeGaps,
} from '../../../../src/aggregator/changes/workflows/approvals/volumeGuard.ts';
import { volumeInUse, volumeUseUnknown } from '../../../../src/contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { ApprovalHarness, target } from './approvalHarness.ts';
import { type FakeCluster, lostResponse } from './fakeCluster.ts';

describe("the search for other users of a guest's volumes", () => {
  const volume = 'data:105/disk.raw';
  const directory = { storage: 'data', type: 'dir', path: '/mnt/pve/nas', shared: 0 };
  let harness: ApprovalHarness;
  let cluster: FakeCluster;

  const setDisks = (vmid: number, disks: object) =>
    cluster.setConfig('pve1', 'qemu', vmid, { digest: 'd', ...disks });
  const addRow = (path: string, row: unknown) => (cluster.responses.get(path) as unknown[]).push(row);
  const listStorage = (storage: string, shared: number) =>
    addRow('/cluster/resources', {
      type: 'storage',
      id: `storage/pve1/${storage}`,
      node: 'pve1',
      storage,
      shared,
    });
  const search = () => readVolumeUse(new ClusterProbe(cluster.api), target, () => true);
  const findUsers = async () => (await search()).users.map(({ guest }) => guest.vmid);

  // VM 105 on pve1 and CT 201 on pve2 have the same volume ID.
  beforeEach(() => {
    harness = new ApprovalHarness();
    cluster = harness.cluster;
    cluster.set('/storage', [directory]);
    setDisks(105, { scsi0: volume, scsi1: '/dev/sdb,shared=1' });
    cluster.setConfig('pve2', 'lxc', 201, { digest: 'd', mp0: `${volume},mp=/data` });
  });

  it('includes other nodes if the storage is not listed', async () =>
    assert.deepEqual(await findUsers(), [201]));

  it('includes other nodes if the storage is listed as shared and its configuration is unreadable', async () => {
    listStorage('data', 1);
    cluster.set('/storage', lostResponse());
    assert.deepEqual(await findUsers(), [201]);
  });

  const signsOfSharing: Record<string, () => void> = {
    'the disk is marked as shared': () => setDisks(105, { scsi0: `${volume},shared=1`, scsi1: '/dev/sdb' }),
    'an alias is configured as shared': () =>
      addRow('/storage', { storage: 'nas', type: 'nfs', server: 'nas', export: '/vms', shared: 1 }),
    'an alias is listed as shared': () => {
      addRow('/storage', { ...directory, storage: 'alias' });
      listStorage('alias', 1);
    },
  };
  for (const [sign, apply] of Object.entries(signsOfSharing))
    it(`includes other nodes for a local storage only once ${sign}`, async () => {
      listStorage('data', 0);
      assert.deepEqual(await findUsers(), []);
      apply();
      assert.deepEqual(await findUsers(), [201]);
    });

  const situations: [title: string, apply: () => void, gaps: string[]][] = [
    ['unreadable privileges', () => cluster.set('/access/permissions', lostResponse()), ['hidden']],
    ['a malformed guest', () => addRow('/cluster/resources', { type: 'qemu', vmid: 'x' }), ['hidden']],
    [
      'a guest that the token may not audit',
      () =>
        cluster.set('/access/permissions', {
          '/': { 'VM.Audit': 1 },
          '/vms': { 'VM.Audit': 1 },
          '/vms/300': { 'VM.Console': 1 },
        }),
      ['hidden'],
    ],
    [
      'one unknown storage',
      () => setDisks(105, { scsi0: volume, scsi1: 'other:vm-105-disk-1' }),
      ['aliases'],
    ],
    ['unreadable storages', () => cluster.set('/storage', lostResponse()), ['aliases']],
    ['a guest whose node is unknown', () => cluster.change(201, { node: undefined }), ['201']],
    [
      'a token without privileges on a storage',
      () => cluster.set('/access/permissions', { '/vms': { 'VM.Audit': 1 }, '/storage/other': {} }),
      [],
    ],
    [
      'the HA resource of a deleted guest',
      () => addRow('/cluster/ha/resources', { sid: 'vm:300', type: 'vm' }),
      [],
    ],
    ['an offline node that cannot reach the volume', () => cluster.change(201, { node: 'pve3' }), []],
  ];
  for (const [title, apply, gaps] of situations)
    it(`has ${gaps.length === 0 ? 'no' : 'a'} gap with ${title}`, async () => {
      listStorage('data', 0);
      apply();
      assert.deepEqual(volumeGaps(await search()), gaps);
    });

  it('needs no privileges for a guest without volumes', async () => {
    setDisks(105, {});
    cluster.set('/access/permissions', lostResponse());
    assert.deepEqual(volumeGaps(await search()), []);
  });

  it('omits other nodes if the storage is listed as local and its configuration is unreadable', async () => {
    listStorage('data', 0);
    cluster.set('/storage', lostResponse());
    assert.deepEqual(await findUsers(), []);
  });

  it('keeps the guests of an offline node apart from unreadable ones', async () => {
    cluster.change(201, { node: 'pve3' });
    const { offline, unreadable } = await search();
    assert.equal(offline[0]?.vmid, 201);
    assert.deepEqual(unreadable, []);
  });

  it('continues on a node after an error about one of its guests', async () => {
    listStorage('data', 0);
    for (let vmid = 300; vmid <= 320; vmid += 1)
      addRow('/cluster/resources', { type: 'qemu', id: `qemu/${vmid}`, vmid, node: 'pve1' });
    setDisks(320, { scsi0: volume });
    assert.deepEqual(await findUsers(), [320]);
  });

  describe('while another guest changes', () => {
    const row = { type: 'lxc', id: 'lxc/201', vmid: 201, node: 'pve2' };
    const remove = (): void => {
      cluster.change(201, null);
      for (const node of ['pve1', 'pve2']) cluster.responses.delete(`/nodes/${node}/lxc/201/config`);
    };
    const put = (node: string, type: 'qemu' | 'lxc' = 'lxc') => {
      return (): void => {
        remove();
        addRow('/cluster/resources', { ...row, type, id: `${type}/201`, node });
        cluster.setConfig(node, type, 201, { digest: 'd', unused0: volume });
      };
    };
    const snapshots = '/nodes/pve2/lxc/201/snapshot';
    const onFirst = '/nodes/pve2/lxc/201/pending';
    const onSecond = '/nodes/pve1/lxc/201/pending';
    const list = '/cluster/resources?type=vm';
    const freeCheck = '/cluster/nextid?vmid=201';

    /** Makes each change right before the next read of its path. Returns the users and the unreadable guests. */
    async function searchDuring(...changes: [path: string, apply: () => unknown][]): Promise<number[][]> {
      const get = (path: string) => {
        if (path === changes[0]?.[0]) changes.shift()?.[1]();
        return cluster.api.get(path);
      };
      const use = await readVolumeUse(new ClusterProbe({ ...cluster.api, get }), target, () => true);
      assert.deepEqual(changes, []);
      return [use.users.map(({ guest }) => guest.vmid), use.unreadable.map(({ vmid }) => vmid)];
    }

    it('omits a deleted guest', async () =>
      assert.deepEqual(await searchDuring([onFirst, remove]), [[], []]));

    it('reads a migrated guest on its new node', async () =>
      assert.deepEqual(await searchDuring([onFirst, put('pve1')]), [[201], []]));

    it('omits a guest that is migrated and then deleted', async () =>
      assert.deepEqual(await searchDuring([onFirst, put('pve1')], [onSecond, remove]), [[], []]));

    for (const type of ['lxc', 'qemu'] as const)
      it(`reads the ${type} guest that takes the VMID of a deleted one`, async () =>
        assert.deepEqual(await searchDuring([onFirst, remove], [list, put('pve2', type)]), [[201], []]));

    it('reads a guest that takes the VMID after the second listing', async () =>
      assert.deepEqual(await searchDuring([onFirst, remove], [freeCheck, put('pve2')]), [[201], []]));

    it('reads a guest again whose snapshot is deleted', async () => {
      cluster.set(snapshots, [{ name: 'vzdump' }]);
      const path = '/nodes/pve2/lxc/201/config?snapshot=vzdump';
      const deleteSnapshot = (): void => {
        cluster.set(snapshots, []);
        cluster.set(path, new HttpFailure('httpError', 'pve1:8006', 'no snapshot', { httpStatus: 500 }));
      };
      assert.deepEqual(await searchDuring([path, deleteSnapshot]), [[201], []]);
    });

    const gaps: Record<string, () => unknown> = {
      'is hidden from the token': () => cluster.hidden.add(201),
      'is unlisted, if its VMID cannot be checked': () => cluster.set(freeCheck, lostResponse()),
      'stays listed without a configuration': () => addRow('/cluster/resources', row),
    };
    for (const [title, apply] of Object.entries(gaps))
      it(`reports a guest as unreadable that ${title}`, async () =>
        assert.deepEqual(await searchDuring([onFirst, remove], [list, apply]), [[], [201]]));
  });

  it('is repeated for each refresh of a request, and its failure is shown', async () => {
    listStorage('data', 0);
    await harness.createApprovedRequest();
    const displayed = new DisplayedVolumeFindings(harness.clock);
    const readCodes = async () =>
      (await displayed.read(await harness.record(), cluster)).map(({ code }) => code);
    assert.deepEqual(await readCodes(), []);
    setDisks(106, { scsi0: volume });
    assert.deepEqual(await readCodes(), [volumeInUse]);
    cluster.set('/cluster/resources', lostResponse());
    assert.deepEqual(await readCodes(), [volumeUseUnknown]);
  });
});
