import { formatNameList } from '../../../../../base/format.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { volumeInUse, volumeUseUnknown } from '../../../../../contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { isOwnedBy } from '../../../../../pve/volumeReferences.ts';
import type { GuestFacts } from '../../../facts/cluster/clusterFacts.ts';
import type { VolumeFilter, VolumeUse } from '../../../facts/cluster/volumeUse.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { volumeUseMessages } from '../../feasibility/volumeUseMessages.ts';
import { blocked, type CheckResult, warning } from '../../findings/checkResult.ts';
import { checkMessages } from '../../findings/findingMessages.ts';
import { type HiddenFact, notChecked, toSeeAllGuests } from '../notChecked.ts';

/** Turns the use of a guest's volumes into blockers and warnings. */

const maxDescribedUsers = 2;

/** Selects the volumes that are freed when a guest is destroyed. */
export function destroyedVolumes(vmid: number): VolumeFilter {
  return (reference) =>
    isOwnedBy(vmid, reference) && (reference.snapshot === null || reference.role === 'memoryState');
}

/** Returns the blocker that names the other users; `null` if none was found. */
export function volumeBlocker({ users }: VolumeUse): CheckResult | null {
  if (users.length === 0) return null;
  const sentences = users
    .slice(0, maxDescribedUsers)
    .map(({ guest, volume, reference: { key, role, snapshot } }) => {
      const params = { guest: guestLabel(guest), volume };
      if (role === 'base') return volumeUseMessages.usedAsBase(params);
      return snapshot === null
        ? volumeUseMessages.usedAs({ ...params, key })
        : volumeUseMessages.usedInSnapshot({ ...params, snapshot });
    });
  const others = users.slice(maxDescribedUsers).map(({ guest }) => guest);
  if (others.length > 0) sentences.push(volumeUseMessages.moreUsers({ guests: listGuests(others) }));
  return blocked(volumeInUse, joinSentences(...sentences, volumeUseMessages.dataWouldBeLost()));
}

/** A failed read blocks, because it can be repeated. */
export function unreadableGuestsBlocker({ unreadable }: Pick<VolumeUse, 'unreadable'>): CheckResult | null {
  return unreadable.length === 0
    ? null
    : blocked(volumeUseUnknown, volumeUseMessages.guestsUnreadable({ guests: listGuests(unreadable) }));
}

/** Returns the blockers and warnings. Guests on offline nodes are a warning, which an approver accepts. */
export function volumeFindings(use: VolumeUse, api: ClusterApi): CheckResult[] {
  const { offline, hiddenStorage: storage } = use;
  const code = volumeUseUnknown;
  return [
    volumeBlocker(use),
    unreadableGuestsBlocker(use),
    use.hasUnreadList && blocked(code, volumeUseMessages.listUnreadable()),
    offline.length > 0 &&
      warning(code, volumeUseMessages.guestsUnreadable.finding({ guests: listGuests(offline) })),
    use.mayHaveHiddenGuests && notChecked(api, hiddenVolumeUsers()),
    storage !== undefined &&
      notChecked(api, {
        finding: checkMessages.sharedDisksUnchecked.finding(),
        code,
        text: volumeUseMessages.storageHidden({ storage }),
        needs: { 'Datastore.Audit': `/storage/${storage}` },
      }),
  ].flatMap((finding) => finding || []);
}

/** Describes a search that could not include all guests. */
export function hiddenVolumeUsers(): HiddenFact {
  return {
    code: volumeUseUnknown,
    finding: checkMessages.sharedDisksUnchecked.finding(),
    text: volumeUseMessages.guestsHidden(),
    needs: toSeeAllGuests,
  };
}

/** Explains why the search failed. Rethrows anything but an `HttpFailure`. */
export function describeFailedSearch(error: unknown): string {
  if (!(error instanceof HttpFailure)) throw error;
  return volumeUseMessages.notChecked({ error: error.message });
}

function listGuests(guests: readonly GuestFacts[]): string {
  return formatNameList([...new Set(guests)].map(guestLabel), 5);
}
