import assert from 'node:assert/strict';
import { toGuestProfile } from '../../../../src/aggregator/collect/backups/guestProfiles.ts';
import { guestSetupSchema } from '../../../../src/contract/model/guests/guestProfile.ts';
import { healthChecksSchema } from '../../../../src/contract/model/healthChecks.ts';
import { serversFirst, serversOfUser } from '../../../../src/contract/model/storage/storageNeeds.ts';
import { findServedStorages } from '../../../../src/domain/hardware/servedStorages.ts';
import { Dependencies } from '../../../../src/domain/model/dependencies.ts';
import { buildCoverage, buildStorageMap, type SiteOptions } from '../../../support/backupFixtures.ts';
import { buildGuest, buildLocalResources, buildStorage } from '../../../support/fleetBuilders.ts';

const vmidsOf = (guests: readonly { readonly vmid: number }[]) => guests.map(({ vmid }) => vmid);

describe('the storages that a guest serves', () => {
  const remote = { hardware: 'remote', isShared: true, address: '10.0.0.9' };
  const tank = { ...remote, name: 'tank', type: 'nfs', path: '/mnt/pve/tank' };
  const seen = { bootedAtMs: 0, stoppedSinceMs: null, addresses: ['10.0.0.9'] };
  const vm = (vmid: number, storage: string, wasRunning = true) =>
    buildCoverage(vmid, {
      name: vmid === 100 ? 'nas' : 'app',
      profile: toGuestProfile('qemu', { scsi0: `${storage}:vm-${vmid}-disk-0,size=500G` }),
      setup: guestSetupSchema.parse({ wasRunning }),
    });
  const find = (storages: readonly object[], options: SiteOptions) =>
    findServedStorages(
      buildStorageMap(storages, {
        guests: [vm(100, 'vms'), vm(101, 'tank')],
        seen: { 100: seen },
        ...options,
      }),
    );

  it('have the guests with a disk or a bind mount on them as users', () => {
    const profile = toGuestProfile('lxc', { rootfs: 'vms:subvol-200-disk-0', mp0: '/mnt/pve/tank/a,mp=/a' });
    const guests = [vm(100, 'tank'), vm(101, 'tank'), vm(102, 'vms'), buildCoverage(200, { profile })];
    assert.deepEqual(find([tank], { guests }), [{ storage: 'tank', vmid: 100, users: [101, 200] }]);
  });

  it('include a volume group on its iSCSI target', () => {
    const storages = [
      { ...remote, name: 'lun', type: 'iscsi' },
      { name: 'tank', type: 'lvm', isShared: true, base: 'lun' },
    ];
    assert.deepEqual(find(storages, {}).at(-1), { storage: 'tank', vmid: 100, users: [101] });
  });

  it('include a directory that the user has declared', () => {
    const declarations = [{ storage: 'tank', on: 'guest:100' }];
    assert.deepEqual(find([{ name: 'tank', type: 'dir', path: '/mnt/tank' }], { declarations }), [
      { storage: 'tank', vmid: 100, users: [101] },
    ]);
  });

  it('belong to the running guest if a stopped copy has the same address', () => {
    const guests = [vm(99, 'vms', false), vm(100, 'vms')];
    assert.deepEqual(vmidsOf(find([tank], { guests, seen: { 99: seen, 100: seen } })), [100]);
  });

  it('exclude a share whose server only looks like a guest', () => {
    assert.deepEqual(find([tank], { seen: {} }), []);
  });

  it('exclude Ceph, which outlives one monitor', () => {
    assert.deepEqual(find([{ ...tank, type: 'rbd' }], {}), []);
  });
});

describe('the dependencies in a cluster', () => {
  const servedStorages = [
    { storage: 'tank', vmid: 100, users: [101, 102] },
    { storage: 'inner', vmid: 102, users: [103] },
  ];
  const lostMounts = [{ storage: 'vms', node: 'pve1', formerBytes: 1 }];
  const localResources = buildLocalResources({ storages: [{ name: 'vms', shared: false, use: 'disk' }] });
  const tank = buildStorage('tank', { node: null });
  const vms = buildStorage('vms', { node: 'pve1', zfsPool: 'rpool' });
  const nas = buildGuest(100, { node: 'pve1', localResources });
  const model = new Dependencies({
    cluster: { checks: healthChecksSchema.parse({ servedStorages, lostMounts }) },
    guests: [
      nas,
      ...[101, 102, 103].map((vmid) => buildGuest(vmid)),
      buildGuest(104, { node: 'pve2', localResources }),
    ],
    storages: [tank, buildStorage('vms', { node: 'pve2' }), vms],
  });

  it('lead from a guest to its storages and their servers', () => {
    assert.deepEqual(model.storagesOf(nas), [vms]);
    assert.deepEqual(model.storagesOf({ vmid: 101, node: 'pve2' }), [tank]);
    assert.deepEqual(vmidsOf(model.serversOf(103)), [102, 100]);
  });

  it('lead from a storage to its node, pool, mount or guest', () => {
    assert.deepEqual(model.needsOf(tank), [{ kind: 'guest', vmid: 100 }]);
    assert.deepEqual(
      model.needsOf(vms).map(({ kind }) => kind),
      ['node', 'pool', 'mount'],
    );
  });

  it('lead back to all direct and indirect users', () => {
    assert.deepEqual(model.storagesInPool('pve1', 'rpool'), [vms]);
    assert.deepEqual(vmidsOf(model.usersOfStorage(vms)), [100, 101, 102, 103]);
    assert.deepEqual(model.storagesServedBy(100), [tank]);
    assert.deepEqual(vmidsOf(model.usersOfGuests([102])), [103]);
  });

  it('order servers before their users, even with a cycle', () => {
    const guests = [103, 104, 101, 102, 100].map((vmid) => ({ vmid }));
    assert.deepEqual(
      vmidsOf(serversFirst(guests, ({ vmid }) => serversOfUser(servedStorages, vmid))),
      [100, 102, 103, 104, 101],
    );
    const cycle = [...servedStorages, { storage: 'loop', vmid: 103, users: [100] }];
    assert.equal(serversFirst(guests, ({ vmid }) => serversOfUser(cycle, vmid)).length, guests.length);
  });
});
