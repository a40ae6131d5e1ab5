import { storageOfVolume } from '../../../../base/volumeId.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { parseGuestConfig } from '../../../../pve/guestConfig.ts';
import { toGuestIdentity } from '../../../../pve/guestIdentity.ts';
import { canSeeBackups } from '../../../../pve/permissions.ts';
import { parseSavedConfig } from '../../../../pve/savedConfig.ts';
import type { RawRow } from '../../../../pve/values.ts';
import { toSavedContent } from '../../../collect/backups/backupEvidence.ts';
import type { BackupListing } from '../../../collect/backups/backupListing.ts';
import {
  backupReadTimeoutMs,
  parseBackupName,
  readBackupListing,
} from '../../../collect/backups/backupListing.ts';
import type { JudgedBackup } from '../../../collect/backups/judgeBackups.ts';
import { judgeBackups } from '../../../collect/backups/judgeBackups.ts';
import { readGuestEvidence } from '../../facts/backupOwners/readSubject.ts';
import type { GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { mayBeCopyOf } from '../guards/duplicates/copyReader.ts';
import { toListedBackups, usableLocations } from './backupList.ts';
import { restoreMessages } from './restoreMessages.ts';

/** Finds a backup and reads its configuration. */

/**
 * Reads a backup through the node that will restore it, or returns why it cannot be restored. Rejects with
 * `HttpFailure` when the cluster does not respond.
 *
 * @param listed the backups with its VMID on its storage, if they have just been read
 */
export async function inspectBackup(
  api: ClusterApi,
  probe: ClusterProbe,
  node: string,
  volume: string,
  listed?: BackupListing,
): Promise<InspectedBackup | CheckResult> {
  const storage = storageOfVolume(volume);
  const location = usableLocations(await probe.facts(), storage).find((row) => row.node === node);
  if (location === undefined)
    return blocked('backup_unreachable', restoreMessages.backupStorageUnavailable({ storage, node }));
  const owner = parseBackupName(volume)?.vmid;
  const permissions = await probe.privileges();
  const missingPrivilegeFinding = blocked(
    'token_lacks_privilege',
    restoreMessages.backupsHidden({ storage }),
  );
  if (permissions !== null && owner !== undefined && !canSeeBackups(permissions, storage, owner))
    return missingPrivilegeFinding;

  const listing = listed ?? (await readBackupListing(api, location, owner));
  const listEntry = toListedBackups(listing, location.shared).find((backup) => backup.volume === volume);
  if (listEntry === undefined)
    return blocked('backup_not_found', restoreMessages.backupNotFound({ volume, node }));
  if (listEntry.verdict === 'damaged')
    return blocked(
      'backup_corrupt',
      (listEntry.size_bytes === 0 ? restoreMessages.backupEmpty : restoreMessages.verificationFailed)({
        volume,
      }),
    );
  if (listEntry.verdict === 'unfinished')
    return blocked('backup_unfinished', restoreMessages.backupUnfinished({ volume }));
  if (listEntry.verdict === 'needsKey')
    return blocked('backup_needs_key', restoreMessages.backupNeedsKey({ volume, storage }));
  try {
    const config = parseSavedConfig(
      listEntry.kind,
      await pveApi.savedConfig.read(api, { node, volume }, backupReadTimeoutMs),
    );
    return config === null
      ? blocked('backup_corrupt', restoreMessages.noSavedConfig({ volume }))
      : { listEntry, listing, config };
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    if (error.httpStatus === 403) return missingPrivilegeFinding;
    if (error.httpStatus !== 500) throw error;
    if (/\b(?:missing|wrong) key\b/.test(error.message))
      return blocked('backup_needs_key', restoreMessages.backupNeedsKey({ volume, storage }));
    return blocked(
      'backup_corrupt',
      restoreMessages.configUnreadable({ volume, error: error.message.replace(/\.$/, '') }),
    );
  }
}

/** Judges a backup as a replacement for the guest that has these settings. */
export async function judgeForGuest(
  probe: ClusterProbe,
  { listEntry, listing, config }: InspectedBackup,
  guest: GuestAddress,
  settings: RawRow,
): Promise<JudgedBackup | undefined> {
  const { api } = probe;
  const evidence = await readGuestEvidence(probe, guest, settings);
  const tests = await api.storedEvidence?.testedBackups(listEntry.vmid ?? guest.vmid);
  const saved = new Map([[listEntry.volume, toSavedContent(config)]]);
  return judgeBackups(listing, { ...evidence, saved, tests }).find(
    ({ volume }) => volume.volid === listEntry.volume,
  );
}

/** Blocks a backup that failed a test restore, or may share damage with another one. Rejects if the store fails. */
export async function damageFindings(
  api: ClusterApi,
  { listEntry, listing }: InspectedBackup,
): Promise<CheckResult[]> {
  const { volume, vmid } = listEntry;
  const tests = await api.storedEvidence?.testedBackups(vmid ?? undefined);
  const verdict = toListedBackups(listing, true, tests).find((backup) => backup.volume === volume)?.verdict;
  if (verdict === 'damaged') return [blocked('backup_corrupt', restoreMessages.testFailed({ volume }))];
  return verdict === 'doubtful'
    ? [blocked('backup_doubtful', restoreMessages.backupDoubtful({ volume }))]
    : [];
}

/** Returns the guest that has the backup's VMID, unless it is known to be an unrelated one. Rejects with `HttpFailure`. */
export async function findOriginal(
  probe: ClusterProbe,
  { listEntry, config }: InspectedBackup,
): Promise<GuestFacts | undefined> {
  const { guests, nodes } = await probe.facts();
  const guest = guests.get(listEntry.vmid ?? 0);
  if (guest?.kind !== listEntry.kind) return undefined;
  const node = nodes.find(({ name, online }) => name === guest.node && online === true);
  const current = node && (await orNull(probe.guestConfig(node.name, guest.kind, guest.vmid)));
  if (current == null) return guest;
  const saved = toGuestIdentity(parseGuestConfig(config.values));
  return mayBeCopyOf(saved, current) ? guest : undefined;
}
