import { defineMessages } from '../../../base/messageCatalog.ts';

/** The alarms about guests that could not start. */
export const startObstacleMessages = defineMessages('startAlarm', {
  storageMissing: 'Storage {name} missing',
  storageContent: 'Storage {name} does not allow {detail}',
  storageInactive: 'Storage {name} offline',
  disk: '{count:Disk|Disks} missing on {name}',
  image: 'Image {name} missing',
  images: 'Images missing on {name}',
  script: 'Script {name} missing',
  scripts: 'Scripts missing on {name}',
  vcpus: 'More vCPUs than {name} has',
  bridge: 'Bridge {name} missing',
  mapping: 'Mapped device {name} unavailable',
  unknown: '{name} missing',
  impact: '{count} {count:guest|guests} cannot start',

  guestReason: '{guest} cannot start. {reason}',
  runningReason: '{guest} is running, but could not start again. {reason}',
  othersToo: 'The same applies to {guests}.',

  storageMissingStep:
    'Add the storage again, or allow it on this node. If an update has broken its plugin, pvesm status names the error. Do not stop the running guests until the storage is back.',
  storageContentStep: 'Allow the content type in Proxmox (Datacenter > Storage).',
  storageInactiveStep: 'Eject the image, or move the file to a storage that is always on.',
  diskStep:
    'Check that the storage is mounted, and that the disk was not left on another node. Otherwise, restore the guest from a backup, or detach the disk.',
  runningDiskStep:
    'Do not stop, reboot or migrate the running {count:guest|guests}, which may hold the last copy of the disk. Proxmox cannot back up a missing disk, so copy the data out from inside the guest. Then check whether the storage is mounted, or restore a backup.',
  stoppingJobs:
    'The backup {count:job|jobs} {jobs} {count:stops its|stop their} guests. Disable {count:it|them} in Proxmox (Datacenter > Backup) before the next run.',
  imageStep: 'Eject the image, or upload it again.',
  scriptStep: 'Put the file back, or remove the setting.',
  bridgeStep:
    "Create the bridge and apply the node's network configuration, or choose another bridge. If it is defined outside /etc/network/interfaces, the alarm ends when a guest has started with it.",
  mappingStep:
    'Connect the device, correct the mapping in Proxmox (Datacenter > Resource Mappings), or remove it from the guest.',
  vcpusStep: 'Reduce the number of vCPUs, or move the guest to a node with more CPUs.',
  unknownStep: "Correct the guest's configuration in Proxmox.",

  eject: 'Eject Image…',
  resize: 'Change CPUs…',
  chooseBridge: 'Choose Bridge…',
  findOpenDisk: 'Find Open Disk…',
  openDiskAdvice:
    'Each line is a deleted file that the VM still has open. To keep it, pause the VM, and copy /proc/PID/fd/NUMBER to the listed path with cp --sparse=always. Only when that copy is complete, stop the VM without resuming it, and start it.',
});
