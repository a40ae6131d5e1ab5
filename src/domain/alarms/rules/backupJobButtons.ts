import { joinSentences } from '../../../base/text.ts';
import type { BackupJob } from '../../../contract/model/storage/backupStatus.ts';
import { defaultBackupSchedule } from '../../../contract/operate/guest/backupJobs.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { lostMountsOf } from '../../model/dependencies.ts';
import type { RelatedRecordLookup } from '../../model/relatedRecordLookup.ts';
import { operationButton, presetButton, rootButton } from '../../text/operationButtons.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { proposeJobRetention, proposeJobStorage, storageOn, writesToSystemDisk } from './jobStorage.ts';

/** The buttons that get guests into a backup job. */

const maxGuests = 100;

/** Returns whether a storage is known to work on a node. */
export function isStorageUsable(
  records: RelatedRecordLookup,
  clusterId: string,
  name: string,
  node: string | null,
): boolean {
  const storage = storageOn(records, clusterId, name, node);
  const isMounted = lostMountsOf(records.cluster(clusterId), name, node).length === 0;
  return storage !== undefined && !storage.unresponsiveNodes.includes(node ?? '') && isMounted;
}

/** Returns whether a guest on this node can be added to a job. */
function takesGuest(job: BackupJob, node: string | null | undefined): boolean {
  return job.state !== 'disabled' && job.pool === undefined && !job.isRootOnly && (job.node ?? node) === node;
}

/**
 * Returns the remedies for guests that are in no enabled job, the best first: enabling their job, adding them to one,
 * creating one, and the best of these as a command for `root`. None of them writes to a system disk.
 */
export function backupJobButtons(
  records: RelatedRecordLookup,
  clusterId: string,
  jobs: readonly BackupJob[],
  vmids: readonly number[],
): ActionButton[] {
  const idOf = (vmid: number): string => records.guestId(clusterId, vmid);
  const nodeOf = (vmid: number) => records.guest(idOf(vmid))?.node;
  // Each of these operations reads the guest from its node.
  const shown = vmids
    .filter((vmid) => !records.isOffline(clusterId, nodeOf(vmid) ?? null))
    .slice(0, maxGuests);
  if (shown.length === 0) return [];
  const works = ({ storage }: BackupJob, vmid: number): boolean =>
    storage === null || isStorageUsable(records, clusterId, storage, nodeOf(vmid) ?? null);
  const sparesSystemDisk = ({ storage }: BackupJob, vmid: number): boolean =>
    !writesToSystemDisk(records, clusterId, storage, vmid);
  const suits = (job: BackupJob, vmid: number): boolean =>
    takesGuest(job, nodeOf(vmid)) && sparesSystemDisk(job, vmid);
  const [enable] = jobs.flatMap((paused) => {
    const vmid = paused.uncoveredVmids?.find((candidate) => shown.includes(candidate));
    if (vmid === undefined || paused.isRootOnly || !works(paused, vmid) || !sparesSystemDisk(paused, vmid))
      return [];
    // If its other guests have a new job to the same storage, it was replaced rather than paused.
    const isReplaced =
      paused.guestCount > (paused.uncoveredVmids?.length ?? 0) &&
      jobs.some(({ state, storage }) => state !== 'disabled' && storage === paused.storage);
    return { isReplaced, button: presetButton('enable_backup_job', [idOf(vmid)], { job: paused.id }) };
  });
  const ids = shown.filter((vmid) => jobs.some((job) => suits(job, vmid))).map(idOf);
  const [job, otherJob] = jobs.filter((each) => shown.some((vmid) => suits(each, vmid)));
  const add =
    job !== undefined && otherJob === undefined
      ? presetButton('add_to_backup_job', ids, { job: job.id })
      : operationButton('add_to_backup_job', ids);
  const { storage, vmids: members = shown } = proposeJobStorage(records, clusterId, shown) ?? {};
  const create =
    storage === undefined
      ? operationButton('create_backup_job', members.map(idOf))
      : presetButton('create_backup_job', members.map(idOf), {
          storage,
          schedule: defaultBackupSchedule,
          ...proposeJobRetention(records, clusterId, storage, members),
        });
  const buttons = [
    ...(enable?.isReplaced === false ? [enable.button] : []),
    ...(job === undefined ? [] : [add]),
    create,
    ...(enable?.isReplaced ? [enable.button] : []),
  ];
  const [best = create] = buttons;
  return best === create && storage === undefined ? buttons : [...buttons, rootButton(best)];
}

/** Adds to an instruction that a storage is needed, if the best of the {@link backupJobButtons} is a job without one. */
export function withStorageAdvice(instruction: string, [best]: readonly ActionButton[]): string {
  const action = best?.action;
  const lacksStorage =
    action?.kind === 'operate' && action.operation === 'create_backup_job' && action.options === undefined;
  return joinSentences(instruction, lacksStorage ? alarmMessages.noJobStorage() : null);
}
