import assert from 'node:assert/strict';
import { toGuestProfile } from '../../../src/aggregator/collect/backups/guestProfiles.ts';
import { guestSetupSchema } from '../../../src/contract/model/guests/guestProfile.ts';
import { guestCoverageSchema } from '../../../src/contract/model/storage/backupCoverage.ts';
import type { LossTarget } from '../../../src/contract/model/storage/dataLoss.ts';
import { recentBackupPlaces, SharedHardware } from '../../../src/domain/backups/sharedHardware.ts';
import { LostHardware } from '../../../src/domain/hardware/lostHardware.ts';
import {
  type NodeEvidence,
  type ServerEvidence,
  unreadNode,
} from '../../../src/domain/hardware/siteEvidence.ts';
import type { StorageMap } from '../../../src/domain/hardware/storageMap.ts';
import { buildCopy, buildCoverage, buildStorageMap, type SiteOptions } from '../../support/backupFixtures.ts';
import { builtAtMs } from '../../support/fleetBuilders.ts';

const gib = 1024 ** 3;
const space = (total: number, free: number) => ({ totalBytes: total * gib, freeBytes: free * gib });
const device = (path: string, size: number, isMounted = false) => ({
  path,
  disk: path.replace(/\d$/, ''),
  link: null,
  sizeBytes: size * gib,
  isMounted,
});
const vms = { name: 'vms', type: 'zfspool', pool: 'rpool', path: '/rpool/data' };
const node = (fields: Partial<NodeEvidence>): NodeEvidence => ({
  ...unreadNode('pve1'),
  addresses: ['10.0.0.1', '10.1.0.1'],
  cpuModel: 'Intel(R) N100',
  root: space(504, 500),
  zfsPools: [{ name: 'rpool', space: space(930, 530), devices: ['/dev/sda3'] }],
  devices: [device('/dev/sda3', 931), device('/dev/sda4', 300, true), device('/dev/sdb1', 2000, true)],
  ...fields,
  storages: { vms: space(800, 500), ...fields.storages },
});
const fateOfDumps = (map: StorageMap, target: LossTarget = { storage: 'vms' }) =>
  new LostHardware(target, map).fateOfStorage('dumps', 'pve1');

describe('a backup directory, when the pool of the guests is lost', () => {
  const mapOf = (path: string, size: ReturnType<typeof space> | null, site: SiteOptions = {}) =>
    buildStorageMap([vms, { name: 'dumps', type: 'dir', path }], {
      nodes: [node({ storages: size === null ? {} : { dumps: size } })],
      ...site,
    });

  for (const [name, path, size, fate] of [
    ['is the default one', '/var/lib/vz', space(520, 500), 'lost'],
    ['has the same free space', '/backups', space(600, 499.95), 'lost'],
    ['is a dataset with a quota', '/rpool/dumps', space(100, 40), 'lost'],
    ['lacks its mount', '/mnt/usb', space(504, 500), 'lost'],
    ['is another partition of the same disk', '/mnt/dumps', space(295, 100), 'lost'],
    ['is on a disk of its own', '/mnt/dumps', space(1968, 100), 'survives'],
    ['is on a disk that is named like the pool', '/mnt/rpool', space(1968, 100), 'survives'],
    ['has more free space than the pool', '/mnt/raid', space(7000, 4000), 'survives'],
    ['fits into the pool and matches no disk', '/backups', space(100, 40), 'unknown'],
    ['has never reported a size', '/mnt/usb', null, 'unknown'],
  ] as const)
    it(`has the fate "${fate}" if it ${name}`, () => assert.equal(fateOfDumps(mapOf(path, size)), fate));

  for (const [name, sameDisk] of [
    ['/dev/disk/by-id/nvme-Model_S4EW-part3', 'lost'],
    ['/dev/disk/by-id/nvme-Model_S4EW_1-part3', 'lost'],
    ['/dev/disk/by-id/nvme-eui.0025385b-part3', 'lost'],
    ['/dev/disk/by-id/usb-Enclosure_S4EW-0:0-part3', 'lost'],
    ['/dev/disk/by-partuuid/0b1c', 'unknown'],
    ['/dev/mapper/encrypted', 'unknown'],
  ] as const)
    it(`has the fate "${sameDisk}" beside ${name}, and survives on a disk of its own`, () => {
      const names = { link: '/dev/disk/by-id/nvme-Model_S4EW', wwn: 'eui.0025385b', serial: 'S4EW' };
      const devices = [
        { ...device('/dev/sda', 1232), ...names },
        device('/dev/sdb', 2000),
        ...node({}).devices,
      ];
      const zfsPools = [{ name: 'rpool', space: space(930, 530), devices: [name] }];
      const fates = [space(295, 100), space(1968, 100)].map((dumps) =>
        fateOfDumps(mapOf('/mnt/dumps', null, { nodes: [node({ devices, zfsPools, storages: { dumps } })] })),
      );
      assert.deepEqual(fates, [sameDisk, 'survives']);
    });

  it('stays in its pool after it has stopped reporting a size', () => {
    const lastPlaces = mapOf('/backups', space(600, 500)).measuredPlaces;
    assert.equal(fateOfDumps(mapOf('/backups', null, { lastPlaces })), 'lost');
  });

  for (const [on, fates] of [
    ['storage:vms', ['lost', 'lost']],
    ['own-disk', ['survives', 'lost']],
    ['other-machine', ['survives', 'survives']],
    ['storage:typo', ['unknown', 'unknown']],
  ] as const)
    it(`follows the declaration ${on}, also when the node is lost`, () => {
      const map = mapOf('/backups', space(100, 40), { declarations: [{ storage: 'dumps', on }] });
      assert.deepEqual([fateOfDumps(map), fateOfDumps(map, { node: 'pve1' })], fates);
      assert.equal(map.invalidDeclarations.length, on === 'storage:typo' ? 1 : 0);
    });

  it('is found in the pool also if the token may not list its backups', () => {
    const guest = guestCoverageSchema.parse({
      cluster: 'prod',
      vmid: 100,
      node: 'pve1',
      state: 'ok',
      jobs: [{ id: 'nightly', storage: 'dumps', state: 'ok' }],
      storages: [{ storage: 'dumps', content: 'notVisible' }],
    });
    const shared = new SharedHardware(mapOf('/var/lib/vz', space(520, 500)));
    const { disks } = toGuestProfile('qemu', { scsi0: 'vms:a' });
    assert.equal(shared.findStorage('pve1', disks, recentBackupPlaces({ ...guest, copies: [] })), 'vms');
  });

  it('is only suspected of sharing the pool if it matches no disk', () => {
    const shared = new SharedHardware(mapOf('/backups', space(100, 40)));
    const { disks } = toGuestProfile('qemu', { scsi0: 'vms:a' });
    const copies = [buildCopy('dumps', { node: 'pve1' })];
    assert.deepEqual(
      [shared.findStorage('pve1', disks, copies), shared.findStorage('pve1', disks, copies, 'unknown')],
      [null, 'vms'],
    );
  });

  it('puts its guest at risk unless a recent copy is elsewhere', () => {
    const shared = new SharedHardware(mapOf('/var/lib/vz', space(520, 500)));
    const { disks } = toGuestProfile('qemu', { scsi0: 'vms:vm-100-disk-0,size=8G' });
    const withCopy = (days: number) =>
      shared.findStorage(
        'pve1',
        disks,
        recentBackupPlaces({
          jobs: [],
          storages: [],
          copies: [
            buildCopy('dumps', { node: 'pve1' }),
            buildCopy(null, { usableMs: builtAtMs - days * 86_400_000 }),
          ],
        }),
      );
    assert.deepEqual([withCopy(6), withCopy(90)], [null, 'vms']);
  });
});

describe('a backup server, when the node is lost', () => {
  const machine = {
    cpuModel: 'QEMU Virtual CPU version 2.5+',
    cpuCount: 2,
    memoryBytes: 3.8 * gib,
    bootedAtMs: 20_000,
  };
  const physical = { ...machine, cpuModel: 'AMD Ryzen 5 5600G' };
  const datastores = [{ name: 'main', path: '/mnt/main', medium: 'fixed', s3Host: null }] as const;
  interface Case {
    readonly address?: string;
    readonly name?: string;
    readonly config?: object;
    readonly seen?: object;
    readonly server?: Partial<ServerEvidence>;
    readonly on?: string;
  }

  function mapOf({ address = '10.0.0.9', name = 'app', config, seen, server, on }: Case): StorageMap {
    const profile = toGuestProfile('qemu', { scsi0: 'vms:vm-110-disk-0,size=500G', ...config });
    const setup = guestSetupSchema.parse({ cpuCount: 2, memoryBytes: 4 * gib, haRules: [] });
    const dumps = { name: 'dumps', type: 'pbs', hardware: 'remote', isShared: true, datastore: 'main' };
    return buildStorageMap([vms, { ...dumps, address, server: server && 'pbs' }], {
      nodes: [node({ storages: { dumps: space(400, 100) } })],
      guests: [buildCoverage(110, { name, profile, setup })],
      seen: { 110: { bootedAtMs: 0, stoppedSinceMs: null, addresses: [], ...seen } },
      datastores: { 'pbs/main': space(400, 100) },
      servers: server
        ? [{ name: 'pbs', address, hostName: 'vault', addresses: [], machine, datastores, ...server }]
        : [],
      declarations: on === undefined ? [] : [{ storage: 'dumps', on }],
    });
  }

  const cases: Record<string, readonly [Case, fate: string]> = {
    'nothing points to the cluster': [{}, 'survives'],
    'the node reaches it over loopback': [{ address: '127.0.1.1' }, 'unknown'],
    'it has the loopback address of a simulated machine': [{ address: '127.200.0.61' }, 'survives'],
    'a guest reports its address': [{ seen: { addresses: ['10.0.0.9'] } }, 'lost'],
    'a guest has its name and start time': [{ name: 'vault', server: {} }, 'lost'],
    'its guest has no disk that is large enough': [
      { name: 'vault', server: {}, config: { scsi0: 'vms:a,size=32G' } },
      'unknown',
    ],
    'a guest has its name and size': [{ name: 'vault', server: {}, seen: { bootedAtMs: 1e9 } }, 'lost'],
    'a small guest only has its size': [
      { server: {}, seen: { bootedAtMs: 1e9 }, config: { scsi0: 'vms:a,size=32G' } },
      'survives',
    ],
    'a guest without a known address has physical disks': [
      { config: { scsi1: '/dev/sdc,size=2000G' } },
      'unknown',
    ],
    'its name cannot be compared with a guest that has a controller': [
      { address: 'vault.lan', config: { hostpci0: '01:00' }, seen: { addresses: ['10.0.0.7'] } },
      'unknown',
    ],
    'a guest only has a graphics card': [{ config: { hostpci0: '01:00,x-vga=1' } }, 'survives'],
    'a guest only has its size and start time': [{ server: {} }, 'unknown'],
    'a guest only has its name': [{ name: 'pbs', address: 'pbs.hosted.example.net' }, 'unknown'],
    'the guest named like it has another address': [
      { name: 'pbs', seen: { addresses: ['10.0.0.7'] } },
      'survives',
    ],
    'it has another CPU than the guest of its name': [
      { name: 'vault', server: { machine: physical } },
      'survives',
    ],
    'it has replaced a stopped guest': [{ seen: { addresses: ['10.0.0.9'], stoppedSinceMs: 0 } }, 'survives'],
    'its guest has just stopped': [{ seen: { addresses: ['10.0.0.9'], stoppedSinceMs: builtAtMs } }, 'lost'],
    'its datastore is a bucket': [
      { name: 'vault', server: { datastores: [{ ...datastores[0], medium: 's3' }] } },
      'survives',
    ],
    'it is declared to be a guest': [{ on: 'guest:110' }, 'lost'],
    'it is declared to be separate': [{ name: 'pbs', on: 'other-machine' }, 'survives'],
  };
  for (const [name, [site, fate]] of Object.entries(cases))
    it(`has the fate "${fate}" if ${name}`, () =>
      assert.equal(fateOfDumps(mapOf(site), { node: 'pve1' }), fate));

  it('loses a passed-through disk, which the loss of the pool spares', () => {
    const map = mapOf({
      on: 'guest:110',
      config: { scsi0: 'vms:vm-110-disk-0,size=32G', hostpci0: '01:00.0' },
    });
    assert.deepEqual([fateOfDumps(map, { node: 'pve1' }), fateOfDumps(map)], ['lost', 'survives']);
  });
});

describe('a directory of the node that a guest uses', () => {
  const map = buildStorageMap([vms], { nodes: [node({ directories: { photos: '/rpool/photos' } })] });
  for (const [kind, config] of [
    ['lxc', { mp0: '/rpool/photos,mp=/photos', mp1: '/dev/dri,mp=/dev/dri' }],
    [
      'lxc',
      { lxc: ['/rpool/photos', '/dev/ttyUSB0'].map((path) => ['lxc.mount.entry', `${path} x none bind`]) },
    ],
    ['qemu', { virtiofs0: 'photos,cache=auto' }],
  ] as const)
    it(`is lost with its pool if it is attached through ${Object.keys(config)[0]}`, () => {
      const loss = new LostHardware({ storage: 'vms' }, map);
      const { disks } = toGuestProfile(kind, config);
      assert.deepEqual(
        disks.map((disk) => [disk.isBackedUp, loss.fateOfDisk(disk, 'pve1')]),
        [[false, 'lost']],
      );
    });
});

describe('a share for backups', () => {
  const dumps = { name: 'dumps', type: 'nfs', hardware: 'remote', isShared: true, address: 'nas.lan' };

  it('may be in a pool that has the same free space', () => {
    const fateWith = (free: number) =>
      fateOfDumps(
        buildStorageMap([vms, dumps], { nodes: [node({ storages: { dumps: space(700, free) } })] }),
      );
    assert.deepEqual([fateWith(500), fateWith(480)], ['unknown', 'survives']);
  });

  for (const type of ['iscsi', 'nvmeof'])
    it(`may be lost with a shared volume group if its server is an ${type} target`, () => {
      const map = buildStorageMap([
        { name: 'vms', type: 'lvm', isShared: true },
        dumps,
        { ...dumps, name: 'luns', type },
      ]);
      assert.equal(fateOfDumps(map), 'unknown');
    });
});
