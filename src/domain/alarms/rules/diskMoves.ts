import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import type { AlarmGuest } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';

/**
 * Returns the running guests for which moving a disk off a full storage helps. Their node must have another storage with
 * free space that is not in the same pool. A disk on shared storage must stay on shared storage, or its guest could no
 * longer fail over. Proxmox cannot move the volumes of a running container.
 */
export function movableGuests(
  { source, entry }: AlarmContext,
  full: ClusterStorage,
  guests: readonly AlarmGuest[],
): AlarmGuest[] {
  const targetNodes = new Set(
    [...source.index(entry.id).ids.storage].flatMap((id) => {
      const target = source.storage(id);
      if (target === undefined || target.name === full.name || !target.content.includes('images')) return [];
      const isSamePool = full.zfsPool !== undefined && target.zfsPool === full.zfsPool;
      const losesFailover = full.node === null && target.node !== null;
      return isSamePool || losesFailover || source.health(id)?.storageProblems ? [] : target.nodes;
    }),
  );
  return guests.filter(({ id }) => {
    const guest = source.guest(id);
    return guest?.kind === 'qemu' && targetNodes.has(guest.node ?? '');
  });
}
