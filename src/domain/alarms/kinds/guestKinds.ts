import { isLimitedByPool } from '../rules/fullPools.ts';
import {
  guestDown,
  guestInputs,
  wasChecked,
  wereLossesChecked,
  wereStartsChecked,
} from './commonProperties.ts';
import type { AlarmInputs, AlarmKindDefinition, AlarmKindDefinitions } from './kindDefinition.ts';
import { remedy } from './kindDefinition.ts';

const taskInputs: AlarmInputs = {
  sections: ['status', 'resources'],
  isKnown: (context, recordId) => {
    const node = context.source.guest(recordId ?? '')?.node;
    return wasChecked(
      context,
      'tasks',
      node == null ? recordId : context.source.nodeId(context.clusterId, node),
    );
  },
};

const startCheck = {
  area: 'guests',
  outageRole: 'independent',
  inputs: {
    sections: ['status', 'resources'],
    isKnown: (context, _recordId, _topic, vmids = []) => wereStartsChecked(context, vmids),
  },
  isRisk: true,
  scope: 'guests',
  notification: { kind: 'resource', settleMs: 30_000 },
} as const satisfies Partial<AlarmKindDefinition>;

/** The kinds of alarms about guests. */
export const guestKinds = {
  guestHalted: {
    name: 'Guest halted',
    description:
      'A guest is paused by a storage error or an internal error, has crashed, or has not continued after a task.',
    severities: ['critical'],
    remedy: remedy.operation(
      'Fix the storage and resume the guest. Stop a guest that has crashed, and start it again.',
    ),
    area: 'guests',
    order: 100,
    outageRole: 'guestOutage',
    inputs: guestInputs,
    ...guestDown,
    notification: { kind: 'resource', settleMs: 2_000 },
  },
  guestStopped: {
    name: 'Guest down',
    description:
      'A guest stopped without a task, failed to start, did not start at boot or after a reboot, or is stopped although HA should run it. A stop is only a warning if the guest is not set to start at boot and its node has not restarted.',
    severities: ['warning', 'critical'],
    remedy: remedy.operation('Start the guest. A command removes a lock that prevents the start.'),
    area: 'guests',
    order: 110,
    outageRole: 'guestOutage',
    inputs: guestInputs,
    ...guestDown,
    notification: { kind: 'resource', settleMs: 2_000 },
    // The rule has already waited for the task list, and for a restart from within the guest.
    channelSettleMs: 0,
  },
  guestUnresponsive: {
    name: 'VM not responding',
    description: "A running VM's QEMU process has not responded to Proxmox for two minutes.",
    severities: ['critical'],
    remedy: remedy.command(
      'Check the storages. If the VM does not recover, stop it and start it again.',
      'pvesm status',
    ),
    area: 'guests',
    order: 111,
    outageRole: 'guestOutage',
    inputs: guestInputs,
    ...guestDown,
    notification: { kind: 'resource', settleMs: 2_000 },
  },
  guestsLost: {
    name: 'Guests lost',
    description:
      'A guest has vanished without being deleted, as after a reinstallation. The alarm lasts until each is back or is marked as not needed.',
    severities: ['critical'],
    remedy: remedy.operation(
      'Attach the backup storage, and recover the guests. Mark the others as not needed.',
    ),
    area: 'guests',
    order: 55,
    outageRole: 'independent',
    inputs: { sections: ['status', 'resources'], isKnown: wereLossesChecked },
    scope: 'guests',
    notification: { kind: 'resource', settleMs: 0 },
    namesFormerGuests: true,
  },
  guestDuplicated: {
    name: 'Duplicate guest',
    description:
      'A guest runs on two monitored clusters, with the same MAC address on a connected device and, for a VM, the same UUID. Each cluster has the alarm. It is also raised if a node rejoins without a reboot after a recovery has moved its guests.',
    severities: ['critical'],
    remedy: remedy.step('Decide which copy is outdated, stop it, and turn off its Start at boot.'),
    area: 'guests',
    order: 112,
    outageRole: 'independent',
    inputs: guestInputs,
    scope: 'guests',
    notification: { kind: 'resource', settleMs: 2_000 },
  },
  addressConflict: {
    name: 'Address conflict',
    description:
      "Several running guests have the same static IP address on the same bridge and VLAN. A VM's address comes from its cloud-init settings.",
    severities: ['warning'],
    remedy: remedy.step('Give one of the guests another address, or stop it and turn off its Start at boot.'),
    area: 'guests',
    order: 116,
    outageRole: 'independent',
    inputs: guestInputs,
    scope: 'guests',
    notification: { kind: 'resource', settleMs: 2_000 },
  },
  originalReturned: {
    name: 'Original of a recovered guest',
    description:
      'A guest was recovered elsewhere, and its original runs, has Start at boot, or will be started by HA. The alarm also ends if the copy is stopped.',
    severities: ['critical'],
    remedy: remedy.operation(
      'Retire the originals, which stops them and turns off their Start at boot, HA and backups.',
    ),
    area: 'guests',
    order: 113,
    outageRole: 'independent',
    inputs: guestInputs,
    scope: 'guests',
    notification: { kind: 'resource', settleMs: 2_000 },
  },
  guestRestarted: {
    name: 'Guest crashed',
    description:
      'HA restarted a guest that no task had stopped. The third restart is critical. The alarm ends 30 minutes after the last one.',
    severities: ['warning', 'critical'],
    remedy: remedy.command(
      'Search the journal for out-of-memory kills.',
      'journalctl -k -g oom --since today',
    ),
    area: 'guests',
    order: 147,
    outageRole: 'independent',
    inputs: { ...guestInputs, isKnown: ({ cluster }) => cluster.taskListError === null },
    escalates: true,
    isPastEvent: true,
    notification: { kind: 'resource', settleMs: 0 },
  },
  guestDiskMissing: {
    ...startCheck,
    name: 'Disk missing',
    description:
      'A guest runs, starts at boot or is in HA, but a storage no longer lists one of its disks. One alarm names all such guests of the storage. It stays if they stop.',
    severities: ['critical'],
    remedy: remedy.command(
      'Do not stop a running guest. Copy its data out, check that the storage is mounted, or restore a backup.',
    ),
    order: 229,
    worsensInto: ['guestCannotStart', 'storageDisabled', 'guestStopped', 'resourceError'],
  },
  guestCannotStart: {
    ...startCheck,
    name: 'Guest cannot start',
    description:
      'A guest runs, starts at boot or is in HA, but a storage, image, script, bridge or mapped device in its configuration is missing, or it has more vCPUs than its node. One alarm names all guests that need the same thing.',
    severities: ['warning'],
    remedy: remedy.operation('Eject the image, choose another bridge, or put back what is missing.'),
    order: 231,
    isUrgentWarning: true,
    worsensInto: ['guestCannotStart', 'storageDisabled', 'guestStopped', 'resourceError'],
  },
  guestPaused: {
    name: 'Guest paused',
    description: 'A guest is paused.',
    severities: ['info'],
    remedy: remedy.operation('Resume the guest.'),
    area: 'guests',
    order: 540,
    outageRole: 'independent',
    worsensInto: ['guestHalted', 'guestStopped'],
    inputs: guestInputs,
    isRisk: true,
    isPersistent: true,
    isInformational: true,
    scope: 'guests',
  },
  guestDiskFull: {
    name: 'Guest disk full',
    description:
      "A container's root disk, or a file system that a VM's guest agent reports, is above a threshold. Each file system has its own alarm. A boot partition is at most a warning.",
    severities: ['warning', 'critical'],
    remedy: remedy.operation(
      'Grow the disk. In a VM, also extend the partition and the file system. Ignore a mount point that is meant to be full.',
    ),
    area: 'guests',
    order: 235,
    outageRole: 'independent',
    inputs: {
      sections: ['status', 'resources'],
      isKnown: (context, recordId) =>
        wasChecked(context, 'guestDisks', recordId) &&
        !isLimitedByPool(context.source, context.clusterId, recordId ?? ''),
    },
    escalates: true,
    isUrgentWarning: true,
    notification: { kind: 'capacity', settleMs: 15_000 },
  },
  staleLock: {
    name: 'Stale lock',
    description:
      "No running task has owned a guest's lock for five minutes, or for 30s after a failed task. It is also raised once a container's snapshot has run for 15 minutes, or another snapshot task for six hours.",
    severities: ['warning'],
    remedy: remedy.command('Remove the lock.'),
    area: 'guests',
    order: 415,
    outageRole: 'independent',
    inputs: {
      sections: ['status', 'resources'],
      isKnown: ({ source }, recordId) => source.guest(recordId ?? '')?.lock == null,
    },
    isRisk: true,
    isUrgentWarning: true,
    notification: { kind: 'resource', settleMs: 30_000 },
  },
  taskFailing: {
    name: 'Task failing',
    description:
      'A type of task has failed three times in a row for one guest or node. The alarm ends when the task succeeds. A successful start also ends it for a stop or a reboot. For a one-time task, such as a download, a clone or a disk resize, it also ends after at least a day without an attempt. Starts and backups have their own alarms.',
    severities: ['warning'],
    remedy: remedy.step('Fix the cause that the alarm quotes, and run the task again.'),
    area: 'guests',
    order: 416,
    outageRole: 'independent',
    inputs: taskInputs,
    isRisk: true,
    notification: { kind: 'resource', settleMs: 30_000 },
  },
  migrationFailed: {
    name: 'Migration failed',
    description:
      "A guest's last migration has failed, or has left a disk or a process behind. The alarm ends with the next move, or after a day.",
    severities: ['info'],
    remedy: remedy.operation('Fix the cause that the alarm quotes, and migrate the guest again.'),
    area: 'guests',
    order: 541,
    outageRole: 'independent',
    worsensInto: ['taskFailing'],
    inputs: taskInputs,
    isRisk: true,
    isInformational: true,
  },
} as const satisfies AlarmKindDefinitions;
