import type { RecoveryChoices } from '../../../../contract/operate/recovery.ts';
import { parseGuestConfig } from '../../../../pve/guestConfig.ts';
import {
  compareIdentities,
  type GuestIdentity,
  haveSameIds,
  isSameIdentity,
  toGuestIdentity,
} from '../../../../pve/guestIdentity.ts';
import { lastIdentityOf } from '../../../collect/backups/backupInventory.ts';
import { isOriginalIn } from '../../../collect/vmids/recoveredGuests.ts';
import type { RecoveredGuest } from '../../../store/repositories/recoveryRepository.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import type { Candidate, LostGuest, StorageGuest } from './planContext.ts';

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
  return hasHadVmid && row.kind === guest.kind && isOriginalIn(row, { identity: identityOf(guest, backup) });
}

/** Whether a recovery has restored a vanished guest under a new VMID, while this guest had its VMID and looked like it. */
export function wasRecoveredBeside(row: RecoveredGuest, guest: Candidate): boolean {
  return (
    row.hasVanished === true &&
    row.vmid === guest.vmid &&
    row.newVmid !== guest.vmid &&
    row.recovery.createdAtMs < guest.lastSeenMs &&
    isRecoveryOf(row, guest)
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

/** Returns a text that identifies a guest's configuration file, if any is known. */
export function markOf(guest: Candidate, backup?: InspectedBackup): string | undefined {
  const { profile } = guest;
  if (profile != null)
    return profile.uuid ?? profile.networks.find(({ mac }) => mac !== null)?.mac ?? profile.disks[0]?.volume;
  const { uuid, macs } = identityOf(guest, backup);
  return uuid ?? macs[0];
}

/** Compares a guest with the identity in a backup. Its timeline may be lost with its host, so the IDs decide. */
export function matchOf(guest: Candidate, saved: GuestIdentity): ReturnType<typeof compareIdentities> {
  return compareIdentities(identityOf(guest), saved);
}

type Sighting = Pick<StorageGuest, 'vmid' | 'kind' | 'identity'>;

/** Whether two records are of one guest. Under different VMIDs, only a generated ID shows that. */
export function isOneGuest(a: Sighting, b: Sighting): boolean {
  if (a.kind !== b.kind) return false;
  if (a.identity === null || b.identity === null) return a.vmid === b.vmid;
  return a.vmid === b.vmid ? isSameIdentity(a.identity, b.identity) : haveSameIds(a.identity, b.identity);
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
