import {
  defineFindings,
  informs,
  uncheckedDetail,
  weakens,
} from '../../../contract/operate/findingCatalog.ts';

/** Rejections, warnings and results for the changes that the NetBox plugin sends. */
export const branchChangeMessages = defineFindings('branchChange', {
  clusterUnknown:
    '{vm} is not in a NetBox cluster that is linked to a Proxmox endpoint. Assign it to a linked cluster, or run Full Update to link the cluster.',
  clusterConflict:
    'The NetBox cluster and the sync state of {vm} refer to different Proxmox clusters. Correct its cluster in NetBox and run Full Update. A branch cannot move a guest between clusters.',
  endpointUnavailable:
    'The Proxmox endpoint for {cluster} is disabled or not registered with the aggregator. Enable it in NetBox and run Full Update.',
  endpointsForbidden:
    'The NetBox token cannot view Proxmox endpoints, so the aggregator cannot check whether {cluster} allows writes. Grant the token that permission.',
  writesDisabled:
    'The Proxmox endpoint {endpoint} does not allow writes. Turn on "Allow Proxmox-side writes" for it in NetBox.',
  netboxEndpoint: 'NetBox endpoint {id}',
  endpointId: 'ID {id}',

  netboxUnreadable: 'NetBox cannot be read ({reason}).',
  vmNotFound: 'NetBox has no matching virtual machine.',
  namedVmNotFound: 'NetBox has no matching virtual machine for {vm}.',
  requestWithoutCluster: "NetBox's deletion request does not identify a cluster.",
  unresolved: '{cause} {detail} Nothing was changed. Check the NetBox endpoint and its token in the plugin.',
  vmidMissing: 'The change does not include a VMID.',
  noClusterMatches: 'No registered cluster matches VMID {vmid}.',
  multipleClustersMatch: 'VMID {vmid} could be in any of these clusters: {clusters}.',
  nameMismatch: 'VMID {vmid} in {cluster} is named {actualName}, not {expectedName}.',
  guestNotInCluster: 'VMID {vmid} was not found in {cluster}. Run Full Update in NetBox, then try again.',
  guestNotInNetBox:
    'NetBox has no virtual machine for VMID {vmid} in {cluster}. Run Full Update in NetBox, then try again.',
  vmidNotRecorded:
    'NetBox has no VMID for {vm}. If the guest exists, run Full Update. If its creation failed, delete the virtual machine and add it again in a new branch.',
  vmidConflict: 'NetBox has more than one VMID for {vm}. Run Full Update, then try again.',
  uuidChanged:
    'The UUID of VMID {vmid} ({name}) in {cluster} does not match the one recorded in NetBox for {vm}. Run Full Update, then try again.',
  nameChanged:
    'The name of VMID {vmid} ({name}) in {cluster} does not match the one recorded in NetBox for {vm}. Run Full Update, then try again.',
  guestUnreadable: 'VMID {vmid} in {cluster} cannot be read: {reason}. Try again when its node is reachable.',
  multipleVmsMatch:
    'NetBox has several virtual machines named {vm} with the same VMID ({clusters}), and the plugin does not identify which one changed. Change them in separate branches.',
  noCluster: 'no cluster',
  dataUnreadable:
    'The data for this change cannot be read from NetBox or Proxmox: {reason}. Nothing was changed.',
  nodeRequired: 'No node is specified for {vm}. Set the target node in its Proxmox VM intent.',
  vmidRequiredByPlugin:
    'The plugin will not send {vm}, because no VMID was found in its sync state. Enter one there, such as {vmid}, and make sure that the NetBox token can view sync states.',
  nodeRequiredByPlugin:
    'The plugin will not send {vm}, because no target node was found in its Proxmox VM intent. Enter {node} there, and make sure that the NetBox token can view VM intents.',
  changesHidden:
    "{vm} cannot be updated, because NetBox does not show which of its fields the branch changed. Its other values could undo newer changes in Proxmox. Allow the NetBox token to view branch changes and the plugin's apply jobs.",
  changesUnreadable:
    "{cause} The guest cannot be updated without knowing which fields the branch changed. Check the NetBox endpoint in the plugin, and allow its token to view VMs, branch changes and the plugin's apply jobs.",
  cloneDiskNames: 'The disk names of {vm} must match those in its template, such as scsi0.',
  diskNotFound:
    'Disk "{disk}" of {vm} does not match a disk in Proxmox. Rename it to match its name in Proxmox, such as {example}.',
  noFreeVmid: "No free VMID was found in {cluster}. Enter one in the VM's sync state.",

  disksNotCompared: uncheckedDetail('Disks', 'Not checked', '{cause} The virtual disks were not compared.'),
  cloneInterfaces:
    'A clone keeps the network interfaces of its template. The VLANs, bridges and MAC addresses in NetBox are not applied.',
  noInterfaces: 'The guest will have no network interfaces because none are defined in NetBox.',
  rootDiskOnly: 'Only the container root disk will be created, because NetBox does not store mount paths.',
  noDisks: 'The guest will have no disks because none are defined in NetBox.',
  renameDisks:
    'Proxmox uses disk names such as scsi0. Rename {disks} in NetBox so that the sync can match each disk by name.',
  fieldsNotApplied: 'These changes will not be applied to Proxmox: {fields}.',
  objectFields: '{object} ({fields})',
  objectAdded: '{object} (added)',
  objectDeleted: '{object} (deleted)',
  partsNotSent:
    'The changes to {objects} will not be applied, because the branch does not edit their VM. Also edit the VM, for example its comments.',
  changesUnknown:
    'The changes of the branch cannot be read, so other fields that it changed are neither applied nor listed. Allow the NetBox token to view branch changes.',
  addressesNotApplied:
    'These IP addresses will not be configured: {addresses}. Set them in the guest, or in the cloud-init network of the VM intent.',
  noGateway: 'The container will have no gateway, because NetBox does not store one. Set it in Proxmox.',
  cloneCpus:
    'The clone will have {actual} vCPUs instead of {desired}, because it inherits the sockets and vcpus options of its template.',
  metadataNotWritten: informs(
    'Notes',
    'The metadata block stays',
    'The metadata block in the notes will not be updated.',
  ),
  deletionHidden:
    "{vm} cannot be deleted, because its approval request and its data after a rejection depend on records that the NetBox token cannot see. Allow the token to view object changes and the plugin's apply jobs.",
  unsupportedChange:
    'The NetBox plugin can only create, update and delete guests. Use an intent document for other changes.',
  statusNotApplied: 'The guest will not be started or stopped to match its status in NetBox.',
  notesKept: informs(
    'Notes',
    'Kept below the new description',
    "The notes in Proxmox do not start with NetBox's previous description. They are kept below the new description.",
  ),
  valueOverwritten: weakens(
    'Changed in Proxmox',
    '{field} {actual} will be overwritten',
    'Proxmox has {field} {actual}, but the branch started from {expected}. The value from the branch replaces it.',
  ),
  netboxDataDeleted: informs(
    'NetBox',
    'Deleted before any approval',
    'The merge deletes the VM from NetBox before any approval. While the guest exists, the next sync will restore the VM with its data, except for images.',
  ),
  notMigrated: 'The guest will not be migrated.',

  guestInCluster: '{guest} in {cluster}',
  alreadyDeleted: informs(
    'Guest',
    'Already deleted',
    '{guest} was not found in Proxmox, so no deletion will be requested.',
  ),
  noChange: 'Nothing will change.',
  changeSummary: 'Sets {changes}.',
  notes: 'the notes',
  setValue: '{key} to {value}',
  replaceValue: '{key} from {before} to {value}',
  clearValue: '{key} to none',
  planSummary: '{created} to create, {updated} to update, {deleted} to delete after approval.',
  planBlocked: '{count} {count:change is|changes are} blocked.',
  vmidNotSaved:
    'VMID {vmid} could not be recorded in NetBox ({reason}). Adopt the virtual machine in the next sync.',
  partsNotAdopted:
    'The disks and interfaces of VMID {vmid} could not be adopted in NetBox ({reason}). Adopt them in the next sync.',
  deletedByMerge: 'Deleted in NetBox by merging the branch {branch}',
});
