import { groupBy } from '../../../../../base/groupBy.ts';
import { redactText } from '../../../../../base/redact.ts';
import type { PrunedBackup, RetentionPreview } from '../../../../../contract/intent/jobChange.ts';
import { parseCalendarEvent } from '../../../../../pve/calendarEvent.ts';
import { listKeptTimes } from '../../../checks/guards/backups/applyRetention.ts';
import { forecastRemovals } from '../../../checks/guards/backups/forecastRemovals.ts';
import type { JobGuest } from '../../../checks/guards/backups/jobRetention.ts';
import type { RetentionFacts } from '../../../checks/guards/backups/retentionRules.ts';
import { BackupOwners } from '../../../facts/backupOwners/backupOwners.ts';
import { readTimeZone } from '../../../facts/cluster/readTimeZone.ts';

/** Presents the forecast of a job's runs as the rows of its preview. */

interface Forecast {
  readonly guests: RetentionPreview['guests'];
  /** False if a schedule or a time zone is unknown, or if Proxmox's marks differ from the computed ones. */
  readonly isExact: boolean;
}

/** Returns what stays and what goes for each guest that has backups. Rejects with `HttpFailure`. */
export async function forecastPruning(
  { probe, after, enabled, prunings }: RetentionFacts,
  nowMs: number,
): Promise<Forecast> {
  const { storages } = await probe.facts();
  const guests: Forecast['guests'] = [];
  const owners = new BackupOwners(probe, prunings[0]?.node ?? '');
  let isExact = true;
  for (const pruning of prunings) {
    const { node, storage } = pruning;
    const isShared = storages.some((row) => row.storage === storage && row.shared);
    const forecastOf = await forecastRemovals(probe.api, { job: after, enabled, pruning }, nowMs);
    for (const guest of pruning.guests.filter((each) => pruning.allBackupsOf(each).length > 0)) {
      const forecast = forecastOf(guest, isShared || (after.node ?? guest.node) === node);
      guests.push(...(await toRows(owners, guest, isShared ? null : node, forecast.backups)));
      isExact &&= forecast.isExact;
    }
  }
  return { guests: guests.sort((a, b) => a.vmid - b.vmid), isExact };
}

/** Returns the ages, in seconds, of the backups that a guest of the job has in the long run. */
export async function listKeptAges(
  { probe, after }: RetentionFacts,
  retention: string | null,
  node: string,
  nowMs: number,
): Promise<number[]> {
  const event = parseCalendarEvent(after.schedule ?? '');
  if (event === null || retention === null) return [];
  const zone = (await readTimeZone(probe.api, node)) ?? 'UTC';
  return listKeptTimes(retention, event, zone, nowMs).map((atMs) => Math.round((nowMs - atMs) / 1000));
}

/** Proxmox prunes all backups of a VMID together, but each guest that has had it gets its own row. */
async function toRows(
  owners: BackupOwners,
  { vmid, kind, name }: JobGuest,
  node: string | null,
  all: readonly PrunedBackup[],
): Promise<Forecast['guests']> {
  const earlierNames = new Map<PrunedBackup, string | null>();
  for (const backup of all) {
    const series = await owners.findStray({ vmid, kind, volid: backup.volume, ctime: backup.created_at });
    if (series !== undefined) earlierNames.set(backup, series.identity.name);
  }
  return [...groupBy(all, (backup) => earlierNames.get(backup))].map(([earlier, backups]) => {
    const kept = backups.filter((backup) => backup.removed_by_run !== 1);
    return {
      vmid,
      kind,
      ...(earlier === undefined ? { name } : { name: earlier && redactText(earlier), is_other_guest: true }),
      node,
      kept: kept.length,
      removed: backups.length - kept.length,
      oldest_kept_at: kept[0]?.created_at ?? null,
      backups,
    };
  });
}
