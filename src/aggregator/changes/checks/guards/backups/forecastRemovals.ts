import type { PrunedBackup } from '../../../../../contract/intent/jobChange.ts';
import { keepAll } from '../../../../../contract/operate/retention.ts';
import { nextOccurrence, parseCalendarEvent } from '../../../../../pve/calendarEvent.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import { readTimeZone } from '../../../facts/cluster/readTimeZone.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { applyRetention } from './applyRetention.ts';
import { includesGuest, type JobGuest, readRetention } from './jobRetention.ts';
import type { Pruning } from './previewPruning.ts';

/** Extends Proxmox's preview to the next runs, each of which adds a backup before it prunes. */

const forecastRuns = 30;

interface Run {
  readonly job: BackupJobRecord;
  readonly ctime: number;
  readonly retention: string;
}

/** A job, with its preview on one node. */
export interface JobPruning {
  readonly job: BackupJobRecord;
  /** The other enabled jobs that may write to its storage. */
  readonly enabled: readonly BackupJobRecord[];
  readonly pruning: Pruning;
}

interface GuestForecast {
  readonly backups: PrunedBackup[];
  /** False if a schedule or a time zone is unknown, or if Proxmox's marks differ from the computed ones. */
  readonly isExact: boolean;
}

/** Returns a function that says when each backup of a guest is removed. None is, unless the runs reach the guest. */
export async function forecastRemovals(
  api: ClusterApi,
  { job, enabled, pruning }: JobPruning,
  nowMs: number,
): Promise<(guest: JobGuest, isReached: boolean) => GuestForecast> {
  const { node, retention } = pruning;
  const reportedZone = await readTimeZone(api, node);
  const zone = reportedZone ?? 'UTC';
  const runs = listRuns(job, retention, zone, nowMs);
  const isKnown = reportedZone !== null && runs.length > 0;
  if (runs.length === 0) runs.push({ job, retention, ctime: Math.ceil(nowMs / 1000) });
  for (const other of enabled)
    runs.push(...listRuns(other, (await readRetention(api, other, node)) ?? keepAll, zone, nowMs));
  runs.sort((a, b) => a.ctime - b.ctime);
  return (guest, isReached) => {
    const jobs = isReached ? [job, ...enabled.filter((other) => includesGuest(other, guest))] : [];
    const agrees = agreesWithProxmox(pruning, guest, zone);
    const own = runs.filter((run) => jobs.includes(run.job));
    return { backups: forecastGuest(pruning, guest, own, { zone, agrees }), isExact: isKnown && agrees };
  };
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
