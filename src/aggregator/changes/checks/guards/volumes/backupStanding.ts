import type { Message } from '../../../../../base/messageCatalog.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { BackupGroup } from '../../../../../contract/intent/reclaimableSpace.ts';
import { generatedIdsOf } from '../../../../../pve/guestIdentity.ts';
import type { PveVolume } from '../../../../../pve/storageRecords.ts';
import { backupKindOf } from '../../../../collect/backups/backupListing.ts';
import { periodAt } from '../../../../collect/vmids/vmidTimeline.ts';
import { backupOwnerMessages as ownerMessages } from '../../../facts/backupOwners/backupOwnerMessages.ts';
import type { Archive } from '../../../facts/backupOwners/backupOwners.ts';
import { findFailedRead } from './findFailedRead.ts';
import { ownerOfVolume } from './oldBackupRules.ts';
import { doubtMessages as doubts, backupKeepReasons as reasons } from './spaceScanMessages.ts';
import type { StorageScan } from './storageScan.ts';

/** Sorts the answers about a backup's owner into those that forbid its deletion, and doubts that a user can accept. */

/** What is known about the guest in a backup. */
export interface Standing {
  readonly verdict: Exclude<BackupGroup['verdict'], 'unknown'>;
  readonly guest: Pick<Archive, 'vmid' | 'kind'> & { readonly name: string | null };
  /** Whether the guest is in another cluster, which the caller may not be allowed to view. */
  readonly isElsewhere?: boolean;
  /** The generated IDs in the backup, which tell apart the guests that have had one VMID. */
  readonly ids?: readonly string[];
  /** Why no option deletes the backup. */
  readonly obstacle?: Message;
  /** What a request must name to delete it. */
  readonly doubt?: string;
}

/** Returns `null` unless a volume is a backup whose name has a guest type and a VMID. */
export function toArchive(volume: PveVolume): Archive | null {
  const { volid, vmid, ctime, content } = volume;
  const kind = content === 'backup' ? backupKindOf(volume) : null;
  return kind === null || !vmid ? null : { volid, vmid, kind, ctime: ctime ?? 0 };
}

/** Returns the standing of a backup of this cluster's living guest. */
export function inUseBy({ vmid, kind, name }: Standing['guest']): Standing {
  const guest = { vmid, kind, name };
  return { verdict: 'in_use', guest, obstacle: reasons.inUse.message({ guest: guestLabel(guest) }) };
}

/** Returns the standing of a backup for which a deciding read has failed. */
export function notChecked(
  guest: Standing['guest'],
  obstacle = ownerMessages.backupUnreadable.message(),
): Standing {
  return { verdict: 'not_checked', guest, obstacle };
}

/** Rejects with `HttpFailure`, and if the store fails. */
export async function readStanding(scan: StorageScan, volume: PveVolume, backup: Archive): Promise<Standing> {
  const { owners } = scan;
  const { vmid, kind } = backup;
  const owner = await ownerOfVolume(scan, volume);
  if (owner?.state === 'living' && owner.guest !== null) return inUseBy(owner.guest);
  const [identity, traced] = await Promise.all([owners.identityIn(backup), owners.trace(backup)]);
  const guest = { vmid, kind, name: identity?.name ?? null };
  const saved = { guest, ids: identity === null ? [] : generatedIdsOf(identity) };
  const needing = traced.find(({ isDismissed }) => !isDismissed);
  const isDismissed = traced.length > 0 && needing === undefined;
  // Whether the other cluster responds is not disclosed either.
  const inUseElsewhere: Standing = {
    ...saved,
    verdict: 'in_use',
    isElsewhere: true,
    obstacle: reasons.inUseElsewhere.message(),
  };
  if ((owner?.state === 'living' || owner?.state === 'lost') && owner.guest === null) return inUseElsewhere;
  if (owner?.state === 'lost' && owner.guest !== null && !isDismissed) {
    const obstacle = reasons.guestLost.message({ guest: guestLabel(owner.guest) });
    return { verdict: 'lost', guest: owner.guest, obstacle };
  }
  if (owner === null || identity === null || volume.ctime === null) return notChecked(guest);
  const isElsewhere = traced.some(({ isOwn }) => !isOwn);
  const mayBeInUse = (obstacle: Message): Standing => ({
    ...saved,
    verdict: 'may_be_in_use',
    isElsewhere,
    obstacle,
  });
  if (needing !== undefined)
    return mayBeInUse(
      needing.isOwn
        ? ownerMessages.guestNotDeleted.message({ guest: guestLabel(needing) })
        : reasons.inUseElsewhere.message(),
    );
  if (owner.state === 'deleted' && (scan.facts.guests.has(vmid) || scan.tasks.isFreedByDeletion(vmid)))
    return { ...saved, verdict: 'deleted' };
  const claim = owner.state === 'unknown' ? owner.reason : undefined;
  const isDoubt = [undefined, ownerMessages.foreignBackup.code, ownerMessages.earlierGuest.code].includes(
    claim?.code,
  );
  // A missing proof of a deletion is reported before anything else, so a guest may still claim the backup.
  const reason = (isDoubt ? await owners.findKnownClaim(backup) : null) ?? claim;
  const isReason = (...formats: { readonly code: string }[]) =>
    formats.some(({ code }) => code === reason?.code);
  if (isReason(ownerMessages.otherCluster)) return inUseElsewhere;
  if (isReason(ownerMessages.backupUnreadable, ownerMessages.ownerUnknown))
    return { ...notChecked(guest, reason), isElsewhere };
  if (reason !== undefined && !isReason(ownerMessages.foreignBackup, ownerMessages.earlierGuest))
    return mayBeInUse(reason);
  const unread = await findFailedRead(scan, backup);
  if (unread !== null) return { ...notChecked(guest, unread), isElsewhere };
  if (isElsewhere) return mayBeInUse(reasons.inUseElsewhere.message());
  const label = { guest: guestLabel(guest) };
  if (isDismissed) return { ...saved, verdict: 'not_needed', doubt: doubts.notNeeded(label) };
  const hasVanished = periodAt(scan.tasks.timelines.of(vmid), backup.ctime).end?.type === 'vanished';
  const ownDoubt = hasVanished ? doubts.vanished : doubts.notDeleted;
  const doubt = isReason(ownerMessages.foreignBackup) ? doubts.foreignBackup : ownDoubt;
  return { ...saved, verdict: 'unknown_owner', doubt: doubt(label) };
}
