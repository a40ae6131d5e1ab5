import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import { toGuestProfile } from '../../../src/aggregator/collect/backups/guestProfiles.ts';
import { guestBackupsSchema } from '../../../src/contract/model/guests/guestFacts.ts';
import { noReplication } from '../../../src/contract/model/replicationOf.ts';
import { replicationJobSchema } from '../../../src/contract/model/storage/replicationJob.ts';
import { chooseRecovery } from '../../../src/domain/effective/chooseRecovery.ts';
import { guestPageMessages as messages } from '../../../src/ui/guest/guestPageMessages.ts';
import { outageAdvice } from '../../../src/ui/guest/outageAdvice.ts';
import { buildCoverage } from '../../support/backupFixtures.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildStorage,
  builtAtMs,
} from '../../support/fleetBuilders.ts';
import { openModel } from '../ui/support.ts';

const disk = (key: string, storage: string | null, isReplicated = true) => ({
  key,
  storage,
  volume: `${storage}:${key}`,
  isBackedUp: true,
  isReplicated,
});
const local = disk('rootfs', 'tank');
const shared = disk('mp1', 'ceph', false);
const backupMs = builtAtMs - 3_600_000;
const listed = (verdict: string, timeMs = backupMs) => ({
  storage: 'pbs',
  takenAtSeconds: timeMs / 1000,
  verdict,
});
const backup = { storage: 'pbs', timeMs: backupMs, isChecked: true };

const noDependencies = { uncheckedKeys: [], needsEfiDisk: false };
const onlyLocal = { localDisks: ['rootfs'], sharedDisks: [], mayRunWithoutLocal: false };

/** Chooses for a guest on the dead node pve1, given its disks or its configuration. */
function choose(
  source: object[] | Record<string, string>,
  backups: object = {},
  job?: object,
  cluster: Parameters<typeof buildCluster>[1] = {},
) {
  const kind = 'rootfs' in source ? 'lxc' : 'qemu';
  const profile = Array.isArray(source) ? { disks: source } : toGuestProfile(kind, source);
  const guest = buildGuest(103, { kind, haManaged: 'notManaged' });
  const healthy = { vmid: 103, jobId: '103-0', target: 'pve2', isEnabled: true, lastSyncMs: builtAtMs };
  const jobs = job === undefined ? [] : [replicationJobSchema.parse({ ...healthy, ...job })];
  const { model } = openModel({
    demo: {
      ...buildFleet(),
      clusters: [buildCluster('prod', { ...cluster, replication: { ...noReplication, jobs } })],
      nodes: [buildOfflineNode('pve1', builtAtMs), buildNode('pve2'), buildNode('pve3')],
      storages: [
        buildStorage('tank'),
        buildStorage('ceph', { node: null }),
        buildStorage('nfs', { node: null, unresponsiveNodes: ['pve2', 'pve3'] }),
      ],
      guests: [guest],
    },
  });
  const coverage = { ...buildCoverage(103), profile };
  return chooseRecovery(
    model,
    model.clusters()[0] ?? assert.fail(),
    guest,
    guestBackupsSchema.parse({
      serverTimeMs: builtAtMs,
      backups: [],
      hasAllBackups: true,
      coverage,
      ...backups,
    }),
  );
}

describe("the recovery of a dead node's guest", () => {
  const usable = { backups: [listed('usable')] };

  it('offers a replica that lacks a new data disk, but not one that lacks the root disk', () => {
    const added = disk('mp0', 'tank');
    assert.partialDeepStrictEqual(choose([added, local], usable, { missingVolumes: [added.volume] }), {
      kind: 'replica',
      excludedDisks: ['mp0'],
      olderBackup: backup,
    });
    assert.equal(choose([added, local], usable, { missingVolumes: [local.volume] }).kind, 'backup');
  });

  it('prefers shared disks to a backup and to a replication job', () => {
    assert.deepEqual(choose([shared], usable, {}), { kind: 'sharedDisks', ...noDependencies });
  });

  for (const [situation, other] of [
    ['a shared storage that no online node can reach', disk('mp0', 'nfs')],
    ['a storage that is not listed', disk('mp0', 'hidden')],
  ] as const)
    it(`does not promise that another node has ${situation}`, () => {
      assert.deepEqual(choose([shared, other], usable), { kind: 'unknownDisks' });
    });

  it('names the newest usable backup if one disk is local', () => {
    const backups = [listed('damaged', builtAtMs), listed('usable'), listed('usable', backupMs - 1000)];
    assert.deepEqual(choose([local, shared], { backups }), {
      kind: 'backup',
      backup,
      lackingDisks: [],
      ...onlyLocal,
      sharedDisks: ['mp1'],
    });
  });

  it('advises no restore if no usable backup is listed', () => {
    for (const hasAllBackups of [true, false])
      assert.deepEqual(choose([local], { backups: [listed('damaged')], hasAllBackups }), {
        kind: 'noCopy',
        hasAllBackups,
        ...onlyLocal,
      });
  });

  it('does not take hidden or unread backups as missing', () => {
    for (const backups of [{ isHidden: true }, { backups: null }])
      assert.deepEqual(choose([local], backups), {
        kind: 'backup',
        backup: null,
        lackingDisks: [],
        ...onlyLocal,
      });
  });

  it('names a local disk that the replica lacks, and the older backup', () => {
    const recovery = choose([local, shared, disk('mp0', 'tank', false)], usable, {});
    assert.ok(recovery.kind === 'replica');
    assert.deepEqual([recovery.excludedDisks, recovery.olderBackup], [['mp0'], backup]);
    const advice = outageAdvice(recovery, 'pve1');
    assert.ok(advice.includes(messages.replicaLacksDisks({ count: 1, disks: 'mp0' })));
    assert.ok(advice.includes(messages.restorePrecautions({ node: 'pve1' })));
  });

  it('omits an older backup if the replica has every local disk', () => {
    const recovery = choose([local, shared], usable, {});
    assert.ok(recovery.kind === 'replica');
    assert.deepEqual([recovery.excludedDisks, recovery.olderBackup], [[], null]);
  });

  it('warns that an enabled job will overwrite the newer data', () => {
    const warning = messages.keepNewerData({ node: 'pve1', job: '103-0' });
    for (const isEnabled of [true, false])
      assert.equal(outageAdvice(choose([local], {}, { isEnabled }), 'pve1').includes(warning), isEnabled);
  });

  const onCeph = 'ceph:vm-103-disk-0';
  const onTank = 'tank:vm-103-disk-1';
  const efi = { bios: 'ovmf', efidisk0: 'tank:vm-103-disk-2' };
  const synced = {};
  for (const [situation, config, job, kind, uncheckedKeys, needsEfiDisk] of [
    [
      'a local volume marked as shared',
      { scsi0: `${onTank},shared=1` },
      undefined,
      'sharedDisks',
      ['scsi0'],
      false,
    ],
    ['a replicated volume marked as shared', { scsi0: `${onTank},shared=1` }, synced, 'replica', [], false],
    ['a bind mount', { rootfs: onCeph, mp0: '/srv,mp=/srv' }, undefined, 'sharedDisks', ['mp0'], false],
    [
      'a bind mount marked as shared',
      { rootfs: onCeph, mp0: '/srv,mp=/srv,shared=1' },
      undefined,
      'sharedDisks',
      [],
      false,
    ],
    [
      'a bind mount and a replica',
      { rootfs: onTank, mp0: '/srv,mp=/srv,replicate=0' },
      synced,
      'replica',
      ['mp0'],
      false,
    ],
    [
      'a PCI device',
      { scsi0: onCeph, hostpci0: '0000:01:00.0' },
      undefined,
      'sharedDisks',
      ['hostpci0'],
      false,
    ],
    ['a local EFI disk', { scsi0: onCeph, ...efi }, undefined, 'sharedDisks', [], true],
    ['a replicated EFI disk', { scsi0: onTank, ...efi }, synced, 'replica', [], false],
    [
      'an excluded EFI disk',
      { scsi0: onTank, ...efi, efidisk0: `${efi.efidisk0},replicate=0` },
      synced,
      'replica',
      [],
      true,
    ],
  ] as const)
    it(`says what another node needs for a guest with ${situation}`, () => {
      const recovery = choose(config, usable, job);
      assert.ok(recovery.kind === kind);
      assert.deepEqual([recovery.uncheckedKeys, recovery.needsEfiDisk], [uncheckedKeys, needsEfiDisk]);
      const advice = outageAdvice(recovery, 'pve1');
      for (const key of uncheckedKeys) assert.ok(advice.includes(key));
      assert.equal(advice.includes(messages.replaceEfiDisk({ node: 'pve1' })), needsEfiDisk);
    });

  it("ignores the shared mark of a container's volume", () => {
    assert.equal(choose({ rootfs: `${onTank},shared=1` }, usable).kind, 'backup');
  });

  it('names a physical disk that the replica lacks', () => {
    const recovery = choose({ scsi0: onTank, scsi1: '/dev/sdb,replicate=0,backup=0' }, usable, synced);
    assert.deepEqual(recovery.kind === 'replica' && recovery.excludedDisks, ['scsi1']);
  });

  it('names the mount points that a restore does not bring back', () => {
    const config = { rootfs: onTank, mp0: 'tank:subvol-103-disk-2,mp=/data', mp1: '/srv,mp=/srv' };
    const warning = messages.backupLacksLocalData({ node: 'pve1', disks: 'mp0, mp1' });
    assert.ok(outageAdvice(choose(config, usable), 'pve1').includes(warning));
  });

  it('advises no restore if the backup holds only disks that have survived', () => {
    const recovery = choose({ scsi0: onCeph, scsi1: `${onTank},backup=0` }, usable);
    assert.equal(recovery.kind, 'noCopy');
    const advice = outageAdvice(recovery, 'pve1');
    assert.ok(advice.includes(messages.sharedDisksSurvived({ count: 1, disks: 'scsi0' })));
    assert.ok(advice.includes(messages.runWithoutLocalDisks({ node: 'pve1', count: 1, disks: 'scsi1' })));
  });

  it('explains how to regain quorum only if one of two votes is left', () => {
    const hint = messages.forceQuorum({ node: 'pve1', survivor: 'pve2' });
    for (const [fields, isExplained] of [
      [{ expectedVotes: 2 }, true],
      [{ expectedVotes: 3 }, false],
      [{ expectedVotes: 2, isCorosyncStopped: true }, false],
    ] as const) {
      const quorum = { state: 'notQuorate', votes: 1, respondingNode: 'pve2', ...fields } as const;
      const advice = outageAdvice(choose([local], usable, synced, { quorum }), 'pve1');
      assert.equal(advice.includes(hint), isExplained);
    }
  });
});
