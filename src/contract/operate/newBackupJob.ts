import { keepAll, normalizeRetention } from './retention.ts';

/** The settings of a job to create. Without `all` and `pool`, it has a list of guests. */
export type NewBackupJob = {
  readonly storage: string;
  readonly schedule: string;
  readonly job?: string | undefined;
  readonly retention?: string | undefined;
  readonly all?: boolean | undefined;
  readonly exclude?: string | undefined;
  readonly pool?: string | undefined;
};

/** Returns the parameters with which Proxmox creates a job, apart from its ID and compression. */
export function newJobParams(job: NewBackupJob, vmids: readonly number[]): Record<string, string | number> {
  return {
    ...selectionParams(job, vmids),
    storage: job.storage,
    schedule: job.schedule,
    mode: 'snapshot',
    // Without its own retention, the job would apply that of the storage to all of the guest's backups there.
    'prune-backups': normalizeRetention(job.retention ?? keepAll),
    'notes-template': '{{guestname}}',
  };
}

function selectionParams(
  { all, exclude, pool }: NewBackupJob,
  vmids: readonly number[],
): Record<string, string | number> {
  if (all === true) return exclude === undefined ? { all: 1 } : { all: 1, exclude };
  return pool === undefined ? { vmid: vmids.join(',') } : { pool };
}
