import {
  defineFindings,
  informs,
  later,
  losesData,
  outage,
  unchecked,
  uncheckedDetail,
  weakens,
} from '../../../../contract/operate/findingCatalog.ts';

/** Findings and results of restores. */
export const restoreMessages = defineFindings('restore', {
  noBackupStorage:
    'No matching backup storage was found. Check that a storage allows backups and that the API token has Datastore.Audit on it.',
  privilegesUnknown: "The API token's privileges could not be read, so some backups may not be listed.",
  backupsHidden:
    'The API token cannot see the backups on {storage}. Grant the token Datastore.AllocateSpace on /storage/{storage} and VM.Backup on /vms.',
  storageNotListed: 'Storage {storage} is unavailable on {nodes}, so its backups are not listed.',
  storageUnreadable: 'The backups on {storage} could not be listed on {node}: {error}.',

  storageUnavailableOnAllNodes:
    'Storage {storage} is not available on any online node. Check the storage, then try again.',
  backupStorageUnavailable:
    'Storage {storage}, which holds the backup, is not available on {node}. Use an online node that has access to it.',
  backupNotFound:
    'Backup {volume} was not found on {node}. It was removed, or is stored on another node. Choose another backup.',
  verificationFailed: 'Backup {volume} is corrupt: its last verification failed. Choose another backup.',
  backupUnfinished: 'The backup {volume} is still running or was interrupted. Select a finished backup.',
  backupNeedsKey:
    'The backup {volume} is encrypted with a key that {storage} does not have. Add a storage with that key, and restore from there.',
  backupDoubtful: weakens(
    'Backup',
    'May be damaged',
    'The backup {volume} may be damaged, because it or a backup that shares its data failed a test restore or a verification. Test or verify it before you rely on it.',
  ),
  testFailed: weakens(
    'Backup',
    'Failed a test restore',
    'A test restore found that backup {volume} is damaged. Choose another backup.',
  ),
  backupEmpty: 'Backup {volume} is an empty file. Choose another backup.',
  noSavedConfig: 'Backup {volume} contains no usable guest configuration. Choose another backup.',
  configUnreadable:
    'Proxmox cannot read backup {volume}, which may be corrupt: {error}. Check its storage, or choose another backup.',

  previousRestoreFailed: losesData(
    'Backup',
    'May be corrupt, because its last restore failed',
    'The last restore of this backup on {node} failed, so the backup may be corrupt. Check that task before you overwrite the guest.',
  ),

  storageUnusable:
    'The disks cannot be restored to storage {storage} on {node}. Choose another storage or node.',
  memoryShort: weakens(
    'Memory',
    'Needs {needed}, but {node} has {free}',
    'The guest needs {needed} of memory to run, but {node} has only {free} left.',
  ),
  memoryUnknown: uncheckedDetail('Free memory', 'Not checked', 'The free memory of {node} is not reported.'),
  spaceUnknown: unchecked(
    'Free space',
    'Not checked on {storage}',
    'The free space of {storage} is unknown. The restore will fail if the storage runs out of space.',
  ),
  storageFull:
    'Storage {storage} has {free} free, but the restore needs at least {needed}. Free up space or choose another storage.',
  storageMayFill: outage(
    'Space',
    '{storage} may fill up and stop its guests',
    'Storage {storage} has {free} free, but the disks may need up to {needed}. If the storage fills up, the restore will fail and other guests on it may stop.',
  ),
  rootOnly:
    'The backup uses host paths or devices ({keys}), which only root@pam can restore. Restore it in Proxmox.',
  bindMountsRootOnly:
    'The backup has bind mounts ({keys}), which only root@pam can restore. Restore it as a new container and skip them, or restore it in Proxmox.',
  bindMountsSkipped: losesData(
    'Bind mounts',
    '{keys} will not be restored',
    'The container will not have its bind mounts ({keys}). Add them as root before you start it, or it will write their data to its own disks.',
  ),
  imageMissing: later(
    'Start',
    'Eject the missing ISO image first',
    'The ISO image in {keys} was not found on {node}. The VM will not start until you eject it.',
  ),
  hookscriptMissing: outage(
    'Start',
    'Will not start without its hookscript',
    'The hookscript {volume} was not found on {node}. The guest will not start until you add the script, or root@pam removes the setting.',
  ),
  hookscriptUnknown: unchecked(
    'Hookscript',
    'Not checked',
    'The guest will not start without its hookscript {volume}, and the API token cannot list it. Check that it exists on {node}.',
  ),
  identityKept: informs(
    'MAC addresses',
    'Kept',
    'The guest will keep its MAC addresses. Do not start it while its original runs elsewhere.',
  ),
  identityRenewed: informs('MAC addresses', 'New', 'The guest will get new MAC addresses.'),
  macsKept: 'It has kept its MAC addresses.',
  macsRenewed: 'It has new MAC addresses.',
  macTaken: '{guest} has one of those in the backup.',
  macTakenElsewhere: 'Another guest has, or last had, one of those in the backup.',
  macsUnchecked:
    'The addresses of some monitored guests are unknown, so those in the backup may be in use. Choose to keep the MAC addresses if the guest replaces its original.',
  overwriteMacsUnchecked: unchecked(
    'Duplicate addresses',
    'Not checked',
    'The guest will get the MAC addresses in the backup, but those of some monitored guests are unknown. Check that no other guest uses them before you start it.',
  ),
  unrelatedGuest: losesData(
    'Wrong guest',
    'The backup belongs to another guest',
    '{guest} is not the guest in this backup. It only has the same VMID.',
  ),
  idMapRootOnly:
    'The backup has custom ID mappings (lxc.idmap), which only root@pam can restore. Without them, its files would get the wrong owners. Restore it in Proxmox as root@pam.',
  rawOptionsSkipped: weakens(
    'LXC options',
    'Custom ones will not be restored',
    'Custom lxc.* options will not be restored. Add them as root before you start the container.',
  ),
  bridgeMissing: outage(
    'Start',
    'Will not start without the bridge {bridge}',
    'Bridge {bridge} is missing on {node}. The guest will not start until you change its network settings.',
  ),

  vmidHasVolumes: weakens(
    'Old disks',
    'May be deleted with the restored guest',
    'An earlier guest with VMID {vmid} has left {volumes}. That data may be deleted along with the restored guest. Choose another VMID.',
  ),
  vmidInHa: 'An HA resource still exists for VMID {vmid}. Remove the resource, or choose another VMID.',
  haUnknown: 'The HA resources could not be read. If one exists for VMID {vmid}, HA may start the guest.',
  disksNotInBackup: losesData(
    'Missing data',
    'The backup lacks {keys}',
    'The backup does not contain {keys}. The restored VM will not have that data.',
  ),
  mountsNotInBackup: losesData(
    'Missing data',
    '{keys} will be empty',
    'The backup does not contain {keys}. These volumes will be empty in the restored container.',
  ),
  privileged: weakens(
    'Isolation',
    'Privileged container',
    'The container is privileged. Its root user is also root on the node.',
  ),
  duplicateAddress: outage(
    'Address conflict',
    '{guest} may still use {addresses}',
    'The backup contains a static IP address ({addresses}) that {guest} may still be using. Disconnect the network or change the address before you start the restored guest.',
  ),
  duplicateMac: outage(
    'Address conflict',
    '{guest} may use the same MAC addresses',
    '{guest} may still be using the same MAC addresses. Do not run both guests on the same network.',
  ),
  staticAddressKept: weakens(
    'IP addresses',
    'Static ones can conflict with {guest}',
    'The restored VM will keep any static IP addresses of {guest}. Disconnect its network to avoid a conflict.',
  ),
  onbootOff: informs('Start at boot', 'Off', 'Start at boot will be turned off.'),
  restoredAsTemplate: informs(
    'Type',
    'Template',
    'This is a backup of a template, so it will be restored as a template.',
  ),

  targetLabel: 'VMID {vmid}',
  vmidFree: 'VMID {vmid} is not in use.',
  vmidInUse: 'A guest with VMID {vmid} exists.',
  restored: 'Restored. The guest is stopped.',
  incompleteGuest:
    'The restored guest is incomplete and must not be used. Delete it, and check the task log before you restore again. The backup and all other guests are unchanged.',
  sizeNotSaved:
    'The backup does not record the size of {key}. Restore it with pct restore, and specify the size there.',
});
