import type { OperationOptions } from '../../../../../contract/operate/operations.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { guestPath } from '../../../../../pve/api/paths.ts';
import { selectionWithout } from '../../../../../pve/backupSelection.ts';
import type { PveParams } from '../../../../../pve/pveClient.ts';
import { includesGuest } from '../../../checks/guards/backups/jobRetention.ts';
import { findMissingImages } from '../../../checks/restore/missingFiles.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { permissionFor } from '../../../facts/intentActor.ts';
import { backupJobStepMessages } from '../backupJobs/backupJobStepMessages.ts';
import { editsBackupJob, findEditBlocker, findLostEdit, readJob } from '../backupJobs/jobChecks.ts';
import { guestStepMessages } from '../guestStepMessages.ts';
import { type GuestSubject, guests } from '../guestSubject.ts';
import type { Operation } from '../operation.ts';

/** The operations that put back the settings of a recovered guest, or take its original out of service. */

const immediateEdit = {
  subjectKind: guests,
  taskTypes: [],
  isIdempotent: true,
  blocker: () => null,
} as const;

async function readBootChanges(
  { node, kind, vmid }: GuestSubject,
  { start_at_boot: startsAtBoot, eject_missing: shouldEject }: OperationOptions<'set_boot'>,
  api: ClusterApi,
): Promise<{ readonly changes: PveParams; readonly digest: string | null }> {
  const probe = new ClusterProbe(api);
  const { values, digest } = await probe.guestConfig(node, kind, vmid);
  const drives = shouldEject === true ? await findMissingImages(probe, node, values) : [];
  const changes = Object.fromEntries(drives.map((key) => [key, 'none,media=cdrom']));
  if (startsAtBoot === (values.onboot !== '1')) changes.onboot = startsAtBoot ? '1' : '0';
  return { changes, digest };
}

export const setBoot: Operation<GuestSubject, OperationOptions<'set_boot'>> = {
  ...immediateEdit,
  extraPermission: ({ kind }) => permissionFor('update', kind),
  successMessage: () => guestStepMessages.configured(),
  noOpMessage: () => guestStepMessages.alreadyConfigured(),
  isInDesiredState: async (guest, options, api) =>
    Object.keys((await readBootChanges(guest, options, api)).changes).length === 0,
  async call(guest, options, { api }) {
    const { changes, digest } = await readBootChanges(guest, options, api);
    const path = `${guestPath(guest.node, guest.kind, guest.vmid)}/config`;
    return { method: 'PUT', path, params: { ...changes, ...(digest !== null && { digest }) } };
  },
};

export const removeFromBackupJob: Operation<GuestSubject, OperationOptions<'remove_from_backup_job'>> = {
  ...immediateEdit,
  ...editsBackupJob,
  successMessage: backupJobStepMessages.notInJob,
  noOpMessage: backupJobStepMessages.notInJob,
  async isInDesiredState(guest, options, api) {
    const { job } = await readJob(api, options.job);
    return job === undefined || job.enabled === false || !includesGuest(job, { ...guest, pool: job.pool });
  },
  async blocker(_guest, options, api) {
    const { job } = await readJob(api, options.job);
    if (job?.pool) return { code: 'job_selects_pool', message: backupJobStepMessages.cannotExclude(options) };
    return job === undefined ? null : findEditBlocker(new ClusterProbe(api), job);
  },
  async call({ vmid, node }, options, { api }) {
    const { job } = await readJob(api, options.job);
    if (job === undefined || job.pool)
      throw new HttpFailure('unexpectedShape', node, backupJobStepMessages.overwritten(options));
    // Proxmox rejects a job without guests.
    const params = selectionWithout(job, [vmid]) ?? { enabled: 0 };
    return { method: 'PUT', path: `/cluster/backup/${job.id}`, params };
  },
  findFailure: (_guest, { job }, _api, sent) => findLostEdit(job, sent),
};
