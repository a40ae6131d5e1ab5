import { type GuestIdentity, isSameIdentity } from '../../../pve/guestIdentity.ts';
import type { RecoveredGuest } from '../../store/repositories/recoveryRepository.ts';

/**
 * Recognizes the two guests of a recovery. A match needs no proof here, because it only prevents a second start, or marks
 * a guest that has been restored from its own backup.
 */

interface Candidate {
  /** Left out if the guest may have had other VMIDs. */
  readonly vmid?: number;
  readonly identity: GuestIdentity;
}

/** Whether a guest looks like the one that a recovery has replaced. */
export function isOriginalIn(row: RecoveredGuest, { vmid = row.vmid, identity }: Candidate): boolean {
  return vmid === row.vmid && isSameIdentity(row.originalIdentity, identity);
}

/** Whether a guest looks like the one that a recovery has restored. */
export function isCopyIn(row: RecoveredGuest, { vmid = row.newVmid, identity }: Candidate): boolean {
  return vmid === row.newVmid && isSameIdentity(row.identity, identity);
}
