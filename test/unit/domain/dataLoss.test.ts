import assert from 'node:assert/strict';
import { toGuestProfile } from '../../../src/aggregator/collect/backups/guestProfiles.ts';
import { noReplication } from '../../../src/contract/model/replicationOf.ts';
import type { GuestCoverage } from '../../../src/contract/model/storage/backupCoverage.ts';
import type { LossTarget } from '../../../src/contract/model/storage/dataLoss.ts';
import { dataLossMessages as messages } from '../../../src/domain/backups/dataLossMessages.ts';
import { lossVerdict } from '../../../src/domain/backups/lossStates.ts';
import type { LossCluster } from '../../../src/domain/backups/predictDataLoss.ts';
import { predictDataLoss } from '../../../src/domain/backups/predictDataLoss.ts';
import { buildCopy, buildCoverage, buildStorageMap, type SiteOptions } from '../../support/backupFixtures.ts';
import { buildReplicationJob, builtAtMs } from '../../support/fleetBuilders.ts';

const hourMs = 3_600_000;
const storages = [
  { name: 'local', type: 'dir', hardware: 'node' },
  { name: 'zfs', type: 'zfspool', hardware: 'node' },
  { name: 'ceph', type: 'rbd', hardware: 'cluster', isShared: true },
  { name: 'cephfs', type: 'cephfs', hardware: 'cluster', isShared: true },
  { name: 'nas', type: 'nfs', hardware: 'remote', isShared: true, address: '10.0.0.8' },
  { name: 'nas-dumps', type: 'nfs', hardware: 'remote', isShared: true, address: '10.0.0.8' },
  {
    name: 'pbs',
    type: 'pbs',
    hardware: 'remote',
    isShared: true,
    address: '10.0.0.9',
    server: 'main',
    holdsDisks: false,
  },
];
const onMain = buildCopy('pbs', { server: 'main' });
const offsite = buildCopy(null, { usableMs: builtAtMs - 33 * hourMs });

function predict(
  target: LossTarget,
  guests: GuestCoverage[],
  { seen = {}, ...cluster }: Partial<LossCluster> & Pick<SiteOptions, 'seen'> = {},
  keys: string[] = [],
) {
  const servers = ['main', 'offsite'].map((name) => ({
    name,
    address: `${name}.example.net`,
    hostName: null,
    addresses: [],
    machine: null,
    datastores: [],
  }));
  const map = buildStorageMap(storages, { guests, servers, seen });
  return predictDataLoss(target, {
    clusters: [
      {
        key: 'prod',
        guests,
        map,
        replication: noReplication,
        failedStorages: [],
        hasAllGuests: true,
        ...cluster,
      },
    ],
    servers: [],
    otherKeys: new Set(keys),
    nowMs: builtAtMs,
  });
}

const vm = (config: Record<string, string>) => toGuestProfile('qemu', config);
const wholeCluster = { cluster: 'prod' };
const storage = (name: string, node?: string) => ({ cluster: 'prod', storage: name, node });
const unlisted = {
  storage: 'nas',
  content: 'notVisible',
  count: null,
  reason: null,
  lastSuccessMs: null,
  verification: null,
} as const;

const cases: Record<string, readonly [LossTarget, Partial<GuestCoverage>, outcome: string | undefined]> = {
  'a cluster, with a backup server': [wholeCluster, {}, 'restorable'],
  'a cluster, with backups on its nodes': [
    wholeCluster,
    { copies: [buildCopy('local', { node: 'pve2' })] },
    'lost',
  ],
  'a cluster, with a damaged backup': [
    wholeCluster,
    { copies: [buildCopy('pbs', { verdict: 'damaged', usableMs: null })] },
    'lost',
  ],
  'a cluster, with a damaged backup and a doubtful one': [
    wholeCluster,
    { copies: [buildCopy('pbs', { verdict: 'damaged', usableMs: null, backup: 'older' })] },
    'unknown',
  ],
  'a cluster, with a storage that was not listed': [
    wholeCluster,
    { copies: [], storages: [unlisted] },
    'unknown',
  ],
  'a cluster that alone has the key': [
    wholeCluster,
    { copies: [buildCopy('pbs', { key: 'aa' })] },
    'needsKey',
  ],
  'Ceph, while the cluster keeps the key': [
    storage('ceph'),
    { copies: [buildCopy('pbs', { key: 'aa' })] },
    'restorable',
  ],
  'Ceph, with backups on CephFS': [storage('ceph'), { copies: [buildCopy('cephfs')] }, 'lost'],
  'a NAS, with backups on another share': [
    storage('nas'),
    { diskStorages: ['nas'], copies: [buildCopy('nas-dumps')] },
    'lost',
  ],
  'a storage that the guest does not use': [storage('nas'), {}, undefined],
  'a storage, while the disks are unknown': [storage('nas'), { diskStorages: null }, 'unknown'],
  'a local storage on another node': [storage('zfs', 'pve2'), { diskStorages: ['zfs'] }, undefined],
  'a local storage on its node': [storage('zfs', 'pve1'), { diskStorages: ['zfs'] }, 'restorable'],
  'the only backup server': [{ server: 'main' }, { copies: [onMain], diskStorages: null }, 'unprotected'],
  'a backup server, with an off-site copy': [{ server: 'main' }, { copies: [onMain, offsite] }, 'protected'],
  'the storage of a backup server, with a copy on the same server': [
    storage('pbs'),
    { copies: [onMain, buildCopy(null, { server: 'main' })] },
    'unprotected',
  ],
};

describe('the prediction of lost data', () => {
  for (const [name, [target, guest, outcome]] of Object.entries(cases))
    it(`is ${outcome ?? 'no effect'} for the loss of ${name}`, () => {
      assert.equal(predict(target, [buildCoverage(100, guest)]).guests[0]?.outcome, outcome);
    });

  it('counts the lost time until the cluster was found down, not until it was last seen', () => {
    const { guests } = predict(wholeCluster, [buildCoverage(100)], {
      lastKnownAtMs: builtAtMs - 72 * hourMs,
      failedSinceMs: builtAtMs - 2 * hourMs,
    });
    assert.equal(guests[0]?.lostMs, 7 * hourMs);
  });

  it('names a newer backup that needs a key, with its storage', () => {
    const copies = [
      buildCopy('pbs', { key: 'aa' }),
      buildCopy('nas', { usableMs: builtAtMs - 4_800 * hourMs }),
    ];
    assert.partialDeepStrictEqual(predict(wholeCluster, [buildCoverage(100, { copies })]), {
      guests: [{ source: { storage: 'nas' }, newerSource: { storage: 'pbs' } }],
      storages: [{ name: 'nas' }, { name: 'pbs' }],
    });
  });

  it('accepts a key that another cluster has', () => {
    const guest = buildCoverage(100, { copies: [buildCopy('pbs', { key: 'aa' })] });
    assert.equal(predict(wholeCluster, [guest], {}, ['aa']).guests[0]?.outcome, 'restorable');
  });

  for (const target of [wholeCluster, storage('ceph')])
    it(`falls back on the off-site copy if the backup server is a guest on ${JSON.stringify(target)}`, () => {
      const guests = [
        buildCoverage(100, { copies: [onMain, offsite] }),
        buildCoverage(101, { copies: [], profile: vm({ scsi0: 'ceph:a' }) }),
      ];
      const result = predict(target, guests, {
        seen: { 101: { addresses: ['10.0.0.9'], bootedAtMs: null, stoppedSinceMs: null } },
      });
      assert.partialDeepStrictEqual(result.guests, [
        { vmid: 101, outcome: 'lost' },
        { vmid: 100, outcome: 'restorable', lostMs: 33 * hourMs, source: { server: 'offsite' } },
      ]);
      assert.ok(result.warnings.includes(messages.hostIs({ host: 'main', names: 'VM 101 (guest-101)' })));
    });

  for (const [disk, outcome] of [
    ['zfs:a', 'unknown'],
    ['zfs:a,replicate=0', 'lost'],
  ] as const)
    it(`is ${outcome} if the backups are on the disk ${disk} of a replicated guest`, () => {
      const guests = [
        buildCoverage(100, { copies: [onMain], diskStorages: ['zfs'] }),
        buildCoverage(101, { copies: [], profile: vm({ scsi0: disk }) }),
      ];
      const result = predict(storage('zfs', 'pve1'), guests, {
        seen: { 101: { addresses: ['10.0.0.9'], bootedAtMs: null, stoppedSinceMs: null } },
        replication: {
          ...noReplication,
          jobs: [buildReplicationJob(101, { lastSyncMs: builtAtMs, targetVolumes: { zfs: null } })],
        },
      });
      assert.equal(result.guests.find(({ vmid }) => vmid === 100)?.outcome, outcome);
    });

  it('names the lost disks that backups exclude', () => {
    const excludedDisks = [
      { key: 'scsi1', volume: 'ceph:vm-100-disk-1' },
      { key: 'scsi2', volume: 'nas:100/vm-100-disk-2.raw' },
    ];
    const [guest] = predict(storage('ceph'), [buildCoverage(100, { excludedDisks })]).guests;
    assert.deepEqual(
      [guest?.outcome, guest?.lostDisks],
      ['partlyRestorable', [{ key: 'scsi1', sizeBytes: null }]],
    );
  });

  const saved = { scsi0: 'ceph:a,size=32G', scsi1: 'ceph:b,size=100G' };
  for (const [change, config, lostKeys] of [
    ['was added', { ...saved, scsi2: 'ceph:c,size=8G' }, ['scsi2']],
    ['was replaced', { ...saved, scsi1: 'ceph:c,size=500G' }, ['scsi1']],
    ['is detached', { ...saved, unused0: 'ceph:c' }, ['unused0']],
    ['was resized', { ...saved, scsi1: 'ceph:b,size=500G' }, []],
    ['was moved', { ...saved, scsi1: 'zfs:c,size=100G' }, []],
    ['changed its bus', { scsi0: saved.scsi0, virtio1: saved.scsi1 }, []],
    ['was excluded', { ...saved, scsi1: `${saved.scsi1},backup=0` }, []],
  ] as const)
    it(`judges a disk that ${change} after the backup by the content of that backup`, () => {
      const copies = [buildCopy('pbs', { disks: vm(saved).disks })];
      const result = predict(wholeCluster, [buildCoverage(100, { profile: vm(config), copies })]);
      assert.deepEqual(
        result.guests[0]?.lostDisks.map(({ key }) => key),
        lostKeys,
      );
      assert.equal(lossVerdict(result).tone, lostKeys.length === 0 ? 'ok' : 'fail');
    });

  it('is unknown for several disks until the content of the backup is known', () => {
    assert.equal(
      predict(wholeCluster, [buildCoverage(100, { profile: vm(saved) })]).guests[0]?.outcome,
      'unknown',
    );
  });

  it('fails for an excluded disk although the rest of the guest is unknown', () => {
    const profile = vm({ ...saved, scsi2: 'ceph:c,backup=0' });
    const result = predict(wholeCluster, [buildCoverage(100, { profile })]);
    const { tone, sentences } = lossVerdict(result);
    assert.deepEqual([result.guests[0]?.outcome, tone], ['unknown', 'fail']);
    assert.match(sentences.join(), /scsi2/);
  });

  it('names a backup that outlives its server, but not the address of that server', () => {
    const server = buildCoverage(101, { copies: [], profile: vm({ scsi0: 'nas:a' }) });
    const guest = buildCoverage(100, { copies: [buildCopy('pbs', { staleReason: 'timeout' })] });
    const seen = { 101: { addresses: ['10.0.0.9'], bootedAtMs: null, stoppedSinceMs: null } };
    const result = predict(wholeCluster, [guest, server], {
      seen,
      failedStorages: [{ name: 'pbs', node: null }],
    });
    assert.partialDeepStrictEqual(result, {
      guests: [{ vmid: 100, outcome: 'restorable', notes: [messages.serverLost({ place: 'pbs' })] }],
      storages: [{ name: 'pbs', address: null }],
    });
  });

  it('does not rely on a storage that has failed too', () => {
    const guest = buildCoverage(100, { copies: [buildCopy('nas', { staleReason: 'timeout' })] });
    const failedStorages = [{ name: 'nas', node: null }];
    assert.equal(predict(wholeCluster, [guest], { failedStorages }).guests[0]?.outcome, 'unknown');
  });

  for (const [state, isCurrent, volumes, outcome] of [
    ['is current', true, null, 'restorable'],
    ['fails, but still has the volume', false, new Set(['zfs:a']), 'restorable'],
    ['fails, and cannot be listed', false, null, 'unknown'],
    ['lacks the volume', true, new Set<string>(), 'lost'],
  ] as const)
    it(`is ${outcome} for a lost node if the only replica ${state}`, () => {
      const guest = buildCoverage(100, { profile: vm({ scsi0: 'zfs:a' }), copies: [] });
      const job = buildReplicationJob(100, {
        lastSyncMs: builtAtMs - hourMs,
        failCount: isCurrent ? 0 : 1,
        targetVolumes: { zfs: volumes && [...volumes] },
      });
      const replication = { ...noReplication, jobs: [job] };
      const [result] = predict({ cluster: 'prod', node: 'pve1' }, [guest], { replication }).guests;
      assert.deepEqual(
        [result?.outcome, result?.lostMs],
        [outcome, outcome === 'restorable' ? hourMs : null],
      );
      assert.equal(predict(storage('zfs'), [guest], { replication }).guests[0]?.outcome, 'lost');
    });

  it('is not good while guests or storages are unknown', () => {
    const toneOf = (cluster: Partial<LossCluster>) =>
      lossVerdict(predict(storage('nas'), [buildCoverage(100)], cluster)).tone;
    assert.deepEqual(
      [toneOf({}), toneOf({ hasAllGuests: false }), toneOf({ map: null })],
      ['ok', 'unknown', 'unknown'],
    );
  });
});
