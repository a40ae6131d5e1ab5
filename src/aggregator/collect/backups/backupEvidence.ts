import { holdsGuestData, isOnStorage } from '../../../base/guestDisk.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import { indicatesDamagedArchive } from '../../../pve/commandFailure.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import { toGuestIdentity } from '../../../pve/guestIdentity.ts';
import { isNotImplemented } from '../../../pve/pveClient.ts';
import type { SavedConfig } from '../../../pve/savedConfig.ts';
import { parseSavedConfig } from '../../../pve/savedConfig.ts';
import type { RawRow } from '../../../pve/values.ts';
import type { IdChange } from '../vmids/relateGuests.ts';
import type { VmidTimeline } from '../vmids/vmidTimeline.ts';
import type { BackupListing } from './backupListing.ts';
import { backupReadTimeoutMs } from './backupListing.ts';
import type { BackupEvidence, BackupSubject, SavedContent } from './judgeBackups.ts';
import { judgeBackups } from './judgeBackups.ts';

/** Reads what a verdict on a guest's backups needs beyond their list. */

/** How many backups per storage are inspected in search of a usable one. Proxmox starts a process for each. */
const maxInspected = 3;

/** Describes a guest for the comparison with its backups. */
export function toBackupSubject(settings: RawRow, idChanges: readonly IdChange[] = []): BackupSubject {
  const config = parseGuestConfig(settings);
  const identity = toGuestIdentity(config);
  const ids = [identity.uuid, ...identity.macs].map((id) => id?.toLowerCase());
  return {
    identity,
    idChanges: idChanges.filter(({ before, after }) => before.some((id) => !(after ?? ids).includes(id))),
    disks: config.disks
      .filter((disk) => holdsGuestData(disk) && isOnStorage(disk))
      .map(({ key, role, isBackedUp, volume, sizeBytes }) => ({ key, role, isBackedUp, volume, sizeBytes })),
  };
}

/** The guest that backups are compared with, and the past of its VMID. */
export type GuestEvidence = Required<Pick<BackupEvidence, 'hasUnreadTasks'>> & {
  readonly kind: 'qemu' | 'lxc';
  readonly subject: BackupSubject;
  readonly timeline: VmidTimeline;
};

/** Keeps what a verdict needs of a saved configuration, which can contain secrets. */
export function toSavedContent({ values, disks }: SavedConfig): SavedContent {
  return {
    identity: toGuestIdentity(parseGuestConfig(values)),
    disks: disks.flatMap(({ key, volume, sizeBytes, hasData }) =>
      hasData ? { key, volume, sizeBytes } : [],
    ),
  };
}

/**
 * Inspects the newest backups on each storage until one is usable.
 *
 * @param known the tests, and earlier results. The content of a backup does not change, so it is not read again.
 */
export async function inspectBackups(
  source: PveSource,
  guest: GuestEvidence,
  listings: readonly BackupListing[],
  known: Pick<BackupEvidence, 'saved' | 'tests'>,
): Promise<BackupEvidence> {
  const saved = new Map<string, SavedContent>();
  const { tests } = known;
  const { kind } = guest;
  const evidence = { ...guest, saved, tests };
  const inspect = async (listing: BackupListing): Promise<void> => {
    const findCandidates = (applied: BackupEvidence['tests']) =>
      judgeBackups(listing, { ...guest, tests: applied }).flatMap(({ verdict, volume }) =>
        verdict === 'unknown' || verdict === 'noData' ? volume : [],
      );
    // The newest backup shows whose backups these are, even if it failed its test.
    const candidates = new Set([
      ...findCandidates([]).slice(0, 1),
      ...findCandidates(tests).slice(0, maxInspected),
    ]);
    for (const volume of candidates) {
      const before = known.saved?.get(volume.volid);
      const content =
        typeof before === 'object'
          ? before
          : await readSavedContent(source, listing.node, kind, volume.volid);
      saved.set(volume.volid, before === 'damaged' && typeof content !== 'object' ? before : content);
      if (
        content === 'unreadable' ||
        judgeBackups(listing, evidence).some(({ verdict }) => verdict === 'usable')
      )
        return;
    }
  };
  await Promise.all(listings.map(inspect));
  // The damage of an older backup matters again if the newer ones are removed.
  for (const { volumes } of listings)
    for (const { volid } of volumes)
      if (!saved.has(volid) && known.saved?.get(volid) === 'damaged') saved.set(volid, 'damaged');
  return evidence;
}

/** Reads the configuration in a backup, or returns why that is not possible. */
export async function readSavedContent(
  source: PveSource,
  node: string,
  kind: 'qemu' | 'lxc',
  volume: string,
): Promise<SavedContent> {
  try {
    const config = parseSavedConfig(
      kind,
      await pveApi.savedConfig.read(source, { node, volume }, backupReadTimeoutMs),
    );
    return config === null ? 'damaged' : toSavedContent(config);
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    if (isNotImplemented(error)) return 'unsupported';
    const isDamaged =
      error.httpStatus === 500 &&
      (indicatesDamagedArchive(error.message) || error.message.includes('contains no configuration file'));
    return isDamaged ? 'damaged' : 'unreadable';
  }
}
