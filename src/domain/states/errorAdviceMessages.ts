import { defineMessages } from '../../base/messageCatalog.ts';

/** What to do about common errors of Proxmox. Each text must be safe for every task that can report its error. */
export const errorAdviceMessages = defineMessages('errorAdvice', {
  subscription:
    'The enterprise repositories need a valid subscription. Without one, open Updates > Repositories of the node in Proxmox, disable them, and add the No-Subscription repository.',
  repositoryGone:
    'The repository has moved, or does not offer this Debian release. Correct its address, or disable it under Updates > Repositories of the node in Proxmox.',
  repositoryKey:
    "Install the repository's current signing key as its vendor describes, or disable the repository. Do not turn off the signature check.",
  repositoryEntry: 'Correct that entry in the file that the error names.',
  aptLocked: 'Another APT process was running. Let it finish, and do not delete the lock file.',
  clock:
    'The node\'s clock is probably behind. Check it with "chronyc tracking", and make sure that the node can reach a time server.',
  acmeChallenge:
    "For an HTTP challenge, the domain's A and AAAA records must lead to port 80 of the node from the internet. For a DNS challenge, check the plugin's credentials and raise its validation delay.",
  dns: "The node cannot resolve the host name. Check the name, the servers under System > DNS of the node in Proxmox, and the node's gateway.",
  backupLimit:
    'No backup was deleted. Delete an old one in Proxmox, choose another storage, or create a protected backup, which does not count toward the limit.',
  backupTempDir:
    'An unprivileged container cannot use the temporary directory on this storage. Set "tmpdir: /var/tmp" in /etc/vzdump.conf on the node. In suspend mode, that directory needs room for the whole container.',
  backupQueue:
    'A node runs one backup at a time, and another was still running. Stop that task if it hangs, or schedule the jobs further apart.',
  fingerprint:
    "The server's certificate does not have the expected fingerprint. On a backup server's own console, run \"proxmox-backup-manager cert info\", and enter that fingerprint in the storage's settings. Do not copy it from the error.",
  backupOwner:
    "Another user or token owns the backups of this VMID. If they are this guest's, use Change Owner on the backup server. Otherwise, use a separate namespace, because pruning would delete the other guest's backups.",
  backupLogin:
    'The backup server rejected the login. Check that the user or token is enabled and has not expired, then run "pvesm set STORAGE --password" on a node to enter its secret again.',
  backupPermission:
    "Check the datastore's name and permissions on the backup server. Backups need the role DatastoreBackup, and pruning needs DatastorePowerUser. A token and its user both need the role.",
  backupMaintenance:
    'When the work on the datastore is finished, turn off Maintenance Mode in its options on the backup server.',
  backupConnection:
    "Check that the backup server is running, and that the node can reach its port, which is 8007 by default. If its certificate has changed, check the storage's fingerprint.",
  backupKey:
    'The backup needs the key that encrypted it. Add the datastore as a second storage with that key. Keep the current key, because other backups may need it.',
  backupTimeout:
    'Check whether the backup server or storage is overloaded or hard to reach. Schedule its verification and garbage collection apart from the backups.',
  backupInterrupted:
    "The connection to the backup server broke. Read the server's own log of this task, and its journal for restarts or a lack of memory. Otherwise, check the MTU, and any firewall, VPN or proxy on the way.",
  archiveName:
    'Proxmox reads the type of a backup from its file name. Give the file a name such as "vzdump-qemu-100-2026_01_31-12_00_00.vma.zst", with "lxc" for a container and with its own extension.',
  restoreSize:
    'If the storage has room, the data exceeds the size of the container\'s disk. Restore it to a new VMID with "pct restore VMID BACKUP --rootfs STORAGE:GIB". Give each mount point too, because that option ignores those of the backup.',
  staleMapping:
    'The node may have an old mapping of this volume. Look for it with "dmsetup info -c". Only if its open count is 0, remove it with "dmsetup remove NAME".',
  snapshotGone:
    'A disk no longer has this snapshot. To delete the rest of it, wait until no task is running, unlock the guest, and run "qm delsnapshot VMID NAME --force", or the same with "pct".',
  hookFile:
    'Copy the script to that path on every node that runs the job, and run "chmod +x" on it. Files in /etc/pve cannot be executable.',
  hookScript: "Read the hook script's output in the task log, and correct the script.",
  thinPoolBlocked:
    'The thin pool is only partly active. When no thin_check process is running on the node, run "lvchange -an VG/POOL_tmeta VG/POOL_tdata", then "lvchange -ay VG/POOL".',
  thinPoolDamaged:
    'The thin pool\'s metadata failed its check. Check the disk, and make an image of it unless you have current backups. Only then run "lvconvert --repair VG/POOL" on the node.',
  thinPoolFull:
    'Run "lvs" on the node to see whether the thin pool\'s data or metadata is full. Extend that part with "lvextend", or move disks to another storage.',
  noSpace:
    'A storage or file system is full, or has reached its quota. Find it with "pvesm status", "df -h" and "df -i" on the node or server that was written to. Free or add space there.',
  zfsPool:
    'Run "zpool import" and "lsblk" on the node to see whether the pool\'s disks are connected, and do not create the pool again. If only other nodes have this pool, limit the storage to them.',
  zfsKey: 'The ZFS dataset is encrypted and locked. Run "zfs load-key -a" and "zfs mount -a" on its node.',
  zfsBusy:
    'The volume is still in use. On its node, look for a process with "fuser -v /dev/zvol/DATASET" ("fuser -vm /DATASET" for a container), for an active LVM volume on it with "lsblk", and for a hold with "zfs holds SNAPSHOT".',
  lvmMissing:
    'Run "pvs" and "lvs" on the node to see whether a disk is missing or the volume has another name. Do not initialize the disk again. If it vanished when a VM with PCI passthrough started, its controller is probably in the same IOMMU group. If only other nodes have this storage, limit it to them.',
  notMounted:
    'Connect the storage\'s disk or share, and mount it at that path. Keep "is_mountpoint" set, because it protects the node\'s root disk from filling up.',
  shareOffline:
    'Check that the storage\'s server or disk is available to the node. For a share, test the export and the login with "pvesm scan nfs SERVER" or "pvesm scan cifs SERVER --username USER --password". If the mount is stale, stop the guests that use it before you unmount it.',
  mountFailed:
    'Run "dmesg" on the node to see why the mount failed. For a share, check its path, the credentials, the protocol version, and that the server allows the node\'s address.',
  storageDisabled:
    'If the node should have this storage, enable it for the node under Datacenter > Storage in Proxmox. Otherwise, use another storage.',
  contentType:
    'Add that content type to the storage under Datacenter > Storage in Proxmox, or use a storage that supports it.',
  isoMissing: 'Upload the ISO image again, or set the VM\'s CD/DVD drive to "Do not use any media".',
  volumeMissing:
    'Check that the storage is mounted, and look for the volume with "pvesm list STORAGE" on each node. If a disk is lost, restore a backup to a new VMID, which keeps the other disks.',
  noSnapshots:
    "A disk or mount point does not support snapshots. Move it to ZFS, LVM-thin or Ceph, or convert a VM's raw file to qcow2. With a bind mount or a physical disk, use a backup instead, which may omit that data.",
  newerSnapshots:
    'This storage can only roll back to the newest snapshot. To keep the newer snapshots, restore a backup to a new VMID instead.',
  hostKey:
    'The target\'s SSH host key is unknown or has changed. If it is a node that was added or reinstalled, run "pvecm updatecerts" on it and then on the source. Otherwise, check which machine has its address.',
  sshLogin:
    'The target rejected the SSH key of root. Check that it allows root to log in with a key. Between nodes, run "pvecm updatecerts" on both.',
  sshConnection:
    'Check that the target and its SSH service are running, and that the network and firewalls allow connections to that address.',
  linkedClone:
    'A linked clone needs its template on the target. Replicate the template first, or use a full clone.',
  volumeExists:
    'The target already has a volume of that name, which may hold newer data. If no guest or replication job uses it, rename it there so that it starts with "rescue-", and check it. Proxmox can delete a volume whose name starts with "vm-" or "subvol-".',
  localCdrom: 'Set the VM\'s CD/DVD drive to "Do not use any media", or use an image on a shared storage.',
  localDevice:
    'Detach these devices, or replace them with resource mappings that cover both nodes and migrate the VM while it is stopped.',
  bindMount:
    'Proxmox does not copy this mount point. If every node has the same data at that path, add "shared=1" to it. Otherwise, detach it and copy its data yourself.',
  storageTypes: 'Choose a target storage of the same type, or first move the disk to a shared storage.',
  noExport:
    'The storage cannot send this disk in its format or with its snapshots. Back up the guest and restore it on the target, or first move the disk to another type of storage.',
  oldNode: 'Update the node on which the VM should run. It has an older version than the VM needs.',
  cpuFeatures:
    "The node's CPU lacks features of the VM's CPU type. Choose a type that all nodes support, such as x86-64-v2 or kvm64. The change applies at the VM's next start.",
  cpuCount: "Reduce the VM's sockets or cores to that total, or use a node with more CPUs.",
  kvm: "Enable Intel VT-x or AMD SVM in the node's firmware. If the node is itself a VM, enable nested virtualization on its host.",
  memory:
    'The node has too little free memory. Give the VM less, or shut down or migrate other guests. With ZFS, also check the size limit of its cache (ARC).',
  iommu:
    'Enable VT-d or IOMMU in the node\'s firmware. On Intel, kernels before 6.8 also need the parameter "intel_iommu=on". Without an IOMMU, remove the PCI device from the VM.',
  deviceInUse:
    'Only one running VM can use the device, and a backup also starts a stopped VM. Shut down the other VM, or remove the device from this one.',
  deviceMissing:
    'The device is missing or has a new address. Find it on the node with "lspci", "lsusb" or in /dev, and correct the guest\'s setting or the resource mapping.',
  imageInUse:
    'Another process has the disk open. Check on every node whether a VM or a task uses it. Do not bypass the lock, because two writers corrupt the disk.',
  bridge:
    'Select an existing bridge for the network device, or create this one under System > Network of the node that lacks it and apply the configuration. For a VNet, apply the SDN configuration.',
  bridgeVlan:
    'A VLAN tag needs a bridge that is VLAN aware or has a physical port. Edit the bridge under System > Network of the node in Proxmox.',
  containerNetwork:
    "Check that the bridges of the container's network devices exist on its node. With a VLAN tag, a bridge must be VLAN aware or have a physical port.",
  idMap:
    'Check the container\'s "lxc.idmap" lines. Each host ID that it should use must be listed for root in /etc/subuid or /etc/subgid on the node.',
  distribution:
    "Proxmox does not know this release of the container's OS. If the release is new, install the node's updates, which include pve-container.",
  shutdownTimeout:
    "Open the guest's console to see what delays the shutdown. A VM must respond to the ACPI power button, or run the guest agent if that option is enabled. A hard stop can lose unsaved data.",
  startTimeout:
    'Check the node\'s free memory and the VM\'s storages. A VM with PCI passthrough allocates all its memory first, and may need "qm start VMID --timeout 600".',
  configLocked:
    'Another task was running on the guest. Try again when it has finished. If it is a shutdown that hangs, stop that task first.',
  guestLocked:
    'Wait for the guest\'s backup or snapshot task. Only if none is running, run "qm unlock VMID" or "pct unlock VMID" on its node.',
  quorum:
    'The node had no quorum. If "pvecm status" still shows none, start the missing nodes or repair the cluster network.',
  commandMissing:
    'Install the missing program on each node that takes part in the task, or correct its path in the script that calls it.',
  wideCharacter: 'Proxmox cannot store some characters in a comment or note. Use ASCII characters only.',
  wakeOnLan: "Set the MAC address in the node's options in Proxmox, or power the node on manually.",
  containerStart:
    'To see why a container does not start, run "pct start VMID --debug" on its node. Common causes are a full disk, a missing bind mount, and an OS that is newer than the node\'s packages.',
});
