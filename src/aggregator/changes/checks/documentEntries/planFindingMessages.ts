import {
  defineFindings,
  informs,
  later,
  outage,
  unchecked,
  uncheckedDetail,
  weakens,
} from '../../../../contract/operate/findingCatalog.ts';

/** Findings and summaries of a plan. */
export const planFindingMessages = defineFindings('planFinding', {
  noQuorum: '{cluster} has no quorum and cannot be changed. Create a new plan once quorum is restored.',
  quorumUnknown: '{cluster} did not report whether it has quorum. Try again later.',
  duplicateVmid: 'VMID {vmid} is also targeted by change #{position}. Remove one of the two changes.',
  dependencyUnreadable:
    'Data required for this change could not be read: {error}. Try again when Proxmox is reachable.',
  noChange: 'The guest already has the desired configuration.',
  readyToApply: 'Ready to apply.',
  summary: '{create} to create, {update} to update, {remove} to delete after approval',
  summaryWithBlocked:
    '{create} to create, {update} to update, {remove} to delete after approval, {blocked} blocked',

  notForNewVm: '{field} has no effect on a new VM. Remove it.',
  notForClonedVm: '{field} has no effect on a cloned VM. Remove it.',
  notForExistingVm: '{field} has no effect on an existing VM. Remove it.',
  notForNewContainer: '{field} has no effect on a new container. Remove it.',
  notForClonedContainer: '{field} has no effect on a cloned container. Remove it.',
  notForExistingContainer: '{field} has no effect on an existing container. Remove it.',
  fieldConflict: '{field} conflicts with {other}. Remove one of them.',
  fieldOverridden: '{field} has no effect because {other} is also set. Remove one of them.',
  storageUnused: 'The storage field is not used by any disk in this change. Remove it.',
  diskSizeWithoutStorage: 'disk_gb requires the storage field. Specify a storage.',
  ipConfigOverrides:
    'The other fields of cloud_init.network have no effect because ipconfig0 is set. Remove them.',
  networkWithoutAddress: 'cloud_init.network has no effect without an address. Remove it.',

  nodeUnknown: 'The cluster has no node named {node}. Available nodes: {available}.',
  nodeOffline: 'Node {node} is offline or unreachable. Bring it back online.',
  targetOffline: 'Node {node} is offline or unreachable. Bring it back online or choose another node.',
  nodeStateUnknown: 'Proxmox did not report whether {node} is online. Try again later.',
  nodeInMaintenance: informs('Node', '{node} is in maintenance mode', 'Node {node} is in maintenance mode.'),
  targetInMaintenance: 'Node {node} is in maintenance mode. Disable maintenance mode or choose another node.',
  maintenanceUnknown: uncheckedDetail(
    'Maintenance mode',
    'Not checked',
    'Proxmox did not report whether {node} is in maintenance mode.',
  ),
  tooManyCpus: outage(
    'Start',
    'Will not start with {vcpus} vCPUs on {node}',
    'The guest has {vcpus} vCPUs and will not start on {node}, which has only {cpus} CPUs.',
  ),
  memoryUnknown: uncheckedDetail(
    'Free memory',
    'Not checked',
    'Proxmox did not report the free memory of {node}.',
  ),
  memoryInsufficient: outage(
    'Memory',
    '{node} lacks {gib} GiB to run the guest',
    '{node} needs {gib} GiB more memory to run this guest.',
  ),
  lowMemory: weakens(
    'Free memory',
    'Only {gib} GiB left on {node}',
    '{node} will have only {gib} GiB of free memory while this guest is running.',
  ),

  bridgesUnknown: unchecked(
    'Bridges',
    'Not checked',
    'Proxmox did not report the bridges of {node}, so they were not checked.',
  ),
  bridgeMissing:
    '{key}: bridge {bridge} does not exist on {node}, or the API token cannot use it. Available bridges: {available}.',
  templateBridgeMissing: outage(
    'Start',
    'Will not start without the bridge {bridge}',
    '{key} inherits bridge {bridge} from the template. {node} does not have this bridge, so the guest will not start there. Set another bridge under nics.',
  ),

  cloudInitForContainer: informs(
    'Cloud-init',
    'Only the SSH keys apply',
    'Containers use only the SSH keys from cloud_init. The other settings have no effect. Put dns_servers and search_domain at the top of the entry.',
  ),
  plainTextUserDataPassword: weakens(
    'Password',
    'In plain text in the user data',
    'The user data contains a plaintext password ({paths}). Use a hash or a public key instead.',
  ),
  plainTextRootPassword: weakens(
    'Root password',
    'Sent in plain text',
    'The root password is sent in plain text. Use a public key instead.',
  ),
  userDataNeedsSnippet:
    'Proxmox accepts user data only as a snippet file, which its API cannot upload. Run "scp FILE root@NODE:/var/lib/vz/snippets/", and specify vendor=local:snippets/FILE. With user=, the file would replace the login and the host name.',
  userDataNotYaml: 'The user data is not valid YAML ({error}).',
  noCloudInitDrive: later(
    'Cloud-init',
    'No effect without a cloud-init drive',
    'The cloud-init settings have no effect without a cloud-init drive. Add an entry under disks with the key ide0 and the value "STORAGE:cloudinit".',
  ),
  snippetUnreadable: unchecked(
    'Snippet',
    'Not checked',
    'Cannot check whether {volume} exists on {node}: {error}.',
  ),
  snippetsHidden: unchecked(
    'Snippet',
    'Not checked',
    'Cannot check whether {volume} exists on {node}. The API token cannot see any snippets on {storage} and may lack Datastore.Allocate.',
  ),
  snippetInvalid:
    'The user data is not a valid snippet reference. Use vendor=STORAGE:snippets/FILE, and specify each part only once.',
  overriddenByUserSnippet: later(
    'No effect',
    'Overridden by a snippet',
    '{field} does not reach the VM, because the snippet {volume} replaces its user data. Set the value in that file, or attach the file with vendor= instead of user=.',
  ),
  overriddenBySnippet: later(
    'No effect',
    'Overridden by a snippet',
    '{field} does not reach the VM, because the {type} snippet {volume} overrides it. Set the value in that file, or remove the snippet.',
  ),
  hostNameOverridden: informs(
    'Host name',
    'Set by a snippet instead',
    'The name does not set the host name of the VM, because the snippet {volume} replaces its user data.',
  ),
  snippetMissing: '{volume} does not exist on {node}. The guest will not start without it.',

  sizeOptionOnNewDisk: '{disk}: specify the size of a new disk as STORAGE:GiB instead of size=.',
  mountPathMissing: '{disk} needs a mount path in the container, such as mp=/srv.',
  volumeMissing: '{disk} does not exist yet. Specify its storage and size.',
  newDiskAsCdrom: '{disk}: a new disk cannot be a CD/DVD drive. Remove media=cdrom.',
  diskStorageMissing: 'No storage is specified for {disk}. Specify a storage.',
  diskSizeMissing: 'The size of {disk} is missing or invalid. Specify it in GiB.',
  existingVolume:
    '{disk}: a plan cannot attach the existing volume {volume}. Attach it in Proxmox. Only root@pam can attach a path of the host.',
  notBackedUp: weakens(
    'Backups',
    'Will not include {disk}',
    'Backups will not include {disk}. To include it, set the backup option to true.',
  ),
  notReplicable:
    '{disk}: {guest} is replicated, but {storage} does not support replication. Choose ZFS or shared storage, or set replicate: false.',
  storageHidden:
    'The API token cannot see a storage named {storage} on {node}, because it lacks Datastore.Audit. Check the name, and grant the role PVEDatastoreUser on that storage.',
  storageUnknown: 'Node {node} has no storage named {storage}.',
  storageUnavailable: 'Storage {storage} is not available on {node}.',
  storageNotForVmDisks: 'Storage {storage} does not allow VM disks. Its content types are {content}.',
  storageNotForContainers:
    'Storage {storage} does not allow container volumes. Its content types are {content}.',
  diskTooLarge: '{size} GiB exceeds the maximum disk size. Sizes are in GiB, not bytes.',
  freeSpaceUnknown: uncheckedDetail(
    'Free space',
    'Not checked on {storage}',
    'Proxmox did not report the free space of {storage}.',
  ),
  overcommitted: weakens(
    'Space',
    '{size} GiB disk, but {free} GiB free on {storage}',
    'The disk is {size} GiB, but {storage} on {node} has only {free} GiB free. The disk will be created, but the guest will stop if the storage fills up.',
  ),
  storageFull: 'Storage {storage} has {free} GiB free on {node}, but this plan needs {needed} GiB.',
  fileMissing: '{volume} does not exist on {node}.',
  filesUnreadable: 'Cannot list the contents of {storage} on {node}: {error}.',

  vmidTaken: 'VMID {vmid} is used by {name} on {node}. Choose another VMID, or change this to an update.',
  unnamedGuest: 'an unnamed guest',
  unknownNode: 'an unknown node',
  existsWithOtherSettings:
    '{guest} already exists, but differs in {keys}. Use "op: ensure" to bring it in line.',
  otherGuest:
    'VMID {vmid} belongs to {guest}, which is not the guest of this entry. Correct the VMID or the name, or export the guest again.',
  changedHands:
    'VMID {vmid} has changed hands since this entry was last applied, and now belongs to {guest}. Remove the entry, or add "identity: {identity}" if it is meant for that guest.',
  guestVanished:
    'The guest of this entry no longer exists, and VMID {vmid} is free. Restore it from a backup, or remove the entry. To create a new guest instead, remove its "identity".',
  guestVanishedForGood:
    'The guest of this entry no longer has VMID {vmid}, and the datacenter does not allow that VMID again. Restore the guest unless you already have, and set "vmid" to its new VMID. To create a new guest instead, remove "vmid" and "identity", and add "node".',
  nodeMissing: 'VMID {vmid} does not exist yet. Add "node" to create it.',
  alreadyDeleted: informs(
    'Guest',
    'Already deleted',
    'The guest no longer exists. This entry can be removed.',
  ),
  deletedAndReused: informs(
    'VMID',
    'Now used by {guest}, which stays',
    'The guest of this entry no longer exists. VMID {vmid} now belongs to {guest}, which is left alone. Remove the entry, or add the "identity" of that guest to delete it too.',
  ),
  vmidTakenByHiddenGuest:
    'VMID {vmid} is used by a guest that the API token cannot see. Choose another VMID.',
  nameMissing: 'A name is required for a new guest.',
  osTemplateMissing: 'Either ostemplate or template_vmid is required for a new container.',
  rootVolumeMissing:
    'A container with mount points also needs an explicit root disk. Set storage and disk_gb.',

  templateMissing: 'No template has VMID {vmid}, or it is not visible to the API token.',
  templateNameMissing: 'No template is named {name}. Available templates: {available}.',
  noTemplates:
    'No template is named {name}, and the API token sees no other template of this type. Create it first.',
  templateNameAmbiguous: 'Several templates are named {name} ({vmids}). Use template_vmid instead.',
  templateNodeUnknown: 'Proxmox did not report which node template {guest} is on.',
  templateUnreadable: 'Cannot read template {guest}: {error}.',
  notATemplate: '{guest} is not a template. Convert it first.',
  templateLocked:
    'Template {guest} is locked ({lock}). Wait for the lock to be released, then create a new plan.',
  linkedCloneUnsupported:
    'The storage of template {guest} does not support linked clones. Remove full_clone to create a full clone.',
  templateOnLocalStorage:
    '{disk} of template {guest} is on {storage}, which is local to {source} and not accessible from {node}. Create the guest on {source}.',
  cloneTargetOutdated:
    "{node} would drop the clone's unique ID, so Proxmox refuses to clone from {source} to it. Update {node} to Proxmox VE {required} or newer, or choose another node.",
  cloneTargetNotShared:
    '{storage} is local to {node}, and this copy cannot be made on {source} and migrated there. Create the guest on {source}, or choose a shared storage.',
  cloneStorageMissingOnSource:
    'Storage {storage} is not available on {source}, where template {guest} is located. Choose a storage that is available on both nodes.',
  templateDiskAmbiguous:
    'Cannot determine which disk of template {guest} the size applies to. Specify the size under disks.',

  guestMissing:
    'VMID {vmid} was not found. It may have been deleted, or it might not be visible to the API token.',
  wrongNode: '{guest} is on {actual}, not {node}. Correct or remove the node field.',
  guestUnreadable: 'Cannot read the state of {guest}: {error}.',
  configUnreadable: 'Cannot read the configuration of {guest}: {error}.',
  diskAmbiguous:
    'Cannot apply disk_gb because {guest} has no disk in its boot order. Specify the size under disks.',
  guestLocked: '{guest} is locked ({lock}). Wait for the lock to be released, then create a new plan.',
  updatesTemplate: informs(
    'Template',
    'Future clones inherit the change',
    '{guest} is a template. Future clones will inherit the change.',
  ),
  templateDiskNotResizable:
    'The disks of a template cannot be resized. Resize the disks of its clones instead.',
  requiresStop:
    'Cannot change {keys} while the guest is {status}. Shut it down, or set allow_pending to save the change for its next start.',
  requiresStopToResize:
    'Cannot change {keys} while the guest is {status}. Shut it down, or resize the disk first and change its options afterward.',
  savedAsPending: later(
    'Pending',
    'Takes effect at the next start',
    'The guest is running, so {key} will be saved as a pending change. It will take effect when the guest is stopped and started, or rebooted through Proxmox.',
  ),
  memoryHotplugged: informs(
    'Hotplug',
    'Memory changes immediately',
    'The VM has memory hotplug enabled, so Proxmox will change its memory immediately.',
  ),
  changedSinceEdit:
    '{guest} has changed since you started editing it ({fields}). Nothing was overwritten. Check its current settings, then edit it again.',
  coresBelowVcpus: outage(
    'Start',
    'Will not start with {vcpus} vCPUs on {total} cores',
    '{guest} will fail to start because its vCPU count ({vcpus}) exceeds the new total number of cores ({total}). Reduce vcpus, or add cores.',
  ),
  alreadyPending: later(
    'Already pending',
    'Takes effect at the next start',
    '{keys} {count:is|are} already saved and will take effect the next time the guest starts.',
  ),
  haMembershipUnknown: uncheckedDetail(
    'HA',
    'Not checked',
    'Proxmox did not report whether the guest is managed by HA.',
  ),
  pendingValue: '{current} ({pending} after the next start)',
  memoryBelowBalloon:
    '{guest} has a minimum memory (balloon) of {balloon} MiB, which exceeds the new memory size. Lower balloon_mib, or choose more memory.',
  protectedVolumes:
    '{guest} is protected, so Proxmox does not allow changes to its volumes. Disable protection first.',

  cloudInitWillRerun: weakens(
    'SSH host keys',
    'Will be replaced at the next start',
    'Changing {keys} gives the VM a new cloud-init instance ID. At its next start, cloud-init will repeat its first-boot steps, which by default replace the SSH host keys and upgrade packages.',
  ),
  appliesPendingChanges: weakens(
    'Pending changes',
    'Will be applied too',
    'Proxmox will also apply the pending changes of this stopped VM ({keys}). If you do not want these changes, revert them first.',
  ),
  memoryBelowUsage: outage(
    'Memory',
    'Processes may be killed, with {used} in use',
    'The container is using {used} of memory. The lower limit applies immediately, so the kernel may kill its processes. Shut the container down first, or choose a higher limit.',
  ),
  networkDeviceReplaced: outage(
    'Network',
    'Connections on {keys} will be interrupted',
    "Proxmox will detach and reattach {keys} while the guest is running. This interrupts the guest's connections on that interface.",
  ),

  requiresApproval: later(
    'Approval',
    'Needed before the deletion',
    'Applying this change creates a deletion request, which must be approved separately.',
  ),
  deletionAlreadyRequested: later(
    'Approval',
    'Request {id} is already open',
    'Deletion request {id} is already open for this guest.',
  ),
  otherRequestOpen: '{guest} has an open {action} request ({id}). That request must be closed first.',
  requestDeletesReplicas:
    'The open deletion request {id} also deletes replicas. To keep them, reject that request first.',
  guestProtected: '{guest} is protected from removal. Disable its protection in Proxmox first.',
  deletesTemplate: weakens(
    'Template',
    'Linked clones depend on it',
    '{guest} is a template. Any linked clones depend on it.',
  ),
  stopBeforeDeletion: outage(
    'Downtime',
    'Must be stopped before the deletion',
    '{guest} is {status}. It must be stopped before the request can be executed.',
  ),
  lockedBeforeDeletion: later(
    'Lock',
    'Must be released first ({lock})',
    '{guest} is locked ({lock}) and cannot be deleted until the lock is released.',
  ),
  haEffectHidden: uncheckedDetail(
    'HA',
    'Not checked',
    'The effect on HA is unknown, because this connection does not read the HA configuration.',
  ),
  haEffectUnknown: 'The effect on HA is unknown. Try again when the HA configuration can be read.',
  guestOnNode: '{name} on {node}',

  bootDeviceMissing: 'The VM has no device {key} to boot from. Remove it from boot_order.',
  bootDeviceRepeated: '{key} is in boot_order twice. Remove one of them.',
  driveBecomesBootable: informs(
    'Boot order',
    '{keys} will be added last',
    'Proxmox will also add {keys} to the end of the boot order. For a running VM, that change stays pending until its next start.',
  ),
  bootOrderOverwritten:
    'Proxmox adds {keys} to the active boot order, which would overwrite the new or pending order. Change the drive and the boot order separately, and restart the VM or revert the pending order in between.',
  removalPending:
    '{key} is still attached, and its removal is pending. Use another key, or revert the pending change.',
  efiDiskMissing: weakens(
    'UEFI settings',
    'Lost at each stop without an EFI disk',
    'Without an EFI disk, the VM will lose its UEFI settings whenever it stops. Add efidisk0 under disks.',
  ),
  notOnArm:
    '{node} has an Arm CPU and cannot run a VM with {settings}. Use UEFI, SCSI drives and the CPU type host, or choose another node.',
  isoDriveTaken: 'On an Arm node, iso uses {key}. Choose another key for the disk.',
  otherArchitecture: outage(
    'Start',
    'May not start on the CPU of {node}',
    'The name of {volume} suggests another CPU architecture than that of {node}. The guest may not start.',
  ),
  storageCannotAllocate:
    'Proxmox cannot create or resize disks on the iSCSI target {storage}. Choose another storage, such as LVM on one of its LUNs.',
  formatNotOnStorage: '{disk}: {storage} does not support the format {format}. Use one of: {formats}.',
  formatSupportUnknown: uncheckedDetail(
    'Disk format',
    'Not checked on {storage}',
    '{disk}: cannot check whether {storage} supports the format {format}.',
  ),
});
