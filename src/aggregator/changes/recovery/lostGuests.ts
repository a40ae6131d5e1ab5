import type { RecoveryChoices } from '../../../contract/operate/recovery.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import { type GuestIdentity, isSameIdentity, toGuestIdentity } from '../../../pve/guestIdentity.ts';
import { lastIdentityOf } from '../../collect/backups/vanishedGuests.ts';
import type { RecoveredGuest } from '../../store/repositories/recoveryRepository.ts';
import type { InspectedBackup } from '../restore/inspectBackup.ts';
import type { Candidate, LostGuest } from './planContext.ts';

/** What is known about a lost guest. */

/** A guest that stopped this shortly before the loss was probably shut down with its node. */
const maxShutdownMs = 3_600_000;

/** Returns the VMIDs under which a guest may have backups, its last one first. */
export function vmidsOf({ vmid, formerVmids }: Candidate): number[] {
  return [...new Set([vmid, ...formerVmids])];
}

/** Whether the source knew a backup as a usable one of this guest. */
export function isKnownBackup({ copies }: Candidate, { volume }: { readonly volume: string }): boolean {
  return copies.some(({ backup, usableMs }) => usableMs !== null && volume.endsWith(`:${backup}`));
}

/** Whether an earlier recovery has restored this guest. */
export function isRecoveryOf(row: RecoveredGuest, guest: Candidate, backup?: InspectedBackup): boolean {
  const hasHadVmid = row.vmid === guest.vmid || guest.formerVmids.includes(row.vmid);
  return (
    hasHadVmid && row.kind === guest.kind && isSameIdentity(row.originalIdentity, identityOf(guest, backup))
  );
}

/** Whether the source is known to have the guest no longer. */
export function hasVanished({ listed, lastSeenMs }: Candidate, { source, target }: RecoveryChoices): boolean {
  return listed === undefined && (source === target || lastSeenMs > 0);
}

/** Returns the identity in a backup. */
export function savedIdentityOf({ config }: InspectedBackup): GuestIdentity {
  return toGuestIdentity(parseGuestConfig(config.values));
}

/** Returns the last known identity of a guest. Without a profile, that of its backup is the best evidence. */
export function identityOf(guest: Candidate, backup?: InspectedBackup): GuestIdentity {
  if (guest.profile == null && backup !== undefined) return savedIdentityOf(backup);
  return guest.identity ?? lastIdentityOf(guest);
}

export function startsAtBoot({ profile }: LostGuest, backup: InspectedBackup): boolean {
  return profile?.startsOnBoot ?? backup.config.values.onboot === '1';
}

/** Whether a guest ran before the loss, or would have been started with its node. */
export function wasInUse(guest: LostGuest, backup: InspectedBackup): boolean {
  const { haState } = guest.setup ?? {};
  return haState !== 'stopped' && haState !== 'disabled' && (hasRun(guest) || startsAtBoot(guest, backup));
}

/** Whether a guest ran until its loss. */
export function hasRun({ setup, lastSeenMs }: Pick<LostGuest, 'setup' | 'lastSeenMs'>): boolean {
  return (
    setup?.wasRunning === true ||
    (setup?.stoppedAtMs != null && setup.stoppedAtMs > lastSeenMs - maxShutdownMs)
  );
}
