import { formatBytes } from '../../../../base/format.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { joinSentences, plainText } from '../../../../base/text.ts';
import type { Finding, FindingSubject } from '../../../../contract/finding.ts';
import { about, explain, toGuestSubject } from '../../../../contract/findingCatalog.ts';
import { guestTitle } from '../../../../contract/guestName.ts';
import type { RequestVolume } from '../../../../contract/intent/reclaimableSpace.ts';
import { lossMessages as messages } from '../../findings/findingMessages.ts';
import type { GuestFacts } from '../../probe/clusterFacts.ts';

/** Any other volume is of a guest that is gone, whose VMID another guest may have now. */
const ofExistingGuests: readonly RequestVolume['category'][] = [
  'detached_disk',
  'old_backup',
  'replica',
  'test_copy',
];

/** Returns what deleting volumes or test copies destroys, with one finding for each guest and type of volume. */
export function volumeLosses(
  volumes: readonly RequestVolume[],
  guests: ReadonlyMap<number, GuestFacts>,
): Finding[] {
  const groups = groupBy(volumes, ({ category, vmid, volume }) => `${category} ${vmid ?? volume}`);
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
  { category, vmid }: RequestVolume,
  guests: ReadonlyMap<number, GuestFacts>,
): FindingSubject | null {
  if (vmid === null) return null;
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
