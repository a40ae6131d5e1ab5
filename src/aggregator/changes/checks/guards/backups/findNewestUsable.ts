import { orNull } from '../../../../../http/orNull.ts';
import { readBackupListing } from '../../../../collect/backups/backupListing.ts';
import { judgeBackups } from '../../../../collect/backups/judgeBackups.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import type { ListedArchive } from './listEndangered.ts';

/**
 * Returns the newest usable one among the backups of one guest, which are newest first. A backup that cannot be judged
 * counts if no other does, because another host may hold its key.
 */
export async function findNewestUsable<Backup extends ListedArchive>(
  api: ClusterApi,
  location: { readonly node: string; readonly storage: string },
  backups: readonly Backup[],
): Promise<Backup | undefined> {
  const vmid = backups[0]?.vmid;
  const listing = vmid === undefined ? null : await orNull(readBackupListing(api, location, vmid));
  if (listing === null) return backups[0];
  const volids = new Set(backups.map(({ volid }) => volid));
  const judged = judgeBackups(
    { ...listing, volumes: listing.volumes.filter(({ volid }) => volids.has(volid)) },
    { isPresumedOwn: true, tests: await api.storedEvidence?.testedBackups(vmid) },
  );
  const verdicts = new Map(judged.map(({ volume, verdict }) => [volume.volid, verdict]));
  const hasVerdict = ({ volid }: Backup, ...wanted: string[]): boolean =>
    wanted.includes(verdicts.get(volid) ?? 'unknown');
  return (
    backups.find((backup) => hasVerdict(backup, 'usable')) ??
    backups.find((backup) => hasVerdict(backup, 'unknown', 'needsKey', 'doubtful'))
  );
}
