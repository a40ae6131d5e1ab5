import { compareNatural } from '../../../base/text.ts';
import type { ZfsPool } from '../../../contract/model/storage/diskHealth.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import { diskUsageRatio } from '../../../contract/model/usageLevel.ts';
import type { PveStorageRow } from '../../../pve/clusterResources.ts';
import { hasThinPoolFailed, type PveThinPool } from '../../../pve/storageRecords.ts';
import type { RecordInputs } from './recordInputs.ts';

/** Builds the storage records of a cluster from its per-node storage rows. */

const storagesCache = new WeakMap<readonly PveStorageRow[], ClusterStorage[]>();

/** Builds the storage records of a cluster. Returns the same array for the same rows. */
export function buildStorages(rows: readonly PveStorageRow[] | null, cluster: string): ClusterStorage[] {
  if (rows === null) return [];
  const known = storagesCache.get(rows);
  if (known !== undefined) return known;
  const byId = new Map<string, PveStorageRow[]>();
  for (const row of rows) {
    const id = `storage:${cluster}/${row.storage}${row.shared === true ? '' : `@${row.node}`}`;
    byId.set(id, [...(byId.get(id) ?? []), row]);
  }
  const storages = [...byId].map(([id, storageRows]) => toStorage(id, cluster, storageRows));
  storagesCache.set(rows, storages);
  return storages;
}

function toStorage(id: string, cluster: string, rows: readonly PveStorageRow[]): ClusterStorage {
  const [first] = rows as readonly [PveStorageRow];
  const nodes = rows.map(({ node }) => node).sort(compareNatural);
  // Nodes can report different usage for a shared storage, for example if it is not mounted. The highest usage is
  // reported, because writes fail there first.
  const fullest = rows.reduce((worst, row) =>
    (row.usedRatio ?? -1) > (worst.usedRatio ?? -1) ? row : worst,
  );
  const newOnNodes = rows.flatMap(({ node, status }) => (status === 'new' ? node : [])).sort(compareNatural);
  return {
    id,
    cluster,
    name: first.storage,
    node: first.shared === true ? null : first.node,
    nodes,
    unresponsiveNodes: nodes.filter((name) =>
      rows.some(({ node, status }) => node === name && status !== 'available'),
    ),
    ...(newOnNodes.length > 0 && { newOnNodes }),
    type: first.type,
    content: (first.content ?? '')
      .split(',')
      .filter((kind) => kind !== '')
      .sort(),
    usedRatio: fullest.usedRatio,
    maxBytes: fullest.maxBytes,
    poolHealth: null,
    metadataRatio: null,
  };
}

/** Adds their reserved space to storages, and the state of their ZFS pools and thin pools to local ones. */
export function withPoolState(storages: ClusterStorage[], disks: RecordInputs['disks']): ClusterStorage[] {
  return storages.map((storage) => {
    const known = storage.node === null ? undefined : disks?.get(storage.node);
    const zfsPool = known?.health.zfsPools?.find((pool) => pool.storages.includes(storage.name));
    const thinPool = known?.thinPools.get(storage.name);
    const [reservedBytes] = storage.nodes.flatMap(
      (node) => disks?.get(node)?.reservedBytes.get(storage.name) ?? [],
    );
    const isThick = storage.nodes.some((node) => disks?.get(node)?.thickStorages?.includes(storage.name));
    const configured = isThick ? { ...storage, isThick } : storage;
    const measured = reservedBytes ? { ...configured, reservedBytes } : configured;
    if (thinPool !== undefined) return withThinPool(measured, thinPool);
    return zfsPool === undefined ? measured : withZfsPool(measured, zfsPool);
  });
}

function withZfsPool(storage: ClusterStorage, { name, health, usedRatio = 0 }: ZfsPool): ClusterStorage {
  const located = { ...storage, zfsPool: name, poolHealth: health };
  return usedRatio > (storage.usedRatio ?? 1) ? { ...located, poolUsedRatio: usedRatio } : located;
}

function withThinPool(storage: ClusterStorage, pool: PveThinPool): ClusterStorage {
  if (hasThinPoolFailed(pool)) return { ...storage, usedRatio: null, hasThinPoolFailed: true };
  const { metadata_size: size, metadata_used: used } = pool;
  // A failed pool reports no usage, so a drop to zero counts only when the pool has been read again.
  const isUnconfirmed = storage.usedRatio === 0 && (diskUsageRatio(pool.used, pool.lv_size) ?? 0) > 0.01;
  return {
    ...storage,
    usedRatio: isUnconfirmed ? null : storage.usedRatio,
    metadataRatio: size && used ? Math.round((used / size) * 100) / 100 : null,
  };
}
