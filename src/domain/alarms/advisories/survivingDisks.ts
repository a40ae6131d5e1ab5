import { groupBy } from '../../../base/groupBy.ts';
import { plainText } from '../../../base/text.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { advisory, type CheckResult } from './advisory.ts';
import { advisoryMessages as messages } from './advisoryMessages.ts';
import type { GuestDetails } from './guestChecks.ts';

/** A disk that is named after the VMID that a recovered guest had before. */
export interface SurvivingDisk {
  readonly volume: string;
  readonly vmid: number;
  readonly formerVmid: number;
}

/** Returns one advisory for each recovered guest with such a disk that no guest uses. */
export function checkSurvivingDisks(
  guests: readonly Guest[],
  coverage: readonly GuestDetails[],
  disks: readonly SurvivingDisk[] | null,
): CheckResult {
  const unknown: Omit<CheckResult, 'items'> = {
    notChecked: [messages.survivorsNotChecked()],
    mayPersist: ({ kind }) => kind === 'survivingDisks',
  };
  if (disks === null) return { items: [], ...unknown };
  if (disks.length === 0) return { items: [], notChecked: [] };
  const listed = new Map(guests.map((guest) => [guest.vmid, guest]));
  const profiles = new Map(coverage.map(({ vmid, profile }) => [vmid, profile]));
  const used = new Set(
    [...profiles.values()]
      .flatMap((profile) => (profile ? profile.disks.concat(profile.unusedDisks, profile.efiDisk ?? []) : []))
      .map(({ volume }) => volume),
  );
  const unused = disks.filter(({ volume, vmid }) => listed.has(vmid) && !used.has(volume));
  const isUnread = ({ vmid, formerVmid }: SurvivingDisk): boolean =>
    [vmid, formerVmid].some((each) => listed.has(each) && profiles.get(each) == null);
  const certain = unused.filter((disk) => !isUnread(disk));
  const items = [...groupBy(certain, ({ vmid }) => listed.get(vmid))].flatMap(([guest, own]) => {
    if (guest === undefined) return [];
    const volumes = own.map(({ volume }) => volume);
    return advisory({
      kind: 'survivingDisks',
      id: `survivingDisks:${guest.vmid}`,
      message: messages.survivingDisks.message({
        guest: guestLabel(guest),
        count: own.length,
        vmid: own[0]?.formerVmid ?? 0,
      }),
      explanation: messages.survivingDisksDetail({ volumes: plainText(volumes.join(', '), 200) }),
      vmids: [guest.vmid],
      subjects: volumes,
    });
  });
  return certain.length < unused.length ? { items, ...unknown } : { items, notChecked: [] };
}
