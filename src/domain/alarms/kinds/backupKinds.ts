import { unthawedVmidsOf } from '../../../contract/model/storage/failedThaw.ts';
import { hasUsableBackup } from '../../states/backupStates.ts';
import { areAllNodesOnline, dataProtectionProblem } from './commonProperties.ts';
import type { AlarmInputs, AlarmKindDefinitions, InputContext } from './kindDefinition.ts';
import { remedy } from './kindDefinition.ts';

const areBackupsKnown = ({ cluster }: InputContext): boolean => cluster.failedBackups !== null;

const areBackupJobsKnown = (context: InputContext): boolean =>
  context.cluster.backups?.isComplete === true && areAllNodesOnline(context);
const backupJobInputs: AlarmInputs = { sections: ['status', 'resources'], isKnown: areBackupJobsKnown };

const storedBackupInputs: AlarmInputs = {
  sections: ['status', 'resources'],
  isKnown: ({ source, clusterId, cluster }, _recordId, _topic, vmids = []) =>
    cluster.backups !== null &&
    vmids
      .flatMap((vmid) => source.guest(source.guestId(clusterId, vmid)) ?? [])
      // A usable backup elsewhere says nothing about a job's storage that was not checked.
      .every((guest) =>
        guest.backup?.state === 'usable' ? guest.backup.reason === null : hasUsableBackup(guest) !== null,
      ),
};

/** The kinds of alarms about backups. */
export const backupKinds = {
  backupFailed: {
    name: 'Backup failed',
    description: "A guest's backup failed, and the guest has not been backed up to the same storage since.",
    severities: ['warning'],
    remedy: remedy.operation('Fix the cause in the task log, and back up the guests to the same storage.'),
    area: 'backups',
    order: 310,
    outageRole: 'independent',
    inputs: { sections: [], isKnown: areBackupsKnown },
    isUrgentWarning: true,
    notification: { kind: 'backup', settleMs: 5_000 },
  },
  backupStalled: {
    name: 'Backup stalled',
    description:
      "A task has run for at least 12 hours and twice as long as the node's longest successful backup, or for 24 hours if the node has none. It is critical if the task has kept a guest frozen for five minutes.",
    severities: ['warning', 'critical'],
    remedy: remedy.step(
      'Read the task log, and check the backup storage. Stop the task in Proxmox if it hangs.',
    ),
    area: 'backups',
    order: 330,
    outageRole: 'independent',
    inputs: {
      sections: [],
      // A locked guest may still be frozen: its task was killed, or the log has not been read since a restart.
      // After a failed thaw, Proxmox unlocks the guest all the same.
      isKnown: (context, _nodeId, topic, vmids = []) => {
        const { source, clusterId } = context;
        const isLocked = vmids.some((vmid) => {
          const guest = source.guest(source.guestId(clusterId, vmid));
          return guest?.lock != null && guest.status !== 'stopped';
        });
        const hasFailedThaw = unthawedVmidsOf(context.cluster).some((vmid) => vmids.includes(vmid));
        return areBackupsKnown(context) && !(topic === 'frozen' && (isLocked || hasFailedThaw));
      },
    },
    ...dataProtectionProblem,
    harms: ['backupFailed'],
  },
  backupMissed: {
    name: 'Backup missed',
    description: 'A scheduled run did not start on a node that has guests of the job.',
    severities: ['warning'],
    remedy: remedy.operation(
      'Back up the guests now, and check the scheduler.',
      'systemctl status pvescheduler',
    ),
    area: 'backups',
    order: 340,
    outageRole: 'independent',
    worsensInto: ['backupFailed', 'backupStalled'],
    inputs: backupJobInputs,
    ...dataProtectionProblem,
  },
  backupsExposed: {
    name: 'Backups under a shared VMID',
    shortLabel: 'Backups at risk',
    description:
      'A job backs up a guest whose VMID has backups of another guest that was not deleted. A retention will remove them in time. Another host can remove the own backups in the same way. It is critical if Proxbox could not protect the newest.',
    severities: ['warning', 'critical'],
    escalates: true,
    remedy: remedy.operation('Protect the backups, or delete them with Free Space if they are not needed.'),
    area: 'backups',
    order: 305,
    outageRole: 'independent',
    inputs: backupJobInputs,
    ...dataProtectionProblem,
    harms: ['backupsPruned'],
    namesFormerGuests: true,
  },
  backupsPruned: {
    name: 'Needed backups removed',
    shortLabel: 'Backups removed',
    description:
      'In the last 24 hours, a retention has removed backups that were at risk because two guests share a VMID.',
    severities: ['warning'],
    remedy: remedy.step('Protect the remaining backups, and look for a copy of the removed ones.'),
    area: 'backups',
    order: 304,
    outageRole: 'independent',
    inputs: backupJobInputs,
    reportsLostData: true,
    startsWithEachLoss: true,
    namesFormerGuests: true,
    ...dataProtectionProblem,
  },
  backupMissing: {
    name: 'Backup missing',
    description: 'A guest was backed up to the storage of its job, but that storage lists no backup of it.',
    severities: ['warning'],
    remedy: remedy.operation('Back up the guests to the storage of their job.'),
    area: 'backups',
    order: 350,
    outageRole: 'independent',
    inputs: {
      ...backupJobInputs,
      isKnown: (context, _recordId, jobId) =>
        areBackupJobsKnown(context) &&
        context.cluster.backups?.jobs?.every(
          ({ id, state, isStorageChecked }) =>
            id !== (jobId ?? id) || (isStorageChecked && state !== 'unknown'),
        ) === true,
    },
    ...dataProtectionProblem,
  },
  backupTooOld: {
    name: 'Backup too old',
    description: 'The last backup of a guest in an enabled job is older than `backupAgeHours`.',
    severities: ['warning'],
    remedy: remedy.operation('Back up the guests now.'),
    area: 'backups',
    order: 360,
    outageRole: 'independent',
    inputs: backupJobInputs,
    ...dataProtectionProblem,
  },
  backupJobLost: {
    name: 'Backup job lost',
    description:
      'A guest was in an enabled backup job, and is now in none. After seven days, only `noBackupJob` lists it.',
    severities: ['warning'],
    remedy: remedy.operation('Enable their backup job, add the guests to a job, or create one.'),
    area: 'backups',
    order: 361,
    outageRole: 'independent',
    inputs: { sections: ['resources'], isKnown: ({ cluster }) => cluster.backups?.uncoveredCount != null },
    ...dataProtectionProblem,
  },
  backupWarning: {
    name: 'Backup warning',
    description:
      'A backup completed with warnings, which the alarm quotes. It is critical if the backup could not thaw the file systems of a VM.',
    severities: ['info', 'critical'],
    remedy: remedy.step(
      'Fix the cause in the task log, or ignore a harmless warning. After a failed thaw, a command thaws the VM.',
    ),
    escalates: true,
    area: 'backups',
    order: 520,
    outageRole: 'independent',
    worsensInto: ['backupFailed'],
    inputs: { sections: [], coversOfflineNodes: true, isKnown: areBackupsKnown },
    isRisk: true,
    isPersistent: true,
    isInformational: true,
  },
  noBackupJob: {
    name: 'No backup job',
    description:
      'Some guests are not included in any enabled backup job. Templates are ignored. The alarm names the first 100.',
    severities: ['info'],
    remedy: remedy.operation('Enable their backup job, add the guests to a job, or create one.'),
    area: 'backups',
    order: 530,
    outageRole: 'independent',
    inputs: { sections: ['resources'], isKnown: ({ cluster }) => cluster.backups?.uncoveredCount != null },
    isRisk: true,
    isPersistent: true,
    isInformational: true,
  },
  backupCorrupt: {
    name: 'Backup corrupt',
    description:
      "A guest's newest backup on a storage failed verification or a test restore, or its archive is damaged.",
    severities: ['warning'],
    remedy: remedy.operation('Create a new backup.'),
    area: 'backups',
    order: 315,
    outageRole: 'independent',
    worsensInto: ['backupMissing', 'backupUnusable'],
    inputs: storedBackupInputs,
    ...dataProtectionProblem,
  },
  backupUnusable: {
    name: 'Backup unusable',
    description:
      "A guest's newest backup from a job contains no disk, or needs an encryption key that its storage does not have.",
    severities: ['warning'],
    remedy: remedy.operation('Fix the cause, and create a new backup.'),
    area: 'backups',
    order: 316,
    outageRole: 'independent',
    worsensInto: ['backupMissing', 'backupCorrupt'],
    inputs: storedBackupInputs,
    ...dataProtectionProblem,
  },
} as const satisfies AlarmKindDefinitions;
