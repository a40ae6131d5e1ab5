import { holdsGuestData, parseDisk, parseDisks } from '../../../../base/guestDisk.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { type ScheduledJob, selectsGuest, toScheduledJob } from '../../../collect/backups/scheduledJob.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { type CheckResult, note, warning } from '../findings/checkResult.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import { isMoving } from './guestRecords.ts';
import type { GuestSetup, GuestTransition } from './guestTransitions.ts';
import { type ClusterEffect, toConsequence } from './proposal.ts';

/** Finds the guests and disks that backups will no longer include. */

interface EnabledJobs {
  readonly jobs: readonly ScheduledJob[];
  /** The jobs for a pool whose members the token cannot see. */
  readonly opaqueJobs: readonly ScheduledJob[];
}

/** Compares the jobs that select each guest, and the disks that its backups contain. */
export async function compareBackups(
  transitions: readonly GuestTransition[],
  probe: ClusterProbe,
  nowMs: number,
): Promise<ClusterEffect[]> {
  const jobs = transitions.some(mayLeaveJob) ? await readEnabledJobs(probe, nowMs) : null;
  return transitions.flatMap((guest) =>
    [...(mayLeaveJob(guest) ? jobFindings(guest, jobs) : []), ...diskFindings(guest)].map((finding) =>
      toConsequence('backup', guest.vmid, finding),
    ),
  );
}

function mayLeaveJob(guest: GuestTransition): guest is GuestTransition & { readonly before: GuestSetup } {
  return guest.before !== null && (isMoving(guest) || guest.before.pool !== guest.after.pool);
}

async function readEnabledJobs(probe: ClusterProbe, nowMs: number): Promise<EnabledJobs | null> {
  const records = await probe.backupJobs();
  if (records === null) return null;
  const jobs = records.map((record) => toScheduledJob(record, nowMs)).filter(({ isEnabled }) => isEnabled);
  const opaqueJobs: ScheduledJob[] = [];
  for (const job of jobs) {
    const { pool } = job.selection;
    if (pool !== null && !(await probe.holdsPrivilege(`/pool/${pool}`, 'Pool.Audit'))) opaqueJobs.push(job);
  }
  return { jobs, opaqueJobs };
}

function jobFindings(
  transition: GuestTransition & { readonly before: GuestSetup },
  enabled: EnabledJobs | null,
): CheckResult[] {
  const { vmid, before, after } = transition;
  const guest = guestLabel(transition);
  if (enabled === null) return [warning('backup_jobs_unknown', messages.backupJobsUnknown.finding())];
  const jobsOf = ({ node, pool }: GuestSetup) =>
    enabled.jobs.filter((job) => selectsGuest(job, { vmid, node, pool }));
  const old = jobsOf(before);
  const next = jobsOf(after);
  const left = old.filter((job) => !next.includes(job));
  const changesPool = before.pool !== after.pool;
  const opaqueJobs = before.pool === null ? enabled.opaqueJobs : [];
  const field = changesPool ? 'pool' : null;
  if (left.length === 0) {
    const mayLeave = opaqueJobs.some(({ node }) => node === before.node || (changesPool && node === null));
    return mayLeave ? [warning('backup_jobs_unknown', messages.poolHidden.finding({ guest }), field)] : [];
  }
  const params = { guest, jobs: idsOf(left), count: left.length };
  if (next.length === 0) {
    const describe = opaqueJobs.length > 0 && !changesPool ? messages.mayLoseLastJob : messages.losesLastJob;
    return [warning('backup_job_lost', describe.finding(params), field)];
  }
  const report = next.length < old.length ? warning : note;
  return [
    report('backup_job_changed', messages.leavesJob.finding({ ...params, remaining: idsOf(next) }), field),
  ];
}

function idsOf(jobs: readonly ScheduledJob[]): string {
  return jobs.map(({ id }) => id).join(', ');
}

function diskFindings(transition: GuestTransition): CheckResult[] {
  const previous = transition.before?.config;
  if (previous == null) return [];
  return parseDisks(transition.after.config ?? {})
    .filter((disk) => holdsGuestData(disk) && !disk.isBackedUp)
    .flatMap(({ key }) => {
      const params = { guest: guestLabel(transition), disk: key };
      const old = previous[key];
      if (old === undefined)
        return note('backup_omits_disk', messages.newDiskOmitted.finding(params), 'disks');
      return parseDisk(key, old).isBackedUp
        ? warning('backup_omits_disk', messages.diskOmitted.finding(params), 'disks')
        : [];
    });
}
