import { testCopyTag } from '../../../contract/model/guests/testCopy.ts';
import { recordedHealth } from '../../backups/backupHealth.ts';
import type { AdvisoryKind } from '../advisories/advisory.ts';
import { needsFailureTolerance } from '../rules/failedNodes.ts';
import { placementSections } from './commonProperties.ts';
import { type AlarmInputs, type AlarmKindDefinition, remedy } from './kindDefinition.ts';

/** The kinds of advisories, in the order of their harm. They follow the other alarms of their severity. */

const common = {
  outageRole: 'independent',
  isRisk: true,
  isPersistent: true,
  // A manual repair or a planned reboot often passes through one of these states.
  channelSettleMs: 10 * 60_000,
} as const;
const warning = { ...common, severities: ['warning'] } as const;
const info = { ...common, severities: ['info'], isInformational: true } as const;

/** The inputs of a kind whose evidence the aggregator reads besides the records. */
const evidenceOf = (kind: string): AlarmInputs => ({
  sections: ['resources'],
  isKnown({ source, clusterId }, _recordId, id = kind, vmids = []) {
    const checks = source.advisoryChecks(clusterId);
    return checks !== undefined && checks.mayPersist?.({ kind, id, vmids }) !== true;
  },
});

const backupResults: AlarmInputs = {
  sections: ['resources'],
  isKnown: ({ source, clusterId, cluster: { backups } }, _recordId, _topic, vmids = []) =>
    backups !== null &&
    backups.isPending !== true &&
    vmids.every((vmid) => {
      const guest = source.guest(source.guestId(clusterId, vmid));
      return guest === undefined || recordedHealth(guest) !== 'unknown';
    }),
};
const noBackupLeft = ['noBackup', 'backupMissing'];
const aboutBackups = { area: 'backups', scope: 'guests', inputs: backupResults } as const;

export const advisoryKinds = {
  emptyHost: {
    ...info,
    name: 'Empty host with backups',
    description:
      'The host has no guests, but its storages hold backups of guests that no monitored cluster has.',
    remedy: remedy.operation('Recover the guests from their backups.'),
    area: 'guests',
    order: 700,
    inputs: evidenceOf('emptyHost'),
  },
  storageFilling: {
    ...warning,
    name: 'Storage filling',
    description: 'At its current growth, a storage or a datastore will be full within 30 days.',
    remedy: remedy.operation(
      'Delete unused volumes and old snapshots. Otherwise move disks, or extend the storage.',
    ),
    area: 'storage',
    order: 710,
    inputs: evidenceOf('storageFilling'),
  },
  jobKeepsAll: {
    ...warning,
    name: 'Job keeps all backups',
    shortLabel: 'No retention',
    description: 'A backup job has no retention, and its storage will be full within 90 days.',
    remedy: remedy.operation('Set a retention for the job.'),
    area: 'backups',
    order: 720,
    inputs: evidenceOf('jobKeepsAll'),
  },
  noBackup: {
    ...warning,
    ...aboutBackups,
    name: 'No usable backup',
    description:
      'A guest has no backup that could be restored. Templates, test copies and guests that are less than a day old are ignored.',
    remedy: remedy.operation('Back up the guests, and add them to a backup job.'),
    order: 730,
  },
  backupOnSameHardware: {
    ...warning,
    ...aboutBackups,
    name: 'Backups on the same hardware',
    harms: noBackupLeft,
    shortLabel: 'Same hardware',
    description: 'All backups of a guest are on the same pool or server as the guest.',
    remedy: remedy.operation('Add a backup job that writes to other hardware.'),
    order: 740,
  },
  survivingDisks: {
    ...warning,
    name: 'Disk left by a recovery',
    shortLabel: 'Disk left behind',
    description: 'A recovered guest has a disk that remains under its former VMID, and that no guest uses.',
    remedy: remedy.step(
      'Attach the disk to the guest as `root`, and then rename it. Delete it if it is not needed.',
    ),
    area: 'storage',
    scope: 'guests',
    order: 750,
    inputs: evidenceOf('survivingDisks'),
  },
  misnamedDisks: {
    ...warning,
    name: 'Disk of another VMID',
    shortLabel: 'Misnamed disk',
    description: 'A disk is named after another VMID, so deleting the guest with that VMID can delete it.',
    remedy: remedy.operation('Rename the disk with the command for `root`, or move it to another storage.'),
    area: 'storage',
    scope: 'guests',
    order: 760,
    inputs: evidenceOf('misnamedDisks'),
  },
  stoppedCopies: {
    ...warning,
    ...aboutBackups,
    name: 'Backup copy stopped',
    harms: noBackupLeft,
    shortLabel: 'Copy stopped',
    description: 'A copy of the backups is no longer updated, because its job was disabled or removed.',
    remedy: remedy.operation(
      'Enable the backup job that made the copy. Restore a sync job on its backup server.',
    ),
    order: 770,
  },
  backupsAtRisk: {
    ...warning,
    ...aboutBackups,
    name: 'Backups at risk',
    harms: noBackupLeft,
    description:
      'A guest has a usable backup, but it is in no backup job, or one of its jobs or copies has a problem that no other alarm reports.',
    remedy: remedy.operation('Add the guests to a backup job. The Backups page explains any other cause.'),
    order: 775,
  },
  failureTolerance: {
    ...warning,
    name: 'Node failure not tolerated',
    shortLabel: 'No tolerance',
    description:
      'The failure of one more node would leave guests down. It replaces `noFailureTolerance` in the views.',
    remedy: remedy.step('Open What If, which offers a fix for each guest.'),
    area: 'ha',
    order: 780,
    outageRole: 'sideEffect',
    inputs: {
      sections: placementSections,
      isKnown({ source, clusterId, isPredictionPending }) {
        const tone = source.failureTolerance(clusterId)?.tone ?? 'unknown';
        return !needsFailureTolerance(source, clusterId) || (!isPredictionPending && tone !== 'unknown');
      },
    },
  },
  rebootPending: {
    ...info,
    name: 'Reboot pending',
    description: 'A node has installed a newer kernel than the one that it runs.',
    remedy: remedy.operation(
      'Reboot the nodes. In a cluster, a rolling reboot drains each node, and brings its guests back.',
    ),
    area: 'nodes',
    order: 790,
    inputs: evidenceOf('rebootPending'),
  },
  backupLocationUnknown: {
    ...info,
    ...aboutBackups,
    name: 'Backup location unknown',
    harms: noBackupLeft,
    shortLabel: 'Location unknown',
    description: 'The backups of a guest may be on the same pool or server as the guest.',
    remedy: remedy.operation(
      'Add a backup job that writes to other hardware, or declare where the backups are in the location settings.',
    ),
    order: 800,
  },
  unsavedDisks: {
    ...warning,
    ...aboutBackups,
    name: 'Disk not backed up',
    harms: noBackupLeft,
    description: 'A guest has a disk that no backup contains yet.',
    remedy: remedy.operation('Back up the guests.'),
    order: 810,
  },
  excludedDisks: {
    ...info,
    ...aboutBackups,
    name: 'Disk excluded',
    harms: noBackupLeft,
    description: 'A guest has a disk that its backups omit.',
    remedy: remedy.operation("Include the disk in backups, in the guest's hardware form."),
    order: 820,
    inputs: evidenceOf('excludedDisks'),
  },
  testCopies: {
    ...info,
    name: 'Test copy left',
    description: 'The copy from a test restore uses space until it is deleted.',
    remedy: remedy.step("Approve the request for the copy's deletion."),
    area: 'guests',
    scope: 'guests',
    order: 830,
    inputs: {
      sections: ['resources'],
      // A stopped guest with the tag counts as in use while its configuration cannot be read.
      isKnown: ({ source, clusterId }, _recordId, _topic, vmids = []) =>
        vmids.every((vmid) => {
          const guest = source.guest(source.guestId(clusterId, vmid));
          return guest === undefined || guest.status === 'running' || !guest.tags.includes(testCopyTag);
        }),
    },
  },
  expiredSnapshots: {
    ...info,
    name: 'Snapshot expired',
    description: 'A snapshot is past the removal date in its description.',
    remedy: remedy.operation('Delete the snapshots.'),
    area: 'guests',
    scope: 'guests',
    order: 840,
    inputs: evidenceOf('expiredSnapshots'),
  },
  oldSnapshots: {
    ...info,
    name: 'Old snapshot',
    description: 'A snapshot is older than 30 days.',
    remedy: remedy.operation('Delete the snapshots that are no longer needed.'),
    area: 'guests',
    scope: 'guests',
    order: 850,
    inputs: evidenceOf('oldSnapshots'),
  },
  untestedVersion: {
    ...info,
    name: 'Untested Proxmox version',
    shortLabel: 'Untested version',
    description:
      'The cluster runs a release of Proxmox VE that is newer than any that this version of Proxbox was tested with.',
    remedy: remedy.step('Update Proxbox. Until then, check unexpected alarms and refusals in Proxmox.'),
    area: 'nodes',
    order: 860,
    inputs: { sections: ['resources'], isKnown: ({ cluster }) => cluster.pveVersion !== null },
  },
} as const satisfies Record<AdvisoryKind, AlarmKindDefinition>;

/** Whether a kind is an advisory. */
export function isAdvisoryKind(kind: string): kind is AdvisoryKind {
  return Object.hasOwn(advisoryKinds, kind);
}
