import { defineMessages } from '../../../base/messageCatalog.ts';

/** Alarms from the background checks. A condition in lowercase follows its subject. */
export const checkAlarmMessages = defineMessages('checkAlarm', {
  filesystem: 'File system {mountPoint} of {guest}',
  filesystemExplanation:
    'Programs in the guest cannot write to a full file system, even if its storage has free space.',
  filesystemNextStep:
    'Delete files in the guest, or grow its disk. If the file system is meant to be full, ignore its mount point.',
  ignoreMount: 'Ignore Mount Point…',
  taskOfGuest: 'Task "{task}" of {guest}',
  taskOnNode: 'Task "{task}" on {node}',
  taskFailing: 'keeps failing',
  migrationFailed: 'failed to migrate',
  migratedWithErrors: 'was migrated with errors',
  migratedExplanation: 'The guest has left {node}, but the task ended with "{error}".',
  migratedNextStep:
    'Check that the guest works, and that its old process on {node} has ended. If the error names a local copy of a disk, then remove that copy there.',
  taskError: 'The last attempt failed with "{error}".',
  cannotLeaveNode: 'The guest may be unable to leave {node}.',
  taskNextStep: "Read the task's log, fix the cause, and run the task again.",
  staleLock: 'locked without a running task',
  stalledSnapshot: 'locked by a stalled snapshot task',
  stalledSnapshotExplanation:
    'The task has run for much longer than expected. The guest may be frozen, and cannot be backed up or migrated until the task ends.',
  stalledSnapshotNextStep:
    'Check the task log, the storage, and whether the guest responds. Do not unlock the guest while the task is running.',
  crashed: 'crashed and was restarted by HA',
  crashedRepeatedly: 'crashed {count} times and was restarted by HA',
  crashedExplanation:
    'No task stopped the guest. It crashed, was killed, or was shut down from within the guest OS.',
  crashedNextStep: "Check the guest's log, and search its node's journal for out-of-memory kills.",
  hung: 'not responding',
  hungExplanation:
    'Proxmox reports the {count:VM|VMs} as running, but QEMU has not responded for at least two minutes. HA will not intervene.',
  hungNextStep:
    "Check the storages, any running backup, and the node's journal. If a VM does not recover, stop it and start it again.",
  duplicated: 'also running on another cluster',
  duplicatedExplanation:
    'Another monitored cluster runs the same {count:guest|guests} with the MAC {count:address|addresses} {macs}, and has this alarm too. The copies can conflict on the network, and their data diverges.',
  duplicatedNextStep:
    'Stop the outdated copy, turn off its Start at boot, and remove it from HA. If both are meant to run, change the MAC address of one.',
  sharesAddress: 'running with the same IP address',
  addressOnBridge: '{address} on {bridge}',
  sharesAddressExplanation:
    'More than one running guest has {addresses}, so connections can fail or reach the wrong guest.',
  sharesAddressNextStep:
    'Give the copy another address, or stop it and turn off its Start at boot. If the guests are on separate networks, silence this alarm.',
  mayRunOnFormerNode: 'may also be running on {node}',
  formerNodeExplanation:
    'A recovery moved {count:this guest|these guests} away from {node}, which has rejoined without a reboot. Proxmox no longer lists what still runs there. Two copies of a guest destroy its disks.',
  formerNodeNextStep:
    'Stop the {count:guest|guests} now, and then reboot {node}. Check the disks, or restore a backup, before you start {count:it|them} again.',
  originalReturned: 'recovered elsewhere and must stay off',
  originalExplanation:
    '{count:This guest was|These guests were} recovered from a backup, but the {count:original is|originals are} running or will start automatically. Two copies conflict on the network, and their data diverges.',
  originalNextStep:
    'Retire the originals, which stops them and turns off their Start at boot, HA and backups. To keep an original instead, stop its copy.',
  originalOfflineNextStep:
    '{count} {count:original is|originals are} on an offline node. Retire {count:it|them} when the node returns.',
  keepOffNextStep: 'Turn off Start at boot from another node now.',
  copyUnknownNextStep:
    'The {count:copy|copies} of {count} {count:original|originals} cannot be checked, so stopping the {count:original|originals} could cause an outage. Retire the {count:original|originals} as soon as the {count:copy is|copies are} back. To keep an original instead, keep its copy from starting.',
  retireOriginals: 'Retire Originals…',
  nodeClock: 'Clock of {node}',
  clusterClock: 'Proxmox clock',
  ahead: '{duration} ahead',
  behind: '{duration} behind',
  nodeClockExplanation:
    'The clock differs from those of the other nodes. Logins, Ceph, replication and scheduled jobs depend on synchronized clocks.',
  clusterClockExplanation:
    "Proxmox's clock differs from that of the computer that monitors it. Either one may be wrong.",
  clockNextStep: 'Run "chronyc tracking", and check that the time servers are reachable.',
  service: 'Service {service} on {node}',
  serviceStopped: 'not running',
  serviceExplanation: 'The service is enabled, but has stopped or failed.',
  serviceNextStep: 'Run "systemctl status {service}" on the node, fix the cause, and start the service.',
  restarted: 'restarted without a shutdown',
  restartedRepeatedly: 'restarted {count} times without a shutdown',
  bootTime: 'The node booted at {time}.',
  restartedExplanation: 'The node crashed, was reset or lost power. Its running guests were not shut down.',
  restartedNextStep: 'Run "journalctl -b -1 -e" on the node, and check its power supply and its guests.',
  token: 'API token {id}',
  user: 'User {id}',
  credentialExplanation: 'The cluster cannot be monitored with an expired token or user.',
  credentialNotExtendable:
    "The datacenter's policy forbids extending this token. Create a new one with the same roles in Proxmox (Datacenter > Permissions). Enter it with Update Key, or in the server's secrets file.",
  credentialNextStep:
    'Change the expiration date in Proxmox (Datacenter > Permissions), or configure a new token.',
  notChecked: 'Not checked: {checks}',
  notCheckedEntry: '{check}: {reason}',
  notCheckedNextStep:
    'These checks cannot detect new problems. Fix the cause, or silence this notice if it is expected.',
  smartNextStep:
    "Virtual disks, and many behind USB or a RAID controller, report no SMART result. Use the controller's own tool for those.",
  onNodes: '{check} on {nodes}',
  ofGuests: '{check} of {count} {count:guest|guests} ({vmids})',
});

/** The names of the background checks. */
export const checkNameMessages = defineMessages('checkName', {
  backups: 'Stored backups',
  zfsPools: 'ZFS pools',
  zfsErrors: 'ZFS errors',
  thinPools: 'Thin pools',
  smart: 'SMART',
  systemDisk: 'System disk',
  guestDisks: 'File systems',
  locks: 'Locks',
  clock: 'Clock',
  services: 'Services',
  restarts: 'Restarts',
  credential: 'Token expiry',
  tasks: 'Task history',
  qemu: 'QEMU processes',
  storageConfig: 'Disabled storages',
  start: 'Ability to start',
  unknown: 'Other checks',
});
