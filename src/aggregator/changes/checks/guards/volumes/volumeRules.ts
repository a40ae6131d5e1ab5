import type { Message } from '../../../../../base/messageCatalog.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { PveVolume } from '../../../../../pve/storageRecords.ts';
import { backupKindOf } from '../../../../collect/backups/backupListing.ts';
import { findSeries } from '../../../../collect/backups/seriesIndex.ts';
import { backupOwnerMessages } from '../../../facts/backupOwners/backupOwnerMessages.ts';
import { firstRefusal, type Rules } from '../rules.ts';
import { judgeDisk, type Ruling } from './diskRules.ts';
import { backupKeepReasons, keepReasons as reasons } from './spaceScanMessages.ts';
import type { StorageScan } from './storageScan.ts';
import { activityRules, findUnseenUse, findUsers, isDisk } from './volumeUsers.ts';

interface StoredFile {
  readonly scan: StorageScan;
  readonly volume: PveVolume;
}

/** Why an image or a container template is kept although no guest refers to it. */
export const imageRules = {
  unseenUse: ({ scan, volume }) => findUnseenUse(scan, volume, !scan.isShared),
  // Last, because it advises a deletion in Proxmox.
  sharedStorage: ({ scan }) => scan.isShared && reasons.sharedStorage.message(),
} satisfies Rules<StoredFile, Message>;

/** A free VMID proves nothing. The guest in a backup must have been deleted, and must not live on elsewhere. */
export const backupRules = {
  protected: ({ volume }) => volume.protected === true && reasons.protected.message(),
  activity: ({ scan, volume }) => firstRefusal(activityRules, { scan, volume, isNodeLocal: false }),
  async notDeleted({ scan, volume, vmid }) {
    if (scan.tasks.isFreedByDeletion(vmid)) return null;
    const owner = findSeries((await scan.owners.surveyed()).under(vmid), volume)?.owner;
    const guest = owner && scan.facts.guests.get(owner.vmid);
    return guest
      ? backupOwnerMessages.guestNotDeleted.message({ guest: guestLabel(guest) })
      : backupKeepReasons.notDeleted.message({ vmid });
  },
  claimed({ scan, volume, vmid }) {
    const kind = backupKindOf(volume);
    if (kind === null) return backupOwnerMessages.foreignBackup.message();
    const toArchive = ({ volid, ctime }: PveVolume) => ({ volid, kind, vmid, ctime: ctime ?? 0 });
    const siblings = scan.volumes.filter((other) => other.vmid === vmid && backupKindOf(other) === kind);
    return scan.owners.findClaim(toArchive(volume), siblings.map(toArchive));
  },
  ownerHidden: async ({ scan, vmid }) =>
    !(await scan.probe.isVmidFree(vmid)) && reasons.guestsHidden.message(),
} satisfies Rules<StoredFile & { readonly vmid: number }, Message>;

/** Returns `null` if a volume is plainly in use, or of a type that is never deleted. Rejects with `HttpFailure`. */
export async function guardVolumeDeletion(scan: StorageScan, volume: PveVolume): Promise<Ruling | null> {
  const ruling = await judgeByContent(scan, volume);
  return ruling && { ...ruling, obstacle: ruling.obstacle ?? checkVolumeName(volume) };
}

/** Returns an obstacle if the Proxmox API may not accept a volume's name. */
export function checkVolumeName({ volid }: PveVolume): Message | null {
  return /[^!-~]/.test(volid) ? reasons.unusualName.message() : null;
}

async function judgeByContent(scan: StorageScan, volume: PveVolume): Promise<Ruling | null> {
  const { vmid, content } = volume;
  if (content === 'iso' || content === 'import' || content === 'vztmpl') {
    if ((await findUsers(scan, volume)).length > 0) return null;
    const obstacle = await firstRefusal(imageRules, { scan, volume });
    return { category: content === 'vztmpl' ? 'template' : 'image', obstacle };
  }
  // An iSCSI LUN has the VMID 0.
  if (!vmid) return null;
  if (isDisk(volume)) return judgeDisk(scan, { ...volume, vmid });
  if (content !== 'backup' || scan.facts.guests.has(vmid)) return null;
  const obstacle = await firstRefusal(backupRules, { scan, volume, vmid });
  return { category: 'backup', obstacle, origin: scan.tasks.deletionOf(vmid)?.upid };
}
