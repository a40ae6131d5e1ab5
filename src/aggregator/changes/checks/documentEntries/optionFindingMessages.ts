import {
  defineFindings,
  informs,
  later,
  losesData,
  outage,
  uncheckedDetail,
  weakens,
} from '../../../../contract/operate/findingCatalog.ts';
/** Plan findings about guest options, complete entries and booting. */
export const optionFindingMessages = defineFindings('optionFinding', {
  bitsNeedViommu: '"viommu_bits" needs a virtual IOMMU. Set "viommu", or reset "viommu_bits".',
  clipboardNeedsScreen: 'The clipboard needs a screen. Choose another "display", or reset "clipboard".',
  rootOnlyDevice:
    'Only root@pam can change {key}, because it is a device of the node. Run "qm set VMID --delete {key}" there first.',
  rootOnlyPath:
    'Only root@pam can attach a path of the node. Remove {key} from the entry, and run "{program} set {vmid} --{key} VALUE" on the node.',
  noSnippetContent: outage(
    'Start',
    'May not start, because {storage} allows no snippets',
    'The storage {storage} lacks the content type Snippets, so the VM may not start with {volume}. Add that type to the storage in Proxmox.',
  ),
  inheritedSnippet: outage(
    'Start',
    'May not start without its inherited snippet',
    'The clone inherits a snippet, which it needs at every start. {problem}',
  ),
  variablesNotCompared: uncheckedDetail(
    'Environment variables',
    'Not checked',
    'The environment variables were not compared, because that needs the permission {permission}.',
  ),
  creationOnly: uncheckedDetail(
    'Creation settings',
    'Not checked',
    'Not compared, because Proxmox does not record how a guest was created: {fields}.',
  ),
  containerKeysNotCompared: uncheckedDetail(
    'SSH keys',
    'Not checked',
    'The SSH keys were not compared. Proxmox installs them only when it creates a container, so change them inside the container.',
  ),
  keysNotCompared: uncheckedDetail(
    'SSH keys',
    'Not checked',
    'The SSH keys were not compared, because that requires the permission to edit VMs.',
  ),
  otherStorage: later(
    'Difference',
    '{key} stays on {storage}',
    '{key} is on {storage}, not {desired}. A document does not move disks. Use Move Disk, or correct the entry.',
  ),
  largerThanListed: later(
    'Difference',
    '{key} stays at {size}',
    '{key} is {size}, and Proxmox cannot shrink disks. Correct size_gib.',
  ),
  firmwareDiskDiffers: later(
    'Difference',
    '{key} keeps its options',
    '{key} has other options than this entry, and they apply only to a new disk. Replace the disk in Proxmox, or correct the entry.',
  ),
  addedSinceExport: later(
    'Difference',
    '{name} was added, and stays',
    '{setting} was added since the export, and an apply will keep it. Export the guest again, or add {name} to "unmanaged".',
  ),
  identityChanged: later(
    'Document',
    'Update "identity" afterward',
    'This change replaces the MAC address or UUID in "identity" ({identity}). After the apply, change "identity" to {replacement}, or the entry will no longer match its guest.',
  ),
  identityLost:
    'This change removes the MAC address in "identity" ({identity}), so the entry would no longer match its guest. Keep that network device, or change "identity" to {replacement}.',
  unlistedDisk: later(
    'Difference',
    '{name} is not listed, and stays',
    'The guest has {name}, which this entry does not list. A document never detaches a disk or drive. Detach it in Proxmox, or add it to "disks" or "unmanaged".',
  ),
  unlistedOption: later(
    'Difference',
    '{name} is not listed, and stays',
    'The guest has a value for {name}, which this entry does not list. The value is kept. Set {name} in the entry, or add it to "unmanaged".',
  ),
  unlistedSetting: later(
    'Difference',
    '{name} is not listed, and stays',
    'The guest has the setting {name}, which a document cannot change. Remove it in Proxmox, or add it to "unmanaged".',
  ),

  diskDetached: weakens(
    'Disk',
    '{key} will be empty, and its data may be detached',
    'The guest has no {key}, so an apply would create a new disk. Its data may be in {volumes}. Attach that as {key} in Proxmox, or add its key to "unmanaged" to get a new disk.',
  ),
  diskIsNew: weakens(
    'Disk',
    '{key} will be created empty',
    'The guest has no {key}, so an empty disk will be created. If the disk was deleted, restore it from a backup instead.',
  ),
  inheritedOptionsDropped: weakens(
    'Template options',
    '{key} will not keep {options}',
    '{key} will not keep these options of the template, because the entry is complete: {options}. List them to keep them.',
  ),
  diskAfterMigration:
    'The clone is made on {source} and then migrated, so {key} cannot be put on {storage} in the same apply. Apply the entry without {key} first, and then add it.',
  viommuNeedsQ35:
    'The VM has an Intel vIOMMU, which needs the machine type q35. Set machine to q35, or remove the vIOMMU in Proxmox.',

  unlistedVolume: later(
    'Difference',
    'The detached {name} stays',
    'The guest has the detached volume {name}, which may hold the data of a replaced disk. Attach or delete it in Proxmox, or add it to "unmanaged".',
  ),
  diskIsNewBesideDetached: weakens(
    'Disk',
    '{key} will be empty, and its data may be detached',
    'The guest has no {key}, so an empty disk will be created. First check that its data is not in {volumes}.',
  ),
  resizeWhilePending:
    '{key} has a pending change, which would keep its old size. Restart the guest or revert that change, and then resize the disk.',
  linkOptionsRemoved: outage(
    'Network',
    'Connections on {key} may be interrupted',
    "{key} will lose {options}, which can interrupt the guest's connections.",
  ),
  bootsFromImage: losesData(
    'Boot',
    'An installer in {drive} could overwrite {key}',
    'At its next start, the VM will try the image in {drive} before {key}. An installer on it could overwrite the disk.',
  ),

  invalidForVm: 'This value of {field} is not valid for a VM. Choose another one.',
  invalidForContainer: 'This value of {field} is not valid for a container. Choose another one.',
  resetUnknown:
    '{name} is not an option of this guest. Use a name such as cores, cloud_init.user or net0.mtu.',
  resetImpossible: '{name} has no default to return to. Set a value instead.',
  resetDisk: 'A document never detaches a disk or drive. Detach {name} in Proxmox.',
  resetAndSet: '{name} is both set and reset. Remove one of them.',
  rootOnlyNesting:
    'Only root@pam can change the features of a privileged container. Change nesting in Proxmox.',
  rootOnlySerial: 'serial0 is a device of the host, which only root@pam can change. Change it in Proxmox.',
  cpuTypeUnknown:
    '{node} has no CPU type named {type}. Use a name such as x86-64-v2-AES or host, or add cpu_type to "reset".',
  nicRemoved: outage(
    'Network',
    '{key} and its connections will be removed',
    '{key} will be removed, and the guest will lose its connections and its MAC address on that device.',
  ),

  firmwareChanged: outage(
    'Boot',
    'Will probably not boot with other firmware',
    'An installed system usually does not boot after a change between BIOS and UEFI. Check that it has a boot loader for the new firmware.',
  ),
  machineChanged: outage(
    'Boot',
    'May not boot with another machine type',
    'Another machine type changes the virtual hardware. The system may not boot, or may rename its network interfaces.',
  ),
  controllerChanged: outage(
    'Boot',
    'May not boot without a driver for {controller}',
    'The system will not find its SCSI disks, and may not boot, unless it has a driver for {controller}.',
  ),
  controllerNotBootable: outage(
    'Boot',
    'May not boot from the controller {controller}',
    'UEFI and most cloud images cannot boot from the SCSI controller {controller}. Set scsi_controller to virtio-scsi-single.',
  ),
  cpuChanged: outage(
    'Boot',
    'May not boot on the CPU type {type}',
    'The system may not boot if {type} lacks a CPU feature that it needs. For example, RHEL 9 needs x86-64-v2, and RHEL 10 needs x86-64-v3.',
  ),
  systemChanged: outage(
    'Boot',
    'May not boot with another OS type',
    'Proxmox adapts the hardware and the configuration of a guest to its os_type. The system may not boot with another one.',
  ),
  machinePinned: informs(
    'Machine type',
    'Will be pinned to its version',
    'Proxmox will also pin the machine type of this Windows VM to its current version.',
  ),
  bootDiskDropped: outage(
    'Boot',
    'May not boot without {key} in the boot order',
    '{key} will no longer be in the boot order, so the installed system may not boot.',
  ),
  bootDiskReadOnly: outage(
    'Boot',
    'May not boot with {key} read-only',
    '{key} will be read-only, so the system may not boot.',
  ),
  nestingOff: outage(
    'Services',
    'May not start without nesting',
    'Recent versions of systemd may not start their services without nesting.',
  ),
  displayWithoutSerial: weakens(
    'Console',
    'None without a serial port',
    'The display is serial0, but the VM has no serial port, so it will have no console. Set serial_socket to true.',
  ),
  serialRemoved: outage(
    'Boot',
    'May not boot without a serial port',
    'The VM will lose its serial console, and some cloud images do not boot without a serial port.',
  ),
});
