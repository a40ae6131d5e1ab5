import { volumesOf } from '../../../../base/guestDisk.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { requiredIdentity } from '../../../../contract/intent/guestPayload.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { desiredDisks } from '../settings/guestParams.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
/**
 * Finds the disks that an entry would create empty, although it probably means one that the guest had. Such a disk was
 * detached, moved to another bus or deleted in Proxmox. A plain update asks for a new disk.
 */
export function replacedDiskFindings(
  { kind, payload, isEnsure }: ParsedDiff,
  config: GuestConfigValues,
): CheckResult[] {
  const { complete = false, unmanaged = [] } = payload;
  const baseline = complete ? [] : (payload.baseline ?? []);
  const listed = desiredDisks(kind, payload);
  const known = new Set(['rootfs', ...unmanaged, ...baseline, ...listed.map(({ key }) => key)]);
  return listed.flatMap(({ key, source }) => {
    const isExpected = complete || baseline.includes(key);
    if (key in config || source?.kind !== 'new' || (isEnsure !== true && !isExpected)) return [];
    // Without an identity, the entry may have inherited the disks that it does not list.
    const listsAllDisks = isExpected && requiredIdentity(payload) !== undefined;
    const candidates = volumesOf(config).filter(
      (volume) => !known.has(volume.key) && (volume.role === 'unused' || listsAllDisks),
    );
    // Proxmox reuses the keys of detached volumes, so even one under `unmanaged` may be the missing disk.
    const named =
      candidates.length > 0 ? candidates : volumesOf(config).filter(({ role }) => role === 'unused');
    const volumes = named.map((disk) => `${disk.key} (${disk.volume})`).join(', ');
    if (candidates.length > 0) {
      const finding = optionFindingMessages.diskDetached.finding({ key, volumes });
      return isExpected
        ? blocked('disk_detached', finding.explanation, 'disks')
        : warning('disk_detached', finding, 'disks');
    }
    return listsAllDisks && source.image === undefined
      ? warning(
          'disk_is_new',
          volumes === ''
            ? optionFindingMessages.diskIsNew.finding({ key })
            : optionFindingMessages.diskIsNewBesideDetached.finding({ key, volumes }),
          'disks',
        )
      : [];
  });
}
