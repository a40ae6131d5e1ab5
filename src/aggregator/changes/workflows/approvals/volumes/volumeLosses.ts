import { formatBytes } from '../../../../../base/format.ts';
import { groupBy } from '../../../../../base/groupBy.ts';
import { joinSentences, plainText } from '../../../../../base/text.ts';
import { guestTitle, type NamedGuest } from '../../../../../contract/guestName.ts';
import type { RequestVolume } from '../../../../../contract/intent/reclaimableSpace.ts';
import type { Finding, FindingSubject } from '../../../../../contract/operate/finding.ts';
import { about, explain, toGuestSubject } from '../../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { lossMessages as messages } from '../../../checks/findings/findingMessages.ts';
import { toArchive } from '../../../checks/guards/volumes/backupStanding.ts';
import type { StorageScan } from '../../../checks/guards/volumes/storageScan.ts';
import type { GuestFacts } from '../../../facts/cluster/clusterFacts.ts';

/** A volume of a request. `owner` is the guest that a backup has saved. */
export type OwnedVolume = RequestVolume & { readonly owner: NamedGuest | null };

/** Returns the guest in a backup, whose VMID another guest may have now; `null` for another volume, or if it is unreadable. */
export async function readBackupOwner(scan: StorageScan, volume: string): Promise<NamedGuest | null> {
  const row = scan.volumes.find(({ volid }) => volid === volume);
  const backup = row && toArchive(row);
  const identity = backup && (await orNull(scan.owners.identityIn(backup)));
  return backup && identity ? { kind: backup.kind, vmid: backup.vmid, name: identity.name } : null;
}

/** Any other disk is of a guest that is gone, whose VMID another guest may have now. */
const ofExistingGuests: readonly RequestVolume['category'][] = ['detached_disk', 'replica', 'test_copy'];

/** Returns what deleting volumes or test copies destroys, with one finding for each guest and type of volume. */
export function volumeLosses(
  volumes: readonly OwnedVolume[],
  guests: ReadonlyMap<number, GuestFacts>,
): Finding[] {
  const groups = groupBy(
    volumes,
    ({ category, vmid, volume, owner }) => `${category} ${vmid ?? volume} ${owner?.name}`,
  );
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    const doubts = new Set(group.flatMap(({ doubt }) => doubt ?? []));
    return about(ownerOf(first, guests), [
      explain(lossOf(first, group), group.map(({ volume }) => volume).join(', ')),
      ...(doubts.size === 0 ? [] : [explain(messages.mayBeNeeded.finding(), joinSentences(...doubts))]),
    ]);
  });
}

function ownerOf(
  { category, vmid, owner }: OwnedVolume,
  guests: ReadonlyMap<number, GuestFacts>,
): FindingSubject | null {
  if (vmid === null) return null;
  if (owner !== null || category.endsWith('backup'))
    return { kind: 'guest', name: guestTitle(owner ?? { vmid }) };
  if (ofExistingGuests.includes(category)) return toGuestSubject(guests.get(vmid) ?? { vmid });
  return { kind: 'guest', name: messages.formerGuest({ guest: guestTitle({ vmid }) }) };
}

function lossOf({ category, volume }: RequestVolume, group: readonly RequestVolume[]): Finding {
  const bytes = group.reduce((sum, row) => sum + (row.size_bytes ?? Number.NaN), 0);
  const params = {
    count: group.length,
    size: Number.isNaN(bytes) ? messages.unknownSize() : formatBytes(bytes),
  };
  switch (category) {
    case 'test_copy':
      return messages.testCopy.finding();
    case 'image':
    case 'template':
      return messages.file.finding({ ...params, name: plainText(volume.replace(/^.*\//, ''), 80) });
    case 'backup':
    case 'old_backup':
    case 'unknown_backup':
      return messages.backups.finding(params);
    case 'replica':
      return messages.replicas.finding(params);
    default:
      return messages.disks.finding(params);
  }
}
