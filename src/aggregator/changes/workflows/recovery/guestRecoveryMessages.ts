import { defineMessages } from '../../../../base/messageCatalog.ts';
import {
  defineFindings,
  informs,
  later,
  losesData,
  outage,
  unchecked,
  weakens,
} from '../../../../contract/operate/findingCatalog.ts';

/** Texts of the plan, the run and the report of a recovery. */
export const guestRecoveryMessages = defineFindings('guestRecovery', {
  possible:
    '{count} of {total} {total:guest|guests} can be recovered on {target}, with {memory} of memory and {disks} of disks.',
  standbyCount:
    '{count} {count:is|are} on standby, because {count:its original is|their originals are} still active.',
  partialCount: '{count} will be incomplete.',
  lacksDataCount: '{count} {count:lacks|lack} the data of a disk or mount point.',
  notInThisLoss: informs(
    'Left out',
    '{guests}',
    'Left out as deleted before this loss or as not needed: {guests}. To recover such a guest, select it by its VMID.',
  ),
  blockedCount: '{count} {count:guest is|guests are} blocked.',
  recoveredCount: '{count} {count:guest is|guests are} already recovered.',
  skippedCount: '{count} {count:guest is|guests are} left out.',
  noGuests:
    'No lost guest of {place} is known. Check the source and the target, or recover unlisted guests from a backup storage.',
  nothingReady: 'No guest is ready to be recovered now.',
  noQuorum:
    '{target} has no quorum, so it cannot create guests. If its missing nodes are off and stay off, run "pvecm expected" with the number of remaining votes.',
  alreadyRunning:
    'Another run for the guests of {source} has not finished. Wait for it, resume it, or cancel it.',
  confirm: unchecked(
    'Originals',
    'Not checked, and may still run',
    'The guests on {place} cannot be checked, and may still be running. Confirm that it is off and will stay off.',
  ),
  typePhrase: 'Type "{phrase}".',
  listIncomplete: unchecked(
    'Other guests',
    'Not checked, and may be missing',
    'The list of the guests of {source} may be incomplete. To add the others, recover unlisted guests from their backup storage.',
  ),
  sourceResponds: weakens(
    'Originals',
    '{source} responds, so they may still run',
    '{source} rejects the connection, so a machine is running at its address. Make sure that its guests are off.',
  ),
  haFailed: weakens(
    'Not in plan',
    'HA could not start {guest}',
    'HA could not start {guest}, which is not in this plan. If its disks were lost, select it by its VMID.',
  ),
  guestUnknown: informs(
    'Unknown entry',
    'VMID {vmid}',
    'VMID {vmid} is not a lost guest of {source}. Correct or remove that entry.',
  ),
  guestRepeated: 'VMID {vmid} has two entries. Merge them, or give each the key of its guest from the plan.',
  keyUnknown: 'No lost guest with VMID {vmid} has the key {key}. Save the plan again, or remove that entry.',
  vmidRepeated: 'The VMID {vmid} was chosen for several guests. Choose another one.',

  readyStatus: 'Ready',
  partialStatus: 'Will be incomplete',
  lacksDataStatus: 'Will lack data',
  passedWithGapsStatus: 'Passed, lacks data',
  staysOffStatus: 'Ready, stays off',
  standbyStatus: 'Standby',
  blockedStatus: 'Blocked',
  rootStatus: 'Needs root',
  skippedStatus: 'Skipped',
  recoveredStatus: 'Recovered',
  leftOutStatus: 'Left out',
  waitingStatus: 'Waiting',
  restoringStatus: 'Restoring',
  restoredStatus: 'Restored',
  startingStatus: 'Preparing',
  runningStatus: 'Running',
  passedStatus: 'Passed',
  incompleteStatus: 'Incomplete',
  failedStatus: 'Failed',

  noBackup:
    'No backup of this guest is known, and {target} lists none. If one exists, attach its storage there.',
  backupNotAttached:
    '{target} lists no backup of this guest. Attach its backup storage there, wait ten seconds, and plan again.',
  backupStorageEmpty:
    '{storages} {count:is|are} attached to {target}, but {count:lists|list} no backup of this guest. Check that the path, share or namespace is the former one, and that its disk is mounted.',
  backupUnknown: '{target} does not list {volume} as a backup of this guest. Choose another one.',
  backupUnreadable: 'The backups of this guest could not be read. {error}',
  notNewest: losesData('Backup', 'A newer backup is not used', 'The newer backup {volume} is not used.'),
  newerUnproven: losesData(
    'Backup',
    'A newer backup may belong to the guest',
    'The newer backup {volume} is not used, because it may belong to a later guest with the same VMID and address. Choose it if you copied this guest back by hand.',
  ),
  newerElsewhere: losesData(
    'Backup',
    'A newer backup is not on the target',
    'The target does not list the newer backup from {time}. Attach its storage if that has survived.',
  ),
  disksAdded: losesData(
    'Missing data',
    'The backup lacks {keys}',
    'The backup lacks {keys}, which the guest got later.',
  ),
  unreachableReplica: unchecked(
    'Newer replica',
    'Not checked on {node}',
    '{node} cannot be reached. If its disks have survived, its replica may be newer than the backup.',
  ),
  replicasUnknown: unchecked(
    'Newer replica',
    'Not checked',
    'Its replication jobs cannot be read. If another node has survived, look there for a replica that is newer than the backup.',
  ),
  olderReplica: informs(
    'Replica',
    'No newer one is known on {node}',
    'The guest is replicated to {node}, but no sync after its backup is known. "zfs list -t snapshot -o name,creation" there shows the last one.',
  ),
  volumesSurvive:
    '{node} still has {volumes}, which may be newer than any backup. Deleting a guest with VMID {vmid} would delete that data.',
  otherVolumesSurvive: weakens(
    'Surviving disks',
    'Will not be attached',
    'The target has {volumes}, which this guest may have got after its backup. Check that data first, because it will not be attached.',
  ),
  useSavedConfig:
    'To use it, run "{command}" there as root, and repeat the recovery with the existing copy. To restore the guest under another VMID, choose a backup.',
  attachToRestored:
    'To use it, choose a backup and that node, and choose not to start the guest. After the restore, run "{command}" there as root, and repeat the recovery without these choices.',
  attachToNew:
    'To use it without a backup, create a guest with another VMID there, and run "{command}" as root.',
  originalSharesDisks:
    'Then run "{command}" before the lost node returns, because the original could start on the same disks and corrupt them.',
  notSearched:
    '{storage} could not be searched for the old disks of VMID {vmid}. Look for them on the node, because they would be newer than the backup.',
  backupIgnored: weakens(
    'Backup',
    'Not restored, because a copy exists',
    'The chosen backup is not restored, because the target has a copy. To restore it, stop that copy, and choose not to continue with it.',
  ),
  disksMaySurvive:
    'If {storage} has survived, it has newer data than the backup. Attach it to the target, and plan again.',
  disksNotChecked: unchecked(
    'Surviving disks',
    'Not checked on {storages}',
    '{storages} could not be searched for surviving disks. Plan again when it responds.',
  ),
  backupOld: losesData(
    'Missing data',
    'The backup lacks the last {days} days',
    'The backup lacks the last {days} days of changes.',
  ),
  networkChanged: outage(
    'Network',
    '{keys} will have an outdated bridge or VLAN',
    'The bridge or VLAN of {keys} has changed since the backup. Correct it after the restore.',
  ),
  settingsLost: weakens(
    'Lost settings',
    '{settings}',
    'These settings were changed after the backup, and will be lost: {settings}. Set them again after the restore.',
  ),
  macSetting: 'MAC address of {key} ({value})',
  addressSetting: 'IP address of {key} ({value})',
  startupSetting: 'start order ({value})',
  noStartup: 'none',
  nameSetting: 'name ({value})',
  sizeSetting: 'size of {key} ({value})',
  backupOnSource: weakens(
    'Backups',
    '{storage} would be lost with the source',
    '{storage} depends on the source, so it could not be read after a loss. Keep a copy of the backups elsewhere, and attach that instead.',
  ),
  backupMayBeOnSource: unchecked(
    'Backups',
    'Not checked whether {storage} would survive',
    '{storage} may depend on the source. Check that it could be read after a loss.',
  ),
  superseded:
    'It is an older copy of VMID {vmid}, so it will not be started. To restore it beside that guest, choose not to start it.',
  supersededByUnread:
    'It is an older copy of VMID {vmid}, whose backups could not be read. Plan again, or skip that guest.',
  recoveredEarlier: informs(
    'Recovery',
    'Done earlier',
    'It was recovered, and has been stopped or deleted since. To recover it again, select it by its VMID, or choose to start it.',
  ),
  goneEarlier:
    'It was deleted after an earlier loss, or was marked as not needed. To recover it, choose whether to start it.',
  fromOtherHost:
    'Its newest backup seems to come from another host, where it may still run. It starts only if you choose to start it.',
  vmidShared:
    'Two guests were backed up as VMID {vmid} in the same period, so this one may still run on another host. It starts only if you choose to start it.',
  vmidReused:
    'Another guest was backed up as VMID {vmid} later, so this one may have been deleted. It starts only if you choose to start it.',
  deletedSince:
    'The task log shows that its VMID was deleted after this backup. It starts only if you choose to start it.',
  backupsEnded:
    'Its backups ended {days} {days:day|days} before those of other guests, so it may have been deleted or moved. It starts only if you choose to start it.',
  missedRun:
    'The other guests of its backup job were backed up again without it, so it may have been deleted or moved. It starts only if you choose to start it.',
  mayBeRenumbered:
    'A guest with its name was backed up as VMID {vmid} later, so this one may be its former copy. It starts only if you choose to start it.',
  onOtherCluster: 'Another monitored cluster has this guest. It starts only if you choose to start it.',
  notRecorded:
    'It is not among the last known guests, so it may have been deleted or may run on another host. It starts only if you choose to start it.',
  macReused:
    "{guest} has taken this guest's MAC address. Shut it down or change its address before you start this one.",
  macReusedElsewhere:
    "A guest on another cluster has taken this guest's MAC address. Shut it down or change its address before you start this one.",
  mayBeSameGuest:
    "{guest} has this guest's MAC address, and may be this guest with its own disks, which can be newer than the backup. If it is another guest, shut it down or change its address before you start this one.",
  mayBeSameGuestElsewhere:
    "A guest on another cluster has this guest's MAC address, and may be this guest. Shut it down or change its address before you start this one.",
  mayBeBack:
    'The guest with VMID {vmid} has the same name, and may be this guest with its own disks. This one starts only if you choose to start it.',
  namesake:
    'The new guest with VMID {vmid} has the same name, and may use the same IP address. This one starts only if you choose to start it.',
  originUnknown: weakens(
    'Originals',
    'May still run on another host',
    'A backup does not name its host. If other hosts use this storage too, leave out their guests, which would otherwise run twice.',
  ),
  turnOffOriginal: weakens(
    'Original',
    'May start when its node returns',
    'If the original has Start at boot, it will start when its node returns. To prevent that, run "{command}" as root on another node of its cluster.',
  ),
  volumeOwnerUnknown: 'Several guests have had VMID {vmid}, so check first whose data it is.',
  rulesNotExtracted:
    'That command omits its firewall rules. To get them, restore the backup under a spare VMID without starting it, and copy that file in /etc/pve/firewall to {vmid}.fw.',
  firewallOff: "The datacenter's firewall is off on {target}.",
  firewallUnreadable: "The datacenter's firewall on {target} could not be read, and may be off.",
  hadFirewall: weakens(
    'Firewall',
    'Will run without its rules',
    'It was on before the loss. Without it, this guest will run without its firewall rules.',
  ),
  offForFirewall: later(
    'Firewall',
    'Stays off until the firewall is on',
    'It was on before the loss, so this guest is not started. Put back /etc/pve/firewall/cluster.fw, or set up the firewall under Datacenter > Firewall, and repeat the recovery. To run the guest without its rules, choose to start it.',
  ),
  mayHaveHadFirewall: 'Any guest that had firewall rules will then run without them.',
  firewallAdvice:
    'Put back /etc/pve/firewall/cluster.fw, or set up the firewall under Datacenter > Firewall, before the guests start.',
  firewallObjects: unchecked(
    'Firewall objects',
    'Not checked',
    "The datacenter's security groups, IP sets and aliases are not put back. Check that {target} has those that the guests' firewall rules use.",
  ),
  createToken:
    'On the backup server {server}, give a token read-only access. Note its secret when it is created.',
  addStorages: 'To add {storages} to the host again, run these commands on it as root. They erase nothing.',
  mountFirst: 'First mount the file system of {storages} at its old path, and add it to /etc/fstab.',
  forceImport: 'If zpool reports that another system used a pool, and only this host has its disks, add -f.',
  asksForPassword: 'You will be asked for the password of {storages}.',
  addManually:
    'Add {storages} under Datacenter > Storage, with the old name and the existing volume group or pool.',
  templateSurvives:
    'The remaining nodes have the disks of this template. To use it there, keep its node off, and run "{command}" as root.',
  attachStorage: 'On a node of {target}, attach the backups of {storage}.',
  attachKey: 'Replace KEY_FILE with the saved encryption key.',
  attachDisk:
    'The backups of {storage} were on disks of the source. If those have survived, mount them on {target}, and add them as a directory storage.',

  otherCluster: 'another cluster',
  copiesHidden:
    'The API token cannot see all guests of the target. Make sure that none is a copy of this one.',
  originalMayBeNewer: losesData(
    'Newer data',
    'The stopped original may have newer data',
    'The stopped original still exists, and may have newer data than the backup. To keep that data, back it up first.',
  ),
  keepsOriginalsOff: informs(
    'Originals',
    'Turned off when {place} returns',
    'If {place} returns with write access on and a token that may operate its guests, Proxbox shuts down the originals of the running copies once, and turns off their Start at boot.',
  ),
  originalStartsAtBoot: weakens(
    'Original',
    'Will start when its node boots',
    'The original is stopped, but has Start at boot. Retire it after the recovery.',
  ),

  nodeUnusable: '{node} is not available, or cannot read the storage {storage}. Choose another node.',
  memoryAdvice: 'Leave some guests stopped, or choose to overcommit memory.',
  spaceAdvice:
    'The disks of all guests count with their full size, unless you choose to overcommit thin storage.',
  bridgeReplaced: weakens(
    'Network',
    '{bridge} → {other}',
    'The target has no bridge {bridge}, so the guest will use {other}. Check that this is the right network.',
  ),
  willEject: informs(
    'ISO images',
    'Missing ones will be ejected',
    'The ISO images that the node lacks will be ejected.',
  ),
  cannotRecover: 'The recovery needs {rights}.',
  mappingMissing: '{key} needs the resource mapping {name}, which was not found on {node}. Create it there.',
  deviceUnchecked: unchecked(
    'Host device',
    '{key} not checked on {node}',
    'The guest starts only if {node} has the device of {key}, which cannot be checked.',
  ),
  restoreAsRoot: 'As root on {node}, run "{command}". Then repeat the recovery with the existing copy.',

  bootLabel: 'Start at boot',
  poolLabel: 'Pool {pool}',
  haLabel: 'HA',
  ruleLabel: 'HA rule {name}',
  jobLabel: 'Backup job to {storage}',
  formerJobLabel: 'Backup job to {storage} at {schedule} ({retention})',
  allJob: 'A former job backed up all guests at {schedule}, with {retention}.',
  poolJob: 'A former job backed up a pool at {schedule}, with {retention}.',
  listJob: 'A former job backed up selected guests at {schedule}, with {retention}.',
  jobMerged: informs(
    'Backup job',
    '{job} is not put back',
    'The former job {job} is not put back, because another one will back up this guest to {storage}, with its own schedule and retention.',
  ),
  jobLeft: informs(
    'Backup job',
    'No longer in {job}',
    'The job {job} will no longer include this guest. Change its list of guests afterward.',
  ),
  jobExists: informs(
    'Backup job',
    'Stays in {job}',
    'No job to {storage} is created, because the existing job {job} includes this guest.',
  ),
  retentionNeedsApproval: later(
    'Retention',
    'Set it after the recovery',
    'The job {job} keeps all backups for now, because its former retention would remove old ones. Once you have checked the guests, run "proxbox set-retention {job} {retention}".',
  ),
  anyJobLabel: 'A backup job',
  omitted: weakens('Not put back', '{label}', '{label} is not put back. {reason}'),
  rightsMissing: 'That needs {rights}.',
  permissionsMissing:
    'Your key lacks {permissions}. Use a key that has them, which an administrator can create on the Access page.',
  grantWithCommands:
    'The Proxmox token lacks {privileges}. To grant them, run these commands as root on a node.',
  grantManually: 'The Proxmox token lacks {privileges}. Grant them to the token and to its user in Proxmox.',
  sourceNotPermitted: 'Your key lacks operate_guests on {source}. Use a key that has it on both clusters.',
  cannotFailOver: 'No other node has the disks and bridges of this guest, so it could not fail over.',
  ruleOmitted: weakens(
    'Not put back',
    'HA rule {name}',
    'The HA rule {name} is not put back, because it does not fit the nodes and guests of the target. Create a new one if you need it.',
  ),
  groupOmitted: weakens(
    'Not put back',
    'HA group {name}',
    'The guest does not join the HA group {name}, because the target has no such group that prefers its node.',
  ),
  noJobStorage:
    'Choose a storage of {node} for the new backup job, or add one on other hardware. The system disk and the backup storage of another cluster are not proposed.',
  jobPrunes: losesData(
    'Old backups',
    'The job {job} will remove them',
    'The existing job {job} includes this VMID, and its retention will remove the old backups. To keep them, change that job or choose another VMID.',
  ),
  jobKeepsAll: later(
    'Retention',
    'Set one after the recovery',
    'The new backup job keeps all backups. Give it a retention once you have checked the guests.',
  ),

  result: '{count} of {total} {total:guest is|guests are} back on {target}.',
  drillResult: '{count} of {total} {total:guest|guests} passed the drill on {target}.',
  allUp: '{count} {count:guest was|guests were} up after {duration}.',
  incompleteCount: '{count} {count:is|are} incomplete.',
  notRequested:
    'No deletion was requested for VMID {vmids}. Delete any such copy yourself, unless it has been put to use.',
  failedCount: '{count} failed.',
  repeat: 'Repeating the recovery does only what is left.',

  recoveredAs: 'Recovered as {guest} on {cluster}.',
  originalUnchecked: 'It is left alone, because it could not be identified.',
  copyMayBeDown: 'It is left alone, because its copy could not be checked and may be down.',
  originalInUse: 'It is left alone, because it is running and its copy is not.',
  mustStayOff:
    '{count} {count:guest was|guests were} recovered elsewhere and must stay off here. No disk or backup will be deleted.',
  uncheckedCount:
    '{count} {count:original|originals} could not be checked. Try again when all nodes respond.',
  unknownCopyCount:
    '{count} {count:original is|originals are} left alone, because {count:its copy|their copies} may be down. Try again when the {count:copy is|copies are} back.',
  nothingToRetire: 'No original needs a change.',
  bootOffLabel: 'Turn off Start at boot',
  haOffLabel: 'Remove from HA',
  stopLabel: 'Shut down, or else stop',
  jobOffLabel: 'Remove from the backup job {job}',
  poolOffLabel: 'Remove from the pool {pool}, which {job} backs up',
});

/** Why a guest may not be lost, for its row in a plan. The message with the same key explains each. */
export const doubtLabels = defineMessages('recoveryDoubt', {
  fromOtherHost: 'from another host?',
  onOtherCluster: 'on another cluster',
  vmidShared: 'two hosts use its VMID',
  vmidReused: 'VMID reused later',
  deletedSince: 'deleted after backup',
  backupsEnded: 'backups ended early',
  missedRun: 'not in last backup run',
  mayBeRenumbered: 'renumbered to {vmid}?',
  notRecorded: 'not a last known guest',
  superseded: 'older copy of {vmid}',
  macReused: 'MAC address in use',
  namesake: 'replaced by a new guest?',
  mayBeBack: 'already back?',
});
