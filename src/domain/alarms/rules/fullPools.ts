import { compareNatural } from '../../../base/text.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import { freeBytesOf } from '../../../contract/model/storage/storageRisk.ts';
import type { StateView } from '../../../contract/stateView.ts';
import { diskStorages } from '../../states/guestConditions.ts';
import type { AlarmSource } from '../alarmSource.ts';

/** The datasets of a ZFS pool share its free space, so they fill together. One alarm reports all of them. */

/** A storage that is above a threshold. */
export interface FullStorage {
  readonly id: string;
  readonly storage: ClusterStorage;
  readonly state: StateView;
}

function fullStorages(source: AlarmSource, clusterId: string): FullStorage[] {
  const ids = [...source.index(clusterId).problems].filter((id) => id.startsWith('storage:'));
  return ids.sort(compareNatural).flatMap((id) => {
    const storage = source.storage(id);
    const state = source.health(id)?.storageProblems?.full;
    return storage === undefined || state == null ? [] : { id, storage, state };
  });
}

/** Groups the full storages of a cluster by their cause. The first of each group has the alarm. */
export function groupFullStorages(source: AlarmSource, clusterId: string): [FullStorage, ...FullStorage[]][] {
  const rank = ({ storage }: FullStorage): number => (storage.type === 'zfspool' ? 0 : 1);
  const groups: [FullStorage, ...FullStorage[]][] = [];
  for (const full of fullStorages(source, clusterId).sort((a, b) => rank(a) - rank(b))) {
    const group = groups.find(([first]) => covers(first, full));
    if (group === undefined) groups.push([full]);
    else group.push(full);
  }
  return groups;
}

function covers({ storage: first, state }: FullStorage, { storage, state: own }: FullStorage): boolean {
  if (first.zfsPool === undefined || first.zfsPool !== storage.zfsPool || first.node !== storage.node)
    return false;
  if (own.tone === 'fail' && state.tone !== 'fail') return false;
  return hasSameFreeSpace(first, freeBytesOf(storage), storage.maxBytes);
}

/** A dataset with other free space is limited by a quota. The tolerance covers the rounding of the records. */
function hasSameFreeSpace(
  storage: ClusterStorage,
  freeBytes: number | null,
  maxBytes: number | null,
): boolean {
  const toleranceBytes = 0.015 * Math.max(storage.maxBytes ?? 0, maxBytes ?? 0);
  return freeBytes !== null && Math.abs((freeBytesOf(storage) ?? 0) - freeBytes) <= toleranceBytes;
}

/** Whether a storage and a node's root file system use the free space of one pool. */
export function sharesSystemPool(storage: ClusterStorage, node: ClusterNode | undefined): boolean {
  if (
    node === undefined ||
    node.name !== storage.node ||
    node.maxDiskBytes === null ||
    node.diskBytes === null
  )
    return false;
  const pool = node.diskHealth?.zfsPools?.find(({ name }) => name === storage.zfsPool);
  return (
    pool?.isSystemPool === true &&
    hasSameFreeSpace(storage, node.maxDiskBytes - node.diskBytes, node.maxDiskBytes)
  );
}

/** Whether all disks of a container are on ZFS storages without space, so that it is full whatever it holds. */
export function isLimitedByPool(source: AlarmSource, clusterId: string, guestId: string): boolean {
  const guest = source.guest(guestId);
  if (guest?.kind !== 'lxc') return false;
  const exhausted = fullStorages(source, clusterId).flatMap(({ storage: { name, node, type, usedRatio } }) =>
    type === 'zfspool' && node === guest.node && (usedRatio ?? 0) >= 0.99 ? name : [],
  );
  const used = diskStorages(guest);
  return used.length > 0 && used.every((name) => exhausted.includes(name));
}
