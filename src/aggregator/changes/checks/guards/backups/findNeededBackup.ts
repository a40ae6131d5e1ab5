import { forEachBounded } from '../../../../../base/forEachBounded.ts';
import { groupBy } from '../../../../../base/groupBy.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { explain } from '../../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { inspectBackups } from '../../../../collect/backups/backupEvidence.ts';
import { backupKindOf, readBackupListing } from '../../../../collect/backups/backupListing.ts';
import { judgeBackups } from '../../../../collect/backups/judgeBackups.ts';
import { readHolder } from '../../../facts/backupOwners/readSubject.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readTaskHistory } from '../../../facts/cluster/taskHistory.ts';
import { isLeftToRoot, lacksPrivilege } from '../../feasibility/privilegeFindings.ts';
import { checkMessages } from '../../findings/findingMessages.ts';
import { reportUnchecked } from '../notChecked.ts';
import { type Refusal, refuse } from '../rules.ts';
import { forecastRemovals, type JobPruning } from './forecastRemovals.ts';
import type { JobGuest } from './jobRetention.ts';
import { neededMessages as messages } from './neededMessages.ts';
import { findNeed, type GuestBackups } from './neededRules.ts';
import type { Pruning } from './previewPruning.ts';

/** Applies the rule for needed backups to the next run of a job. Functions reject with `HttpFailure`. */

const maxConcurrentReads = 4;

/** The code of a refusal that ends when the backup is protected or no longer needed. */
export const backupNeededCode = 'backup_needed';

/** The backups of one guest that the next run removes, newest first. */
interface Loss {
  readonly guest: JobGuest;
  readonly backups: readonly { readonly volid: string; readonly ctime: number }[];
}

/** Refuses if the next run of a job would remove a backup that is still needed, once the run reaches its guest. */
export async function findNeededBackup(probe: ClusterProbe, facts: JobPruning): Promise<Refusal | null> {
  const losses = await listLosses(probe, facts);
  if (losses.length === 0) return null;
  const judge = await createJudge(probe, facts.pruning);
  const refusals = new Map<Loss, Refusal>();
  await forEachBounded(losses, maxConcurrentReads, async (loss) => {
    const refusal = refusals.size > 0 ? null : await checkLoss(probe, facts.pruning, loss, judge);
    if (refusal !== null) refusals.set(loss, refusal);
  });
  return losses.flatMap((loss) => refusals.get(loss) ?? [])[0] ?? null;
}

async function listLosses({ api }: ClusterProbe, facts: JobPruning): Promise<Loss[]> {
  const { guests, backupsOf, node } = facts.pruning;
  const candidates = guests.filter((guest) => backupsOf(guest).length > 0);
  if (candidates.length === 0) return [];
  const time = (await orNull(pveApi.nodeTime.read(api, { node })))?.time;
  // Without the node's time, the next run may remove any backup.
  const forecastOf = time == null ? null : await forecastRemovals(api, facts, time * 1000);
  return candidates
    .map((guest) => {
      const forecast = forecastOf?.(guest, true).backups;
      const kept = new Set(forecast?.flatMap(({ volume, removed_by_run: run }) => (run === 1 ? [] : volume)));
      return {
        guest,
        backups: backupsOf(guest)
          .filter(({ volid }) => !kept.has(volid))
          .reverse(),
      };
    })
    .filter(({ backups }) => backups.length > 0);
}

/** Returns a function that judges a guest's backups. All guests share one list of the storage. */
async function createJudge(probe: ClusterProbe, { node, storage, guests }: Pruning) {
  const { api } = probe;
  const onlyVmid = guests.length === 1 ? guests[0]?.vmid : undefined;
  const all = await orNull(readBackupListing(api, { node, storage }, onlyVmid));
  const byGuest = groupBy(all?.volumes ?? [], (volume) => `${backupKindOf(volume)}/${volume.vmid}`);
  return async (guest: JobGuest): Promise<GuestBackups> => {
    const volumes = byGuest.get(`${guest.kind}/${guest.vmid}`);
    const holder = volumes && (await readHolder(probe, guest, await readTaskHistory(probe)));
    if (all === null || volumes === undefined || !holder) return { guest, judged: [], usable: undefined };
    const listing = { ...all, volumes };
    const tests = await api.storedEvidence?.testedBackups(guest.vmid);
    const judged = judgeBackups(listing, await inspectBackups(api, holder, [listing], { tests }));
    return { guest, judged, usable: judged.find(({ verdict }) => verdict === 'usable')?.volume };
  };
}

async function checkLoss(
  probe: ClusterProbe,
  { job, retention, storage }: Pruning,
  { guest, backups }: Loss,
  judge: (guest: JobGuest) => Promise<GuestBackups>,
): Promise<Refusal | null> {
  const refuseFor = (code: string, volume: string, reason: string): Refusal =>
    refuse(code, messages.nextRunRemoves({ job, retention, volume }), reason);
  // A guest that is yet to be created has no backups of its own.
  const own = (await probe.facts()).guests.has(guest.vmid) ? await judge(guest) : undefined;
  const removed = new Set(backups.map(({ volid }) => volid));
  for (const backup of backups) {
    const need = await findNeed({ probe, backup, by: 'job', removed, readBackups: own && (async () => own) });
    if (need !== null) return refuseFor(backupNeededCode, backup.volid, need.text);
  }
  if (own === undefined || own.usable !== undefined) return null;
  const verdicts = new Map(own.judged.map(({ volume, verdict }) => [volume.volid, verdict]));
  const unjudged = backups.find(({ volid }) => (verdicts.get(volid) ?? 'unknown') === 'unknown');
  if (unjudged === undefined) return null;
  const code = 'retention_unknown';
  const text = messages.usabilityHidden({ storage });
  const storagePath = `/storage/${storage}`;
  for (const [path, privilege] of [
    [`/vms/${guest.vmid}`, 'VM.Backup'],
    [storagePath, 'Datastore.AllocateSpace'],
  ] as const) {
    if (await isLeftToRoot(probe, path, privilege, explain(checkMessages.pruningUnchecked.finding(), text)))
      return null;
    if (await lacksPrivilege(probe, path, [privilege]))
      return reportUnchecked(probe.api, {
        finding: checkMessages.pruningUnchecked.finding(),
        code,
        text,
        needs: { 'VM.Backup': '/vms', 'Datastore.AllocateSpace': storagePath },
      });
  }
  return refuseFor(code, unjudged.volid, messages.usabilityUnread({ guest: guestLabel(guest) }));
}
