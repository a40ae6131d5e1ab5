import type { Message } from '../../../../../base/messageCatalog.ts';
import { shellWord } from '../../../../../base/shellLine.ts';
import { storageOfVolume } from '../../../../../base/volumeId.ts';
import { guestLabel, type NamedGuest } from '../../../../../contract/guestName.ts';
import { isOwnBackup } from '../../../../../domain/states/backupStates.ts';
import type { PveVolume } from '../../../../../pve/storageRecords.ts';
import type { JudgedBackup } from '../../../../collect/backups/judgeBackups.ts';
import { backupNameOf } from '../../../../collect/backups/testedBackups.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { firstRefusal, type Rules } from '../rules.ts';
import { keepReasons } from '../volumes/spaceScanMessages.ts';
import { needReasons as reasons } from './neededMessages.ts';

/**
 * The one rule that says whether a backup is still needed, for deletions, thinning and the retentions of jobs. Whose
 * backup it is has been decided before. Functions reject with `HttpFailure`, or if the store fails.
 */

/** The backups with a guest's VMID on one storage. */
export interface GuestBackups {
  readonly guest: NamedGuest & { readonly vmid: number };
  /** Newest first. Empty if the guest cannot be read. */
  readonly judged: readonly JudgedBackup[];
  /** The guest's newest usable one. */
  readonly usable: PveVolume | undefined;
  /** Its newest one that passed a test restore, and its newest verified one. */
  readonly checked?: readonly (PveVolume | undefined)[];
  /** The names of the newest usable backups of other guests, such as a copy that was restored from one of these. */
  readonly shared?: ReadonlySet<string>;
}

/** A backup that a change would remove. */
export interface Removal {
  readonly probe: ClusterProbe;
  readonly backup: Pick<PveVolume, 'volid' | 'ctime'>;
  /** Unlike a deletion, the run of a job first adds a backup. */
  readonly by: 'deletion' | 'job';
  /** The volume IDs of all backups that the change removes, as far as they are known. */
  readonly removed: ReadonlySet<string>;
  /** Absent if no guest has its VMID. */
  readonly readBackups?: (() => Promise<GuestBackups>) | undefined;
  /** Whether it belongs to a deleted guest, and not to the one that has its VMID now. */
  readonly isOfDeletedGuest?: boolean | undefined;
  /** The result of {@link countRemaining} when the change was requested. */
  readonly approvedCount?: number | undefined;
}

/** Why a backup is still needed. */
export const neededRules = {
  async named({ probe, backup }) {
    // Another cluster, or a second storage, reaches the same backup under another storage name.
    const name = backupNameOf(backup.volid);
    const by = (await probe.namedBackups()).find(({ volume }) => backupNameOf(volume) === name)?.by;
    if (by === undefined) return null;
    if (by === null) return reasons.namedElsewhere.message();
    return 'run' in by ? reasons.namedByRun.message(by) : reasons.namedByRequest.message(by);
  },
  async newestUsable(removal) {
    const own = await readOwnBackups(removal, 'deletion');
    if (own === undefined) return null;
    const { volid, ctime } = removal.backup;
    const { usable, judged, guest } = own;
    const isDamaged = judged.some(({ volume, verdict }) => volume.volid === volid && verdict === 'damaged');
    const isSuperseded = usable?.ctime != null && ctime !== null && (ctime < usable.ctime || isDamaged);
    if (!isSuperseded) return keepReasons.newestUsable.message({ guest: guestLabel(guest) });
    // That guest may be in a cluster that the caller is not allowed to view.
    return (
      own.shared?.has(backupNameOf(volid)) &&
      keepReasons.newestUsable.message({ guest: reasons.copyOf({ guest: guestLabel(guest) }) })
    );
  },
  // A job replaces tested backups in the ordinary course.
  async newestTested(removal) {
    const own = await readOwnBackups(removal, 'deletion');
    return (
      own?.checked?.some((volume) => volume?.volid === removal.backup.volid) &&
      keepReasons.newestTested.message({ guest: guestLabel(own.guest) })
    );
  },
  // The backup that the run adds replaces the newest usable one, unless the latest attempts have not.
  async onlyUsable(removal) {
    const own = await readOwnBackups(removal, 'job');
    const { volid } = removal.backup;
    if (own?.usable?.volid !== volid || keepsUsable(own, removal.removed)) return null;
    const newest = own.judged.find(isOwnBackup);
    const command = `proxbox protect-backups ${own.guest.vmid} --storage ${shellWord(storageOfVolume(volid))} --backup ${shellWord(volid)}`;
    return (
      newest?.volume.volid !== volid && reasons.onlyUsable.message({ guest: guestLabel(own.guest), command })
    );
  },
  async approvedCount({ backup, removed, readBackups, approvedCount: count = 0 }) {
    if (count === 0 || readBackups === undefined) return null;
    const backups = await readBackups();
    const shortfall = count - countRemaining(backups, backup.volid, removed);
    const requested = listPeers(backups, backup.volid).filter((volid) => removed.has(volid));
    // The newest of the requested backups take the place of the missing ones.
    return (
      shortfall > 0 &&
      requested.indexOf(backup.volid) < shortfall &&
      reasons.approvedCount.message({ count, guest: guestLabel(backups.guest) })
    );
  },
} satisfies Rules<Removal, Message>;

/** Returns why a backup is still needed, or `null`. */
export function findNeed(removal: Removal): Promise<Message | null> {
  return firstRefusal(neededRules, removal);
}

/** Returns how many backups a change leaves to the guest that one of them belongs to. */
export function countRemaining(backups: GuestBackups, volid: string, removed: ReadonlySet<string>): number {
  return listPeers(backups, volid).filter((peer) => !removed.has(peer)).length;
}

/** Returns the finished backups that belong with one, newest first: the guest's own, or else those of its predecessors. */
function listPeers({ judged }: GuestBackups, volid: string): string[] {
  const backup = judged.find(({ volume }) => volume.volid === volid);
  if (backup === undefined) return [];
  return judged
    .filter((peer) => (backup.verdict === 'otherGuest' ? peer.verdict === 'otherGuest' : isOwnBackup(peer)))
    .map(({ volume }) => volume.volid);
}

/** Returns `undefined` if a rule for removals of this kind does not apply. */
function readOwnBackups({ by, isOfDeletedGuest, readBackups }: Removal, kind: Removal['by']) {
  return by === kind && !isOfDeletedGuest ? readBackups?.() : undefined;
}

function keepsUsable({ judged }: GuestBackups, removed: ReadonlySet<string>): boolean {
  return judged.some(({ volume, verdict }) => verdict === 'usable' && !removed.has(volume.volid));
}
