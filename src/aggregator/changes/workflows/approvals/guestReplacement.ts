import { guestLabel } from '../../../../contract/guestName.ts';
import type { GuestSnapshot } from '../../../../contract/intent/approvalRequest.ts';
import { parseGuestConfig } from '../../../../pve/guestConfig.ts';
import { haveOtherUids } from '../../../../pve/guestIdentity.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { parseTags, pendingTag } from '../../execution/guestCalls/tags.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import type { LiveGuest } from './guestSnapshot.ts';

/** Detects that the guest of an approval request was replaced by another with the same VMID. */

/**
 * Returns why the guest that now has the VMID is not the requested one, or `null` if it is. A recreated or restored
 * container can be identical down to its MAC address, and a restored one has the same `uid` too, so containers are
 * also identified by the pending-deletion tag.
 *
 * @param mayBeRolledBack whether a VM that has since been rolled back counts as the same guest
 */
export function replacementReason(
  record: Pick<ApprovalRequestRecord, 'cluster' | 'vmid' | 'kind' | 'snapshot' | 'tagged' | 'action'>,
  live: LiveGuest,
  { mayBeRolledBack = false } = {},
): string | null {
  const reusedText = approvalRequestMessages.vmidReused({ vmid: record.vmid, cluster: record.cluster });
  if (live.snapshot.kind !== record.kind) return reusedText;
  if (haveOtherUids(parseGuestConfig(record.snapshot.config), parseGuestConfig(live.snapshot.config)))
    return reusedText;
  const recordedIdentity = record.snapshot.identity;
  const currentIdentity = live.snapshot.identity;
  if (recordedIdentity !== null && currentIdentity !== null && recordedIdentity !== currentIdentity) {
    const isSameMachine =
      withoutGenerationId(recordedIdentity) !== '' &&
      withoutGenerationId(recordedIdentity) === withoutGenerationId(currentIdentity);
    if (!isSameMachine) return reusedText;
    return mayBeRolledBack
      ? null
      : approvalRequestMessages.guestRestored({ guest: guestLabel(record), cluster: record.cluster });
  }
  return record.kind === 'lxc' && hasLostTag(record, live)
    ? approvalRequestMessages.tagMissing({ guest: guestLabel(record), cluster: record.cluster })
    : null;
}

/** Whether the tag that a request added is gone, as after a rejection that a restored store does not know of. */
export function hasLostTag({ tagged }: Pick<ApprovalRequestRecord, 'tagged'>, live: LiveGuest): boolean {
  return tagged === 1 && !parseTags(live.tags).includes(pendingTag);
}

/** Returns whether a VM has a generation ID, by which a rollback can be detected. */
export function hasGenerationId({ identity }: Pick<GuestSnapshot, 'identity'>): boolean {
  return identity?.startsWith('vmgenid=') === true;
}

/** Removes the generation ID, which Proxmox changes on every rollback or restore. */
function withoutGenerationId(identity: string): string {
  return identity.replace(/^vmgenid=\S+\s*/, '');
}
