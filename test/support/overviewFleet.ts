import { emptyRecords, type FleetRecords } from '../../src/contract/model/fleet.ts';
import type { BackupStatus } from '../../src/contract/model/storage/backupStatus.ts';
import { type Ceph, cephSchema } from '../../src/contract/model/storage/ceph.ts';
import {
  buildCluster,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildStorage,
  builtAtMs,
  type ClusterOverrides,
} from './fleetBuilders.ts';

/** Builds the clusters of a larger fleet. */

export interface SiteOptions {
  readonly nodeCount?: number;
  readonly guestCount?: number;
  /** Whether the second node went offline 48s ago. */
  readonly hasOfflineNode?: boolean;
  readonly cpuRatio?: number;
  readonly storageRatio?: number;
  readonly cluster?: ClusterOverrides;
}

/** One job that covers all guests and runs as scheduled. */
export function buildBackups(overrides: Partial<BackupStatus> = {}): BackupStatus {
  const job = {
    id: 'nightly',
    comment: null,
    schedule: '01:00',
    storage: 'pbs',
    reason: null,
    guestCount: 1,
  };
  return {
    jobs: [
      {
        ...job,
        state: 'ok',
        lastRunMs: builtAtMs - 3_600_000,
        missedVmids: [],
        missedAtMs: null,
        missingVmids: [],
        isStorageChecked: true,
      },
    ],
    stalled: [],
    tooOldVmids: [],
    oldestSuccessMs: builtAtMs - 3_600_000,
    uncoveredCount: 0,
    uncoveredVmids: [],
    isComplete: true,
    unknown: [],
    ...overrides,
  };
}

/** A Ceph cluster with twelve OSDs. */
export function buildCeph(osdsDown = 0): Ceph {
  const checks = osdsDown === 0 ? [] : [{ code: 'OSD_DOWN', severity: 'warning', message: 'osds down' }];
  return cephSchema.parse({
    state: 'read',
    storages: [],
    status: {
      health: osdsDown === 0 ? 'ok' : 'warning',
      checks,
      pgs: [{ state: 'active+clean', count: 128 }],
      osdCount: 12,
      osdsUp: 12 - osdsDown,
      osdsIn: 12,
    },
  });
}

/** Builds a cluster whose guests are spread evenly over its nodes. Every tenth guest is stopped, and the first nine use HA. */
export function buildSite(key: string, options: SiteOptions = {}): FleetRecords {
  const {
    nodeCount = 3,
    guestCount = 12,
    hasOfflineNode = false,
    cpuRatio = 0.25,
    storageRatio = 0.4,
  } = options;
  const names = Array.from({ length: nodeCount }, (_, index) => `pve${index + 1}`);
  const votes = nodeCount - Number(hasOfflineNode);
  const neededVotes = Math.floor(nodeCount / 2) + 1;
  const guests = Array.from({ length: guestCount }, (_, index) =>
    buildGuest(100 + index, {
      cluster: key,
      node: names[index % nodeCount] ?? null,
      status: index % 10 === 9 ? 'stopped' : 'running',
      ...(index < 9 ? {} : { haManaged: 'notManaged', haState: null }),
    }),
  );
  return {
    ...emptyRecords(),
    clusters: [
      buildCluster(key, {
        quorum: { votes, expectedVotes: nodeCount, neededVotes, margin: votes - neededVotes },
        backups: buildBackups(),
        ...options.cluster,
      }),
    ],
    nodes: names.map((name, index) =>
      hasOfflineNode && index === 1
        ? buildOfflineNode(name, builtAtMs - 48_000, { cluster: key })
        : buildNode(name, { cluster: key, cpuRatio }),
    ),
    guests,
    resources: guests.slice(0, 9).map(({ vmid, node }) => buildResource(vmid, { cluster: key, node })),
    storages: [buildStorage('local-lvm', { cluster: key, usedRatio: storageRatio })],
  };
}
