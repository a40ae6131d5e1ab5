import { shellLine } from '../../../base/shellLine.ts';
import type { BackupJob } from '../../../contract/model/storage/backupStatus.ts';
import { defaultBackupSchedule } from '../../../contract/operate/guest/backupJobs.ts';
import type { ActionButton } from '../../../contract/pageElements.ts';
import { commandButtons, operationButton, presetButton } from '../../text/operationButtons.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmMessages } from '../alarmMessages.ts';

/** The buttons that get guests into a backup job. */

type Records = Pick<AlarmContext['source'], 'guest' | 'guestId' | 'nodeId' | 'storage' | 'storageId'>;

const maxGuests = 100;

/** Returns whether a storage is known to work on a node. */
export function isStorageUsable(
  records: Records,
  clusterId: string,
  name: string,
  node: string | null,
): boolean {
  const storage =
    records.storage(records.storageId(clusterId, name, node)) ??
    records.storage(records.storageId(clusterId, name, null));
  return storage !== undefined && !storage.unresponsiveNodes.includes(node ?? '');
}

/** Returns whether a guest on this node can be added to a job. */
function takesGuest(job: BackupJob, node: string | null | undefined): boolean {
  return job.state !== 'disabled' && job.pool === undefined && !job.isRootOnly && (job.node ?? node) === node;
}

/**
 * Returns the remedies for guests that are in no enabled job, the best first: enabling their job, adding them to one,
 * creating one, and a command for `root`. That command creates a job, because one that edits a job's list of guests
 * would overwrite later changes.
 */
export function backupJobButtons(
  records: Records,
  clusterId: string,
  jobs: readonly BackupJob[],
  vmids: readonly number[],
): ActionButton[] {
  const shown = vmids.slice(0, maxGuests);
  const [first] = shown;
  if (first === undefined) return [];
  const idOf = (vmid: number): string => records.guestId(clusterId, vmid);
  const nodeOf = (vmid: number) => records.guest(idOf(vmid))?.node;
  const works = ({ storage }: BackupJob, vmid = first): boolean =>
    storage === null || isStorageUsable(records, clusterId, storage, nodeOf(vmid) ?? null);
  const [enable] = jobs.flatMap((paused) => {
    const vmid = paused.uncoveredVmids?.find((candidate) => shown.includes(candidate));
    if (vmid === undefined || paused.isRootOnly || !works(paused, vmid)) return [];
    // If its other guests have a new job to the same storage, it was replaced rather than paused.
    const isReplaced =
      paused.guestCount > (paused.uncoveredVmids?.length ?? 0) &&
      jobs.some(({ state, storage }) => state !== 'disabled' && storage === paused.storage);
    return { isReplaced, button: presetButton('enable_backup_job', [idOf(vmid)], { job: paused.id }) };
  });
  const ids = shown.filter((vmid) => jobs.some((job) => takesGuest(job, nodeOf(vmid)))).map(idOf);
  const [job, otherJob] = jobs.filter((each) => shown.some((vmid) => takesGuest(each, nodeOf(vmid))));
  const add =
    job !== undefined && otherJob === undefined
      ? presetButton('add_to_backup_job', ids, { job: job.id })
      : operationButton('add_to_backup_job', ids);
  const storage = jobs.find((each) => each.storage !== null && works(each))?.storage ?? 'local';
  const node = nodeOf(first);
  const command = shellLine`pvesh create /cluster/backup --id ${`backup-${first}`} --vmid ${shown.join(',')} --storage ${storage} --schedule ${defaultBackupSchedule} --compress zstd --prune-backups keep-all=1`;
  return [
    ...(enable?.isReplaced === false ? [enable.button] : []),
    ...(job === undefined ? [] : [add]),
    operationButton('create_backup_job', shown.map(idOf)),
    ...(enable?.isReplaced ? [enable.button] : []),
    ...(node == null
      ? []
      : commandButtons(records.nodeId(clusterId, node), command, alarmMessages.runAsRoot())),
  ];
}
