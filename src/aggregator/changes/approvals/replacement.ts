import type { GuestSnapshot } from '../../../contract/intent/deletionRequest.ts';
import type { DeletionRecord } from '../../store/deletionRepository.ts';
import { pendingTag, tagsIn } from '../guest/tags.ts';
import type { LiveGuest } from './guestSnapshot.ts';

/**
 * Why the guest that has the VMID now is not taken for the one of the request; `null` when it is. A container has nothing
 * that another one made or restored under its number could not have as well, down to its MAC address. What tells them apart
 * is the mark that was put on the one that was asked for.
 *
 * @param mayBeRolledBack whether a machine that went back to a snapshot since is still the same one
 */
export function replacement(
  record: Pick<DeletionRecord, 'cluster' | 'vmid' | 'kind' | 'snapshot' | 'tagged' | 'action'>,
  live: LiveGuest,
  { mayBeRolledBack = false } = {},
): string | null {
  const other = `VMID ${record.vmid} of ${record.cluster} belongs to another guest now.`;
  if (live.snapshot.kind !== record.kind) return other;
  const [was, is] = [record.snapshot.identity, live.snapshot.identity];
  if (was !== null && is !== null && was !== is) {
    const isSameMachine = withoutGeneration(was) !== '' && withoutGeneration(was) === withoutGeneration(is);
    if (!isSameMachine) return other;
    return mayBeRolledBack
      ? null
      : `Guest ${record.vmid} of ${record.cluster} was rolled back or restored since this was asked for.`;
  }
  return record.kind === 'lxc' && record.tagged === 1 && !tagsIn(live.tags).includes(pendingTag)
    ? `Container ${record.vmid} of ${record.cluster} has lost the mark of this request: it was made anew or restored, or somebody took the mark off.`
    : null;
}

/** Whether a rollback can be recognised by the identity of a machine. */
export function hasGeneration({ identity }: Pick<GuestSnapshot, 'identity'>): boolean {
  return identity?.startsWith('vmgenid=') === true;
}

/** Proxmox gives a machine a new generation id whenever its disks go back in time. */
function withoutGeneration(identity: string): string {
  return identity.replace(/^vmgenid=\S+\s*/, '');
}
