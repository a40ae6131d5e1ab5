import { groupBy } from '../../../base/groupBy.ts';
import { compareNatural } from '../../../base/text.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import { defaultThresholds, levelsOf, usageLevel } from '../../../contract/model/usageLevel.ts';
import { attachedPrefix } from '../../backups/attachCommand.ts';
import { proposeRetention } from '../../backups/proposeRetention.ts';
import type { RelatedRecordLookup } from '../../model/relatedRecordLookup.ts';
import { defaultStorage, fillsSystemDisk } from '../../model/systemDisk.ts';
import { diskStorages } from '../../states/guestConditions.ts';

/** Decides which storages may be proposed for a backup job. */

/** Returns the record of a storage as a node sees it. */
export function storageOn(
  records: RelatedRecordLookup,
  clusterId: string,
  name: string,
  node: string | null,
): ClusterStorage | undefined {
  return (
    records.storage(records.storageId(clusterId, name, node)) ??
    records.storage(records.storageId(clusterId, name, null))
  );
}

/** Whether a job to this storage would write a guest's backups to the system disk of its node. */
export function writesToSystemDisk(
  records: RelatedRecordLookup,
  clusterId: string,
  name: string | null,
  vmid: number,
): boolean {
  const node = records.guest(records.guestId(clusterId, vmid))?.node ?? '';
  const storage = storageOn(records, clusterId, name ?? defaultStorage, node);
  return storage === undefined
    ? (name ?? defaultStorage) === defaultStorage
    : fillsSystemDisk(storage, records.node(records.nodeId(clusterId, node)));
}

/**
 * Returns the storage that suits most of these guests, with those guests. It has room, and holds neither the system nor
 * their disks, which would fail together with the backups. It prefers one that takes no disks, then a shared one, then free space.
 */
export function proposeJobStorage(
  records: RelatedRecordLookup,
  clusterId: string,
  vmids: readonly number[],
  excluded: readonly string[] = [],
): { readonly storage: string; readonly vmids: number[] } | undefined {
  const storages = [...records.index(clusterId).ids.storage].flatMap((id) => records.storage(id) ?? []);
  const forDisks = storages.filter(takesDisks);
  const names = storages
    .filter(
      ({ content, name }) =>
        content.includes('backup') && !name.startsWith(attachedPrefix) && !excluded.includes(name),
    )
    .sort(
      (a, b) =>
        Number(takesDisks(a)) - Number(takesDisks(b)) ||
        Number(b.node === null) - Number(a.node === null) ||
        unusedBytes(b) - unusedBytes(a) ||
        compareNatural(a.name, b.name),
    )
    .map(({ name }) => name);
  if (names.length === 0) return undefined;
  const guests = vmids.flatMap((vmid) => records.guest(records.guestId(clusterId, vmid)) ?? []);
  return [...new Set(names)]
    .map((storage) => {
      // This runs after every poll, and the answer is the same for all guests with the same node and storages.
      const answers = new Map<string, boolean>();
      const suited = withoutTwins(records, clusterId, storage, guests).filter((guest) => {
        const place = `${guest.node} ${diskStorages(guest)}`;
        if (!answers.has(place)) answers.set(place, suits(records, clusterId, storage, guest, forDisks));
        return answers.get(place);
      });
      return { storage, vmids: suited.map(({ vmid }) => vmid) };
    })
    .filter((candidate) => candidate.vmids.length > 0)
    .sort((a, b) => b.vmids.length - a.vmids.length)[0];
}

/**
 * Returns the option for the retention of a new job whose guests have no backups, so that their disks decide. Otherwise it
 * is empty, and the live preview proposes one. Only that knows the sizes of existing backups, whose they are, and whether
 * a backup server prunes by itself or denies pruning.
 */
export function proposeJobRetention(
  records: RelatedRecordLookup,
  clusterId: string,
  name: string,
  vmids: readonly number[],
): { readonly retention?: string } {
  const guests = vmids.flatMap((vmid) => records.guest(records.guestId(clusterId, vmid)) ?? []);
  const places = [...groupBy(guests, ({ node }) => storageOn(records, clusterId, name, node))];
  if (
    places.some(([storage]) => storage?.type === 'pbs') ||
    guests.some(({ backup }) => backup?.state !== 'none' || backup.reason !== null)
  )
    return {};
  const spaces = places.map(([storage, members]) => ({
    runBytes: members.reduce(
      (sum, { backup, maxDiskBytes }) => sum + (backup?.diskBytes ?? maxDiskBytes ?? 0),
      0,
    ),
    availableBytes: storage === undefined ? 0 : unusedBytes(storage),
  }));
  return { retention: proposeRetention(spaces) };
}

/**
 * Omits each guest whose type and VMID are used by another cluster that may back up to the same network share, because
 * a retention would mix up their backups. The records have no addresses, so a share is recognized by its type and size.
 */
function withoutTwins(
  records: RelatedRecordLookup,
  clusterId: string,
  name: string,
  guests: readonly Guest[],
): readonly Guest[] {
  const share = storageOn(records, clusterId, name, null);
  if (share?.type !== 'nfs' && share?.type !== 'cifs') return guests;
  const others = records.clusterIds().filter((id) => {
    const cluster = records.cluster(id);
    if (id === clusterId || cluster?.duplicateOf != null) return false;
    return cluster?.backups?.jobs?.some((job) => {
      const target = storageOn(records, id, job.storage ?? defaultStorage, null);
      return job.state !== 'disabled' && target?.type === share.type && target.maxBytes === share.maxBytes;
    });
  });
  return guests.filter(
    ({ vmid, kind }) => !others.some((id) => records.guest(records.guestId(id, vmid))?.kind === kind),
  );
}

function suits(
  records: RelatedRecordLookup,
  clusterId: string,
  name: string,
  guest: Guest,
  forDisks: readonly ClusterStorage[],
): boolean {
  const { node, vmid } = guest;
  const storage = storageOn(records, clusterId, name, node);
  if (storage === undefined || node === null) return false;
  const isActive = storage.nodes.includes(node) && !storage.unresponsiveNodes.includes(node);
  const usedRatio = storage.poolUsedRatio ?? storage.usedRatio;
  const levels = levelsOf(storage, 'storage', records.cluster(clusterId)?.thresholds ?? defaultThresholds);
  const hasRoom = usedRatio !== null && usageLevel(usedRatio, levels) === null;
  const sharesSpace = (other: string): boolean =>
    other === name ||
    (storage.zfsPool !== undefined &&
      storageOn(records, clusterId, other, node)?.zfsPool === storage.zfsPool);
  // The disks of most guests are not in their records, but a node often has only one place for them.
  const possible = forDisks.flatMap((other) => (other.nodes.includes(node) ? other.name : []));
  const holdsGuest =
    diskStorages(guest).some(sharesSpace) || (possible.length > 0 && possible.every(sharesSpace));
  return isActive && hasRoom && !holdsGuest && !writesToSystemDisk(records, clusterId, name, vmid);
}

function takesDisks({ content }: ClusterStorage): boolean {
  return content.includes('images') || content.includes('rootdir');
}

function unusedBytes({ maxBytes, usedRatio }: ClusterStorage): number {
  return (maxBytes ?? 0) * (1 - (usedRatio ?? 1));
}
