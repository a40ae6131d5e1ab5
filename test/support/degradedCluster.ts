import type { FleetRecords } from '../../src/contract/model/fleet.ts';
import { backupStatusSchema } from '../../src/contract/model/storage/backupStatus.ts';
import { cephSchema } from '../../src/contract/model/storage/ceph.ts';
import { failedBackupSchema } from '../../src/contract/model/storage/failedBackup.ts';
import { buildFleet, buildGuest, buildStorage, builtAtMs, type ClusterOverrides } from './fleetBuilders.ts';

const hourMs = 3_600_000;

export const failedBackupUpid = 'UPID:pve1:1:1:1:vzdump::root@pam:';

/** A cluster with a down OSD, a failing replication job, and failed, missed and missing backups. */
export function buildDegradedFleet(overrides: ClusterOverrides = {}, guestName = 'db'): FleetRecords {
  const fleet = buildFleet('prod', {
    ceph: cephSchema.parse({
      state: 'read',
      storages: [{ name: 'ceph-vm', type: 'rbd', isExternal: false, pools: ['vm'] }],
      status: {
        health: 'warning',
        checks: [{ code: 'OSD_DOWN', severity: 'warning', message: '1 osds down' }],
        pgs: [{ state: 'active+undersized+degraded', count: 128 }],
        osdCount: 6,
        osdsUp: 5,
        osdsIn: 6,
      },
      monitors: fleetNodes.map((node) => ({ name: node, node, isInQuorum: true })),
      osds: fleetNodes.map((node) => {
        const down = node === 'pve3' ? 1 : 0;
        return {
          node,
          deviceClass: 'ssd',
          buckets: [],
          up: 2 - down,
          down,
          draining: 0,
          downIds: down === 0 ? [] : [4],
        };
      }),
      pools: [{ name: 'vm', type: 'replicated', size: 3, minSize: 2, pgCount: 128 }],
    }),
    failedReplications: [
      {
        id: '101-0',
        vmid: 101,
        target: 'pve2',
        error: 'no route to host',
        lastSyncMs: builtAtMs - 3 * hourMs,
      },
    ],
    delayedReplications: [],
    replicationTargets: [
      { target: 'pve2', oldestSyncMs: builtAtMs - 3 * hourMs },
      { target: 'pve3', oldestSyncMs: builtAtMs - 60_000 },
    ],
    failedBackups: [
      failedBackupSchema.parse({
        upid: failedBackupUpid,
        node: 'pve1',
        endMs: builtAtMs - hourMs,
        guests: [{ vmid: 101, reason: 'no space left on device' }],
      }),
    ],
    backups: backupStatusSchema.parse({
      jobs: [
        {
          id: 'nightly',
          schedule: '02:00',
          storage: 'pbs',
          state: 'failed',
          guestCount: 2,
          missedVmids: [102],
          missingVmids: [],
          isStorageChecked: true,
        },
      ],
      uncoveredCount: 1,
      uncoveredVmids: [103],
      oldestSuccessMs: builtAtMs - 30 * hourMs,
      isComplete: true,
    }),
    ...overrides,
  });
  return {
    ...fleet,
    guests: [buildGuest(101, { name: guestName }), ...fleet.guests.slice(1)],
    storages: [buildStorage('ceph-vm', { node: null, type: 'rbd' }), buildStorage('local-lvm')],
  };
}

const fleetNodes = ['pve1', 'pve2', 'pve3'];
