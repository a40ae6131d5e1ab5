import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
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

/** Chooses for a guest on the dead node pve1. */
function choose(disks: readonly object[], backups: object = {}, job?: object) {
  const guest = buildGuest(103, { haManaged: 'notManaged' });
  const healthy = { vmid: 103, jobId: '103-0', target: 'pve2', isEnabled: true, lastSyncMs: builtAtMs };
  const jobs = job === undefined ? [] : [replicationJobSchema.parse({ ...healthy, ...job })];
  const { model } = openModel({
    demo: {
      ...buildFleet(),
      clusters: [buildCluster('prod', { replication: { ...noReplication, jobs } })],
      nodes: [buildOfflineNode('pve1', builtAtMs), buildNode('pve2'), buildNode('pve3')],
      storages: [
        buildStorage('tank'),
        buildStorage('ceph', { node: null }),
        buildStorage('nfs', { node: null, unresponsiveNodes: ['pve2', 'pve3'] }),
      ],
      guests: [guest],
    },
  });
  const coverage = { ...buildCoverage(103), profile: { disks } };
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

  it('prefers shared disks to a backup and to a replication job', () => {
    assert.deepEqual(choose([shared], usable, {}), { kind: 'sharedDisks' });
  });

  for (const [situation, other] of [
    ['a bind mount', disk('mp0', null)],
    ['a shared storage that no online node can reach', disk('mp0', 'nfs')],
    ['a storage that is not listed', disk('mp0', 'hidden')],
  ] as const)
    it(`does not promise that another node has ${situation}`, () => {
      assert.deepEqual(choose([shared, other], usable), { kind: 'unknownDisks' });
    });

  it('names the newest usable backup if one disk is local', () => {
    const backups = [listed('damaged', builtAtMs), listed('usable'), listed('usable', backupMs - 1000)];
    assert.deepEqual(choose([local, shared], { backups }), { kind: 'backup', backup });
  });

  it('advises no restore if no usable backup is listed', () => {
    for (const hasAllBackups of [true, false])
      assert.deepEqual(choose([local], { backups: [listed('damaged')], hasAllBackups }), {
        kind: 'noCopy',
        hasAllBackups,
      });
  });

  it('does not take hidden or unread backups as missing', () => {
    for (const backups of [{ isHidden: true }, { backups: null }])
      assert.deepEqual(choose([local], backups), { kind: 'backup', backup: null });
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
});
