import { groupBy } from '../../../../base/groupBy.ts';
import { redactText } from '../../../../base/redact.ts';
import type {
  BackupGroup,
  DeletableVolume,
  KeptVolume,
  ReclaimableSpace,
} from '../../../../contract/intent/reclaimableSpace.ts';
import type { PveVolume } from '../../../../pve/storageRecords.ts';
import type { Standing } from '../guards/volumes/backupStanding.ts';
import type { StorageScan } from '../guards/volumes/storageScan.ts';
import { judgeUnknownBackup } from '../guards/volumes/unknownBackupRules.ts';
import { backupGroupMessages as messages } from './backupGroupMessages.ts';
import { judgeVolume, toVerdict } from './judgeVolume.ts';
import { readStandings, rowKeyOf } from './readStandings.ts';

/** What can be deleted comes first. */
const verdictOrder: readonly BackupGroup['verdict'][] = [
  'deleted',
  'not_needed',
  'unknown_owner',
  'not_checked',
  'may_be_in_use',
  'lost',
  'in_use',
];

interface JudgedBackup {
  readonly volume: PveVolume;
  readonly standing: Standing;
  /** `null` if its standing alone keeps it. */
  readonly verdict: DeletableVolume | KeptVolume | null;
}

/**
 * Returns the fields of a list that show its backups by guest. Rejects with `HttpFailure`, and if the store fails.
 *
 * @param mayViewAll whether the caller may learn the names of other clusters' guests.
 */
export async function groupBackups(
  scan: StorageScan,
  list: ReclaimableSpace,
  mayViewAll: boolean,
): Promise<Pick<ReclaimableSpace, 'backup_groups' | 'optional_volumes' | 'kept'>> {
  const offered = new Map(list.volumes.map((row) => [row.volume, row]));
  const kept = new Map(list.kept.map((row) => [row.volume, row]));
  const judged: JudgedBackup[] = [];
  for (const [volume, found] of await readStandings(scan)) {
    const offer = offered.get(volume.volid);
    const { obstacle, doubt, ...owner } = found;
    const standing: Standing = offer === undefined ? found : { ...owner, verdict: 'deleted' };
    judged.push({ volume, standing, verdict: offer ?? (await judgeOptional(scan, volume, standing)) });
    const row = kept.get(volume.volid);
    // The rule that has kept it may know less about its guest.
    if (
      row !== undefined &&
      obstacle !== undefined &&
      (owner.verdict === 'in_use' || owner.verdict === 'lost')
    )
      kept.set(row.volume, { ...row, message: obstacle.text });
  }
  return {
    kept: [...kept.values()],
    optional_volumes: judged.flatMap(({ verdict }) =>
      verdict === null || 'code' in verdict || offered.has(verdict.volume) ? [] : verdict,
    ),
    backup_groups: [...groupBy(judged, ({ standing }) => rowKeyOf(standing)).values()]
      .flatMap((backups) => toGroup(backups, mayViewAll) ?? [])
      .sort(
        (a, b) =>
          verdictOrder.indexOf(a.verdict) - verdictOrder.indexOf(b.verdict) ||
          (b.size_bytes ?? 0) - (a.size_bytes ?? 0) ||
          a.vmid - b.vmid,
      ),
  };
}

async function judgeOptional(scan: StorageScan, volume: PveVolume, standing: Standing) {
  if (standing.obstacle !== undefined) return null;
  const ruling = await judgeUnknownBackup(scan, volume, standing);
  return ruling === null
    ? judgeVolume(scan, volume, scan.facts.guests.has(volume.vmid ?? 0))
    : toVerdict(scan, volume, ruling);
}

function toGroup(backups: readonly JudgedBackup[], mayViewAll: boolean): BackupGroup | null {
  const [newest] = backups.toSorted((a, b) => (b.volume.ctime ?? 0) - (a.volume.ctime ?? 0));
  if (newest === undefined) return null;
  const { verdict, guest, isElsewhere, obstacle } = newest.standing;
  const rows = backups.flatMap((backup) => backup.verdict ?? []);
  const kept = rows.filter((row) => 'code' in row);
  const label = verdict === 'in_use' && isElsewhere ? messages.inUseElsewhere() : messages[verdict]();
  const sizes = backups.flatMap(({ volume }) => volume.size ?? []);
  return {
    vmid: guest.vmid,
    kind: guest.kind,
    name: isElsewhere && !mayViewAll ? null : guest.name && redactText(guest.name),
    verdict,
    verdict_text: kept.length === 0 ? label : messages.withKept({ verdict: label, count: kept.length }),
    message: verdict === 'in_use' ? null : (obstacle?.text ?? kept[0]?.message ?? null),
    count: backups.length,
    size_bytes: sizes.length < backups.length ? null : sizes.reduce((sum, size) => sum + size, 0),
    newest_at: newest.volume.ctime,
    deletable: rows.flatMap((row) => ('code' in row ? [] : row.volume)).sort(),
  };
}
