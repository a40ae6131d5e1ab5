import { groupBy } from '../../../base/groupBy.ts';
import { safeLinePattern } from '../../../base/shellLine.ts';
import { plainText } from '../../../base/text.ts';
import { parseVolumeId } from '../../../base/volumeId.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { renameDisksCommand } from '../../backups/guestCommands.ts';
import { advisory, type CheckResult } from './advisory.ts';
import { advisoryMessages as messages } from './advisoryMessages.ts';
import type { GuestDetails } from './guestChecks.ts';

/** Finds the disks that are named after another VMID. Proxmox deletes such a disk with the guest that has that VMID. */

/** An unused VMID such as 999 or 9999 is a common way to make a volume outlive its guest. */
const placeholderOwner = /^999+\d?$/;

/** Returns one advisory for each guest that has such a disk. */
export function checkDiskNames(guests: readonly Guest[], coverage: readonly GuestDetails[]): CheckResult {
  const details = new Map(coverage.map((row) => [row.vmid, row]));
  const vmids = new Set(guests.map(({ vmid }) => vmid));
  const uses = guests.flatMap((guest) => {
    const { disks = [], efiDisk = [] } = details.get(guest.vmid)?.profile ?? {};
    return guest.isReplaced ? [] : disks.concat(efiDisk).map((disk) => ({ guest, ...disk }));
  });
  const users = groupBy(uses, ({ volume }) => volume);
  const isUnread = (vmid: number): boolean => vmids.has(vmid) && details.get(vmid)?.profile === undefined;
  const misnamed = uses.flatMap((use) => {
    const { owner = null, name = '' } = parseVolumeId(use.volume) ?? {};
    if (owner === null || owner === use.guest.vmid || /(?:^|\/)base(?:vol)?-/.test(name)) return [];
    const isShared = users.get(use.volume)?.some(({ guest }) => guest.vmid === owner);
    const isDeliberate = isShared || (!vmids.has(owner) && placeholderOwner.test(String(owner)));
    return isDeliberate || isUnread(owner) ? [] : { ...use, owner };
  });
  const hasUnreadGuest = guests.some(({ vmid, isReplaced }) => !isReplaced && isUnread(vmid));
  const items = [...groupBy(misnamed, ({ guest }) => guest)].map(([guest, disks]) => {
    const { profile, snapshots } = details.get(guest.vmid) ?? {};
    const volumes = disks.map(({ volume }) => volume);
    const command = renameDisksCommand({ ...guest, ...profile?.diskSettings }, disks);
    // Proxmox renames a volume even while another guest uses it, but not while a snapshot does.
    const mayBeShared = hasUnreadGuest || volumes.some((volume) => users.get(volume)?.length !== 1);
    const canRename =
      !mayBeShared && !guest.template && snapshots?.length === 0 && profile?.diskSettings !== undefined;
    const owners = [...new Set(disks.map(({ owner }) => owner))].join(', ');
    return advisory({
      kind: 'misnamedDisks',
      id: `misnamedDisks:${guest.vmid}`,
      message: messages.misnamedDisks.message({ guest: guestLabel(guest), count: disks.length, owners }),
      explanation: messages.misnamedDisksDetail({ volumes: plainText(volumes.join(', '), 200) }),
      vmids: [guest.vmid],
      subjects: volumes,
      ...(canRename && safeLinePattern.test(command) && { command }),
    });
  });
  const unread = [...vmids].filter(isUnread);
  return {
    items,
    notChecked: [],
    mayPersist: ({ kind, vmids: before }) =>
      kind === 'misnamedDisks' && before.some((vmid) => unread.includes(vmid)),
  };
}
