import assert from 'node:assert/strict';
import { storageSiteSchema } from '../../../src/contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../../src/contract/model/storage/backupCoverage.ts';
import type { LossTarget } from '../../../src/contract/model/storage/dataLoss.ts';
import { dataLossMessages as messages } from '../../../src/domain/backups/dataLossMessages.ts';
import type { LossCluster } from '../../../src/domain/backups/lostHardware.ts';
import { lossVerdict, predictDataLoss } from '../../../src/domain/backups/predictDataLoss.ts';
import { buildCopy, buildCoverage } from '../../support/backupFixtures.ts';
import { builtAtMs } from '../../support/fleetBuilders.ts';

const hourMs = 3_600_000;
const storages = [
  { name: 'local', type: 'dir', hardware: 'node' },
  { name: 'zfs', type: 'zfspool', hardware: 'node' },
  { name: 'ceph', type: 'rbd', hardware: 'cluster', isShared: true },
  { name: 'cephfs', type: 'cephfs', hardware: 'cluster', isShared: true },
  { name: 'nas', type: 'nfs', hardware: 'remote', isShared: true, address: '10.0.0.8' },
  { name: 'nas-dumps', type: 'nfs', hardware: 'remote', isShared: true, address: '10.0.0.8' },
  { name: 'pbs', type: 'pbs', hardware: 'remote', isShared: true, address: '10.0.0.9', server: 'main' },
].map((site) => storageSiteSchema.parse(site));
const onMain = buildCopy('pbs', { server: 'main' });
const offsite = buildCopy(null, { usableMs: builtAtMs - 33 * hourMs });

function predict(
  target: LossTarget,
  guests: GuestCoverage[],
  cluster: Partial<LossCluster> = {},
  keys: string[] = [],
) {
  return predictDataLoss(target, {
    clusters: [{ key: 'prod', guests, storages, hosts: [], hasAllGuests: true, ...cluster }],
    servers: [
      { name: 'main', address: 'pbs.example.net' },
      { name: 'offsite', address: '198.51.100.7' },
    ],
    otherKeys: new Set(keys),
    nowMs: builtAtMs,
  });
}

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

  it('counts the lost time until the cluster was last seen', () => {
    const { guests } = predict(wholeCluster, [buildCoverage(100)], { lastKnownAtMs: builtAtMs - 2 * hourMs });
    assert.equal(guests[0]?.lostMs, 7 * hourMs);
  });

  it('accepts a key that another cluster has', () => {
    const guest = buildCoverage(100, { copies: [buildCopy('pbs', { key: 'aa' })] });
    assert.equal(predict(wholeCluster, [guest], {}, ['aa']).guests[0]?.outcome, 'restorable');
  });

  for (const target of [wholeCluster, storage('ceph')])
    it(`falls back on the off-site copy if the backup server is a guest on ${JSON.stringify(target)}`, () => {
      const guests = [buildCoverage(100, { copies: [onMain, offsite] }), buildCoverage(101, { copies: [] })];
      const result = predict(target, guests, { hosts: [{ address: '10.0.0.9', vmid: 101, node: 'pve1' }] });
      assert.partialDeepStrictEqual(result.guests, [
        { vmid: 101, outcome: 'lost' },
        { vmid: 100, outcome: 'restorable', lostMs: 33 * hourMs, source: { server: 'offsite' } },
      ]);
      assert.ok(
        result.warnings.includes(
          messages.serverIsGuest({ address: '10.0.0.9', guest: 'VM 101 (guest-101)' }),
        ),
      );
    });

  it('names the lost disks that backups exclude', () => {
    const excludedDisks = [
      { key: 'scsi1', volume: 'ceph:vm-100-disk-1' },
      { key: 'scsi2', volume: 'nas:100/vm-100-disk-2.raw' },
    ];
    const [guest] = predict(storage('ceph'), [buildCoverage(100, { excludedDisks })]).guests;
    assert.deepEqual(guest?.notes, [messages.excludedDisks({ disks: 'scsi1' })]);
  });

  it('is not good while guests or storages are unknown', () => {
    const toneOf = (cluster: Partial<LossCluster>) =>
      lossVerdict(predict(storage('nas'), [buildCoverage(100)], cluster)).tone;
    assert.deepEqual(
      [toneOf({}), toneOf({ hasAllGuests: false }), toneOf({ storages: undefined })],
      ['ok', 'unknown', 'unknown'],
    );
  });
});
