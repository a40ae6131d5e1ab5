import { guestLabel } from '../../../../../contract/guestName.ts';
import type { Effect } from '../../../../../contract/operate/effects.ts';
import { keepAll, keepsAtLeast } from '../../../../../contract/operate/retention.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { selectionOfJob } from '../../../../../pve/backupSelection.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import { mayBeSameStorage } from '../../../../collect/backups/scheduledJob.ts';
import type { ClusterFacts } from '../../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { listsAllGuests } from '../../../facts/cluster/volumeUse.ts';
import { checkMessages } from '../../findings/findingMessages.ts';
import { guardMessages } from '../guardMessages.ts';
import { reportUnchecked } from '../notChecked.ts';
import { firstRefusal, type Refusal, type Rules } from '../rules.ts';
import { findExposedBackups } from './findExposedBackups.ts';
import { findNeededBackup } from './findNeededBackup.ts';
import { findSharedDirectory } from './findSharedDirectory.ts';
import { guardResumedJob } from './guardResumedJob.ts';
import {
  includesGuest,
  type JobGuest,
  keepsAll,
  mayIncludeGuest,
  type PruningJob,
  readRetention,
} from './jobRetention.ts';
import { listPlaces, type Pruning, previewPruning } from './previewPruning.ts';
import { pruningMessages as messages } from './pruningMessages.ts';

interface JobFacts {
  readonly probe: ClusterProbe;
  readonly job: BackupJobRecord;
  readonly guests: readonly JobGuest[];
  /** The other jobs that may write to its storage. */
  readonly enabled: readonly BackupJobRecord[];
  readonly disabled: readonly BackupJobRecord[];
}

/** Proxmox prunes by guest and storage, so even a job that removes nothing pushes another's backups out of `keep-last`. */
export const jobRules = {
  sharedDirectory: ({ probe, job, guests }) => findSharedDirectory(probe.api, job, guests),
  async sharedRetention({ probe, job, guests, enabled }) {
    for (const other of enabled) {
      // Jobs for different nodes never back up a guest at the same time.
      const guest = guests.find(
        (each) => (job.node ?? each.node) === each.node && includesGuest(other, each),
      );
      if (guest === undefined || (await bothKeepAll(probe, job, other, guest))) continue;
      const message = messages.sharedRetention({ other: other.id, guest: guestLabel(guest) });
      return { code: 'shared_retention', message };
    }
    return null;
  },
  async poolHidden({ probe, job, guests, enabled, disabled }) {
    const guest = guests.find(({ pool }) => pool === null);
    for (const { pool, ...other } of [...enabled, ...disabled]) {
      if (!guest || !pool || (await probe.holdsPrivilege(`/pool/${pool}`, 'Pool.Audit'))) continue;
      if (!(await bothKeepAll(probe, job, other, guest)))
        return { code: 'retention_unknown', message: messages.poolHidden({ other: other.id, pool }) };
    }
    return null;
  },
  async pruning(facts): Promise<Refusal | null> {
    const { probe, job, guests } = facts;
    // Guests must be able to get a job while another node is down.
    const places = listPlaces(await probe.facts(), job, guests, { skipsUnavailable: true });
    for (const [node, members] of places) {
      const pruning = await previewPruning(probe.api, job, node, members);
      if (pruning === null) continue;
      const refusal = 'code' in pruning ? pruning : await firstRefusal(pruningRules, { ...facts, pruning });
      if (refusal !== null) return refusal;
    }
    return null;
  },
} satisfies Rules<JobFacts>;

/** Why a job's retention must not apply to the backups that one node lists. */
export const pruningRules = {
  // Enabling a job also affects the guests that the caller could not list.
  async membersHidden({ probe, job, guests }) {
    if (job.enabled !== false) return null;
    return findHiddenMembers(probe, job, guests);
  },
  otherGuestsBackups: ({ probe, pruning }) => findExposedBackups(probe, pruning),
  removesBackups({ pruning: { guests, backupsOf, ...params } }) {
    for (const guest of guests) {
      const count = backupsOf(guest).filter(({ mark }) => mark === 'remove').length;
      if (count === 0) continue;
      const message = messages.wouldPrune({ ...params, guest: guestLabel(guest), count });
      return { code: 'shorter_retention', message };
    }
    return null;
  },
  async shorterThanDisabledJob({ probe, job, disabled, pruning: { guests, backupsOf, node, ...params } }) {
    for (const other of disabled) {
      const guest = guests.find((each) => includesGuest(other, each) && backupsOf(each).length > 0);
      if (guest === undefined) continue;
      const kept = await readRetention(probe.api, other, node, { needsProof: job.remove != null });
      if (keepsAtLeast(params.retention, kept ?? keepAll)) continue;
      const message = messages.wouldShorten({ ...params, guest: guestLabel(guest), other: other.id });
      return { code: 'shorter_retention', message };
    }
    return null;
  },
  stillNeeded: (facts) => findNeededBackup(facts.probe, facts),
} satisfies Rules<JobFacts & { readonly pruning: Pruning }>;

/** Refuses a job that may select more guests than the listed ones. */
export async function findHiddenMembers(
  probe: ClusterProbe,
  job: BackupJobRecord,
  listed: readonly JobGuest[],
): Promise<Refusal | null> {
  const { vmids, pool } = selectionOfJob(job);
  const code = 'retention_unknown';
  if (pool !== null && !(await probe.holdsPrivilege(`/pool/${pool}`, 'Pool.Audit')))
    return { code, message: messages.poolMembersHidden({ job: job.id, pool }) };
  const seesAll = (vmids.length > 0 && vmids.length === listed.length) || (await listsAllGuests(probe));
  return seesAll ? null : { code, message: messages.membersHidden({ job: job.id }) };
}

/** Returns the guests that a job selects on any node, and so those whose backups it can remove. */
export function listSelected(facts: ClusterFacts, job: BackupJobRecord): JobGuest[] {
  return [...facts.guests.values()]
    .map((guest) => ({ ...guest, node: guest.node ?? '' }))
    .filter((guest) => mayIncludeGuest(facts, job, guest))
    .sort((a, b) => a.vmid - b.vmid);
}

/** Returns the guests that a job would back up now. */
export async function listMembers(probe: ClusterProbe, job: BackupJobRecord): Promise<JobGuest[]> {
  return listSelected(await probe.facts(), job).filter((guest) => includesGuest(job, guest));
}

/** Returns why a job must not start to back up a guest, and so to prune its backups. Rejects with `HttpFailure`. */
export async function guardScheduledBackups(
  probe: ClusterProbe,
  subject: Omit<JobGuest, 'pool'>,
  by: Extract<Effect, { kind: 'scheduleBackups' }>['by'],
): Promise<Refusal | null> {
  if ('pool' in by) return guardPoolJobs(probe, { ...subject, pool: by.pool });
  const guest = { ...subject, pool: (await probe.facts()).guests.get(subject.vmid)?.pool ?? null };
  const jobs = await pveApi.backupJobs.readAll(probe.api);
  const job = jobs.find(({ id }) => id === by.job);
  if (job === undefined) return null;
  if (job.enabled !== false) return guardBackupJob(probe, job, jobs, [guest]);
  return guardResumedJob(job, listSelected(await probe.facts(), job), by.without ?? [], (edited, members) =>
    guardBackupJob(probe, edited, jobs, members),
  );
}

function guardBackupJob(
  probe: ClusterProbe,
  job: BackupJobRecord,
  allJobs: readonly BackupJobRecord[],
  guests: readonly JobGuest[],
): Promise<Refusal | null> {
  return firstRefusal(jobRules, { probe, job, guests, ...jobsBeside(job, allJobs) });
}

/** Returns the other jobs that may write to a job's storage. */
export function jobsBeside(
  job: PruningJob,
  allJobs: readonly BackupJobRecord[],
): Pick<JobFacts, 'enabled' | 'disabled'> {
  const others = allJobs.filter(
    ({ id, dumpdir, storage }) => id !== job.id && !dumpdir && mayBeSameStorage(job.storage, storage),
  );
  return {
    enabled: others.filter((other) => other.enabled !== false),
    disabled: others.filter((other) => other.enabled === false),
  };
}

/** Applies {@link guardBackupJob} to the jobs of the pool that a guest joins. A token for one pool cannot list those. */
async function guardPoolJobs(probe: ClusterProbe, guest: JobGuest): Promise<Refusal | null> {
  const jobs = await pveApi.backupJobs.readAll(probe.api).catch((error: unknown) => {
    if (error instanceof HttpFailure && error.httpStatus === 403) return null;
    throw error;
  });
  if (jobs === null)
    return reportUnchecked(probe.api, {
      finding: checkMessages.pruningUnchecked.finding(),
      code: 'retention_unknown',
      text: guardMessages.poolJobsHidden({ pool: guest.pool ?? '' }),
      needs: { 'Sys.Audit': '/' },
    });
  // The jobs of one pool already share their retention for all of its guests.
  const others = jobs.filter(({ pool }) => pool !== guest.pool);
  for (const job of jobs.filter(({ pool }) => pool === guest.pool)) {
    if (job.enabled === false || job.dumpdir || !mayIncludeGuest(await probe.facts(), job, guest)) continue;
    // A job for all guests beside one for a pool is a common setup, which is accepted if they keep the same periods.
    const retention = await readRetention(probe.api, job, guest.node);
    const differing: BackupJobRecord[] = [];
    for (const other of others)
      if (
        retention === null ||
        retention.includes('keep-last') ||
        !selectionOfJob(other).all ||
        (await readRetention(probe.api, other, guest.node, { needsProof: job.remove != null })) !== retention
      )
        differing.push(other);
    const refusal = await guardBackupJob(probe, job, differing, [guest]);
    if (refusal !== null) return refusal;
  }
  return null;
}

async function bothKeepAll({ api }: ClusterProbe, job: PruningJob, other: PruningJob, { node }: JobGuest) {
  return (await keepsAll(api, job, node)) && keepsAll(api, other, node);
}
