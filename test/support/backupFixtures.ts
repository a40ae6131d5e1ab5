import type { BackupCopy } from '../../src/contract/model/storage/backupCopy.ts';
import { backupCopySchema, storageSiteSchema } from '../../src/contract/model/storage/backupCopy.ts';
import { type GuestCoverage, guestCoverageSchema } from '../../src/contract/model/storage/backupCoverage.ts';
import { backupHealthOf, explainBackupHealth } from '../../src/domain/backups/backupHealth.ts';
import { type Site, type SiteEvidence, unreadNode } from '../../src/domain/hardware/siteEvidence.ts';
import { StorageMap } from '../../src/domain/hardware/storageMap.ts';
import { builtAtMs } from './fleetBuilders.ts';

/** Builds the backups of guests, as the aggregator reports them. */

const lastNightMs = builtAtMs - 9 * 3_600_000;

/** Builds a verified copy from last night. Without a storage, it is on the off-site server. */
export function buildCopy(storage: string | null, fields: Partial<BackupCopy> = {}): BackupCopy {
  return backupCopySchema.parse({
    storage,
    ...(storage === null && { server: 'offsite', datastore: 'copies' }),
    verdict: 'usable',
    newestMs: lastNightMs,
    usableMs: lastNightMs,
    usableCount: 1,
    verification: 'ok',
    ...fields,
  });
}

/** Builds a VM of the cluster `prod` that has its disk on `ceph` and a backup on `pbs`. */
export function buildCoverage(vmid: number, fields: Partial<GuestCoverage> = {}): GuestCoverage {
  const guest = guestCoverageSchema.parse({
    cluster: 'prod',
    vmid,
    kind: 'qemu',
    name: `guest-${vmid}`,
    node: 'pve1',
    state: 'ok',
    backup: { state: 'usable', reason: null },
    usableMs: lastNightMs,
    days: `${'-'.repeat(9)}${'v'.repeat(18)}x?u`,
    copies: [buildCopy('pbs')],
    diskStorages: ['ceph'],
    excludedDisks: [],
    ...fields,
  });
  return { ...guest, health: backupHealthOf(guest), problems: explainBackupHealth(guest) };
}

export type SiteOptions = Partial<
  Pick<Site, 'guests' | 'servers' | 'declarations'> & Omit<SiteEvidence, 'guests'>
> & {
  readonly seen?: SiteEvidence['guests'];
};

/** Builds the map of a cluster with the nodes `pve1` and `pve2`, unless others are given. */
export function buildStorageMap(storages: readonly object[], options: SiteOptions = {}): StorageMap {
  const { guests = [], servers = [], declarations = [], seen = {}, ...evidence } = options;
  const nodes = ['pve1', 'pve2'].map(unreadNode);
  return new StorageMap({
    storages: storages.map((storage) => storageSiteSchema.parse({ hardware: 'node', ...storage })),
    guests,
    servers,
    declarations,
    evidence: { readAtMs: builtAtMs, nodes, guests: seen, datastores: {}, lastPlaces: {}, ...evidence },
  });
}
