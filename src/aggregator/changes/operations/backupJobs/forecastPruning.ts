import { groupBy } from '../../../../base/groupBy.ts';
import { redactText } from '../../../../base/redact.ts';
import type { PrunedBackup, RetentionPreview } from '../../../../contract/intent/jobChange.ts';
import { keepAll } from '../../../../contract/operate/retention.ts';
import { nextOccurrence, parseCalendarEvent } from '../../../../pve/calendarEvent.ts';
import type { BackupJobRecord } from '../../../../pve/clusterRecords.ts';
import { BackupOwners } from '../../backupOwners/backupOwners.ts';
import { applyRetention } from '../../guards/backups/applyRetention.ts';
import type { JobGuest } from '../../guards/backups/jobRetention.ts';
import { includesGuest, readRetention } from '../../guards/backups/jobRetention.ts';
import type { Pruning } from '../../guards/backups/previewPruning.ts';
import type { RetentionFacts } from '../../guards/backups/retentionRules.ts';
import { readTimeZone } from '../jobSchedule.ts';

/** Extends Proxmox's preview to the next runs, each of which adds a backup before it prunes. */

const forecastRuns = 30;

interface Run {
  readonly job: BackupJobRecord;
  readonly ctime: number;
  readonly retention: string;
}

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
    const { node, storage, retention } = pruning;
    const isShared = storages.some((row) => row.storage === storage && row.shared);
    const reportedZone = await readTimeZone(probe.api, node);
    const zone = reportedZone ?? 'UTC';
    const runs = listRuns(after, retention, zone, nowMs);
    const isKnown = reportedZone !== null && runs.length > 0;
    if (runs.length === 0) runs.push({ job: after, retention, ctime: Math.ceil(nowMs / 1000) });
    for (const job of enabled)
      runs.push(...listRuns(job, (await readRetention(probe.api, job, node)) ?? keepAll, zone, nowMs));
    runs.sort((a, b) => a.ctime - b.ctime);
    for (const guest of pruning.guests.filter((each) => pruning.allBackupsOf(each).length > 0)) {
      const jobs =
        isShared || guest.node === node ? [after, ...enabled.filter((job) => includesGuest(job, guest))] : [];
      const agrees = agreesWithProxmox(pruning, guest, zone);
      const backups = forecastGuest(
        pruning,
        guest,
        runs.filter(({ job }) => jobs.includes(job)),
        { zone, agrees },
      );
      guests.push(...(await toRows(owners, guest, isShared ? null : node, backups)));
      isExact &&= isKnown && agrees;
    }
  }
  return { guests: guests.sort((a, b) => a.vmid - b.vmid), isExact };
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

function listRuns(job: BackupJobRecord, retention: string, zone: string, nowMs: number): Run[] {
  const event = parseCalendarEvent(job.schedule ?? '');
  const runs: Run[] = [];
  let atMs = event && nextOccurrence(event, zone, nowMs);
  while (event !== null && atMs !== null && runs.length < forecastRuns) {
    runs.push({ job, retention, ctime: atMs / 1000 });
    atMs = nextOccurrence(event, zone, atMs);
  }
  return runs;
}

/** A backup server prunes in its own time zone, which its clients cannot read. */
function agreesWithProxmox({ backupsOf, retention }: Pruning, guest: JobGuest, zone: string): boolean {
  const backups = backupsOf(guest);
  const kept = new Set(applyRetention(backups, retention, zone));
  return backups.every((backup) => kept.has(backup) === (backup.mark === 'keep'));
}

/** The runs of other jobs count toward the next run of this one. */
function forecastGuest(
  pruning: Pruning,
  guest: JobGuest,
  runs: readonly Run[],
  { zone, agrees }: { readonly zone: string; readonly agrees: boolean },
): PrunedBackup[] {
  const existing = new Set(pruning.backupsOf(guest));
  const removals = new Map<string, Pick<PrunedBackup, 'removed_by_run' | 'removed_at'>>();
  let remaining: { readonly ctime: number }[] = [...existing];
  let runNumber = 1;
  for (const { job, ctime, retention } of runs) {
    if (existing.size === 0 || runNumber > forecastRuns) break;
    remaining = applyRetention([...remaining, { ctime }], retention, zone);
    const kept = new Set(remaining);
    for (const backup of existing) {
      if (kept.has(backup) && (agrees || backup.mark === 'keep')) continue;
      existing.delete(backup);
      removals.set(backup.volid, { removed_by_run: runNumber, removed_at: ctime });
    }
    if (job.id === pruning.job) runNumber += 1;
  }
  return pruning.allBackupsOf(guest).map(({ volid, ctime, mark }) => ({
    volume: volid,
    created_at: ctime,
    mark,
    removed_by_run: null,
    removed_at: null,
    ...removals.get(volid),
  }));
}
