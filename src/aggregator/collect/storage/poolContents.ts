import type { StorageSite } from '../../../contract/model/storage/backupCopy.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import { freeBytesOf } from '../../../contract/model/storage/storageRisk.ts';
import { NodePools } from '../../../domain/hardware/nodePools.ts';
import { type Places, part } from '../../../domain/hardware/parts.ts';
import { type PoolEvidence, unreadNode } from '../../../domain/hardware/siteEvidence.ts';
import type { PoolContents } from './zfsPoolReader.ts';

/** Locates the local storages of a node. A storage that could also be elsewhere belongs to no pool. */
export function poolContents(
  node: string,
  sites: readonly StorageSite[],
  records: readonly ClusterStorage[],
): PoolContents {
  const recordOf = (name: string) => records.find((record) => record.node === node && record.name === name);
  const local = sites.filter(({ isShared, nodes }) => !isShared && nodes?.includes(node) !== false);
  const toEvidence = (name: string): PoolEvidence => ({ name, space: null, devices: [] });
  const volumeGroups = local.flatMap(({ name, type, pool }) =>
    type !== 'zfspool' && pool !== null && recordOf(name)?.maxBytes ? toEvidence(pool) : [],
  );
  return (pool, listed) => {
    const zfsPools = listed.map(({ name }) => toEvidence(name));
    const pools = new NodePools({ ...unreadNode(node), zfsPools, volumeGroups }, sites);
    const isInPool = (places: Places): boolean =>
      places.length === 1 && places[0] === part.pool(node, 'zfs', pool);
    const poolFreeBytes = listed.find(({ name }) => name === pool)?.free ?? Number.POSITIVE_INFINITY;
    // A directory with more free space than the pool is on another disk. Its sizes are rounded.
    const hasMoreRoom = (record: ClusterStorage | undefined): boolean =>
      record !== undefined && (freeBytesOf(record) ?? 0) > poolFreeBytes + 0.02 * (record.maxBytes ?? 0);
    const storages = local
      .filter((site) => isInPool(pools.placesOfStorage(site)))
      .filter(({ name, type }) => type === 'zfspool' || !hasMoreRoom(recordOf(name)))
      .map(({ name }) => name);
    return isInPool(pools.root) ? { storages, isSystemPool: true } : { storages };
  };
}
