import assert from 'node:assert/strict';
import { adviceForError } from '../../../src/domain/states/errorAdvice.ts';
import { errorAdviceMessages as messages } from '../../../src/domain/states/errorAdviceMessages.ts';

type Cause = keyof typeof messages;

const errors: Record<Cause, string> = {
  subscription: 'E: Failed to fetch https://enterprise.proxmox.com/debian/pve/InRelease  401  Unauthorized',
  repositoryGone: "E: The repository 'http://example.com sid Release' no longer has a Release file",
  repositoryKey: "E: The repository 'http://example.com sid InRelease' is not signed",
  repositoryEntry: 'E: Malformed entry 2 in list file /etc/apt/sources.list (Component)',
  aptLocked: 'E: Could not get lock /var/lib/apt/lists/lock',
  clock: 'E: Release file for http://example.com is not valid yet (invalid for another 2h)',
  acmeChallenge: "validating challenge 'https://example.com/1' failed - status: invalid",
  dns: "E: Failed to fetch https://enterprise.proxmox.com/a Temporary failure resolving 'enterprise.proxmox.com'",
  backupLimit: 'There is a max backup limit of 1 enforced by the target storage',
  backupTempDir:
    'tar: /mnt/pve/nas/dump/vzdump-lxc-100-2026_01_01-02_00_00.tmp: Cannot open: Permission denied',
  backupQueue: "can't acquire lock '/var/run/vzdump.lock' - got timeout",
  fingerprint: "pbs: error fetching datastores - fingerprint 'AA:BB' not verified, abort!",
  backupInterrupted: 'upload error: pipelined request failed: connection reset',
  archiveName: "couldn't determine archive info from '/a.vma.zst'",
  restoreSize: 'unable to restore CT 100 - tar: ./a: Cannot write: Disk quota exceeded',
  staleMapping: 'device-mapper: create ioctl on a-b LVM-1 failed: Device or resource busy',
  snapshotGone: "Snapshot with id 'null' and name 'a' does not exist on device 'drive-scsi0'",
  hookFile: "The hook script '/root/copy.sh' is not executable.",
  hookScript: 'hook script failed in backup-end: exit code 1',
  backupOwner: 'backup owner check failed (a@pbs != b@pbs)',
  backupLogin: 'pbs: error fetching datastores - 401 Unauthorized',
  backupPermission: "pbs: Cannot find datastore 'main', check permissions and existence!",
  backupMaintenance: 'backup connect failed: read-only maintenance mode: new disk',
  backupConnection: "pbs: error fetching datastores - 500 Can't connect to 192.0.2.9:8007 (No route to host)",
  backupKey: 'missing key - manifest was created with key aa:bb',
  backupTimeout: "VM 100 qmp command 'backup' failed - got timeout",
  thinPoolBlocked:
    "activating LV 'pve/data' failed: Activation of logical volume pve/data is prohibited while logical volume pve/data_tmeta is active.",
  thinPoolDamaged: 'Check of pool pve/data failed (status:1). Manual repair required!',
  thinPoolFull: 'Cannot create new thin volume, free space in thin pool pve/data reached threshold.',
  noSpace: 'cannot receive new filesystem stream: out of space',
  zfsPool: "could not activate storage 'tank', zfs error: cannot import 'tank': no such pool available",
  zfsKey: "zfs error: cannot create 'tank/a': encryption root's key is not loaded or provided",
  zfsBusy: "zfs error: cannot destroy 'tank/a': dataset is busy",
  lvmMissing: 'no such logical volume pve/data',
  notMounted: "directory is expected to be a mount point but is not mounted: '/mnt/usb'",
  shareOffline: "storage 'nas' is not online",
  mountFailed: 'mount error: exit code 32',
  storageDisabled: "storage 'tank' is not available on node 'pve2'",
  contentType: "storage 'local' does not support content-type 'images'",
  isoMissing: "volume 'local:iso/a.iso' does not exist",
  volumeMissing: "volume 'nas:100/vm-100-disk-0.raw' does not exist",
  noSnapshots: 'snapshot feature is not available',
  newerSnapshots: "can't rollback, 'a' is not most recent snapshot on 'tank:vm-100-disk-0'",
  hostKey: 'migration aborted: Host key verification failed',
  sshLogin: 'root@192.0.2.3: Permission denied (publickey,password)',
  sshConnection: 'ssh: connect to host 192.0.2.3 port 22: No route to host',
  linkedClone: 'cannot receive: local origin for clone tank/vm-100-disk-0@a does not exist',
  volumeExists: "volume 'tank/vm-100-cloudinit' already exists",
  localCdrom: "can't migrate local disk 'local:iso/a.iso': local cdrom image",
  localDevice: "can't migrate VM which uses local devices: usb0",
  bindMount: "cannot migrate local bind mount point 'mp0'",
  storageTypes: "cannot migrate from storage type 'lvmthin' to 'zfspool'",
  noExport: "no export formats for 'san:vm-100-disk-0.qcow2' - check storage plugin support!",
  oldNode: "Installed QEMU version '8.1.5' is too old to run machine type 'pc-q35-9.0'",
  cpuFeatures: "kvm: Host doesn't support requested features",
  cpuCount: 'MAX 4 vcpus allowed per VM on this node',
  kvm: 'KVM virtualisation configured, but not available.',
  memory: "kvm: cannot set up guest memory 'pc.ram': Cannot allocate memory",
  iommu: 'cannot prepare PCI pass-through, IOMMU not present',
  deviceInUse: "PCI device '0000:01:00.0' already in use by VMID '101'",
  deviceMissing: "no PCI device found for '0000:01:00'",
  imageInUse: 'kvm: -drive file=/a.qcow2: Failed to get "write" lock',
  bridge: "bridge 'vmbr9' does not exist",
  bridgeVlan: "no physical interface on bridge 'vmbr1'",
  containerNetwork: 'lxc_create_network_priv: 1 Success - Failed to create network device',
  idMap: 'newgidmap: gid range [44-45) -> [44-45) not allowed',
  distribution: "unable to restore CT 100 - unsupported Ubuntu version '24.04'",
  shutdownTimeout: 'VM quit/powerdown failed - got timeout',
  startTimeout: "start failed: command '/usr/bin/kvm -id 100' failed: got timeout",
  configLocked: "can't lock file '/run/lock/lxc/pve-config-100.lock' - got timeout",
  guestLocked: 'CT is locked (snapshot-delete)',
  quorum: 'cluster not ready - no quorum?',
  commandMissing: 'bash: line 1: cstream: command not found',
  wideCharacter: 'Wide character in print',
  wakeOnLan: "No wake on LAN MAC address defined for 'pve2'!",
  containerStart: "startup for container '100' failed",
};

const otherWordings: readonly (readonly [Cause, string])[] = [
  ['volumeMissing', "timeout: no zvol device link for 'vm-101-disk-0' found after 300 sec."],
  ['volumeMissing', "zfs error: cannot open 'tank/subvol-200-disk-0': dataset does not exist"],
  [
    'snapshotGone',
    `lvremove snapshot 'pve/snap_vm-100-disk-0_a' error:   Failed to find logical volume "pve/snap_vm-100-disk-0_a"`,
  ],
  ['contentType', "storage 'local' does not support vm images"],
  ['contentType', "storage 'local' does not support container directories"],
  ['contentType', "storage 'local' is not configured for content-type 'import'"],
  [
    'startTimeout',
    `start failed: command '/usr/bin/kvm -id 100${" -device 'a,id=b'".repeat(400)}' failed: got timeout`,
  ],
];

const lookAlikes = [
  "cannot open 'tank/vm-100-disk-0@a': dataset does not exist",
  'OK',
  'WARNINGS: 1',
  'migration aborted',
  'E: Failed to fetch https://example.com/InRelease 401 Unauthorized',
  'WARNING: You have not turned on protection against thin pools running out of space.',
  "kvm: warning: host doesn't support requested feature: CPUID.01H:ECX.pcid [bit 17]",
  'tar: ./home/a.tmp: Cannot open: Permission denied',
  'umount error: target is busy',
  'hugepage mount error: exit code 32',
  'missing key in comma-separated list property',
  'migrating VM which uses local devices',
  "volume 'mp0' for container '100' does not exist",
  "job '100-0' is disabled",
  "unsupported ancient Ubuntu version '10.04'",
  "can't lock file '/var/lock/pve-manager/pve-storage-local' - got timeout",
  // Unlocking these guests can lose their saved state, or expose an incomplete disk.
  'VM is locked (suspended)',
  'VM is locked (migrate)',
  'VM is locked (rollback)',
  'CT is locked (create)',
];

describe('the advice for an error', () => {
  for (const cause of Object.keys(errors) as Cause[])
    it(`recognizes ${cause}, alone and after a summary`, () => {
      assert.equal(adviceForError(errors[cause]), messages[cause]());
      assert.equal(adviceForError(`${errors.containerStart}: ${errors[cause]}`), messages[cause]());
    });

  for (const [cause, text] of otherWordings)
    it(`recognizes "${text.slice(0, 60)}" as ${cause}`, () =>
      assert.equal(adviceForError(text), messages[cause]()));

  for (const text of lookAlikes)
    it(`is absent for "${text}"`, () => assert.equal(adviceForError(text), null));

  it('is searched in linear time', () => {
    for (const start of ['enterprise.proxmox.com', "start failed: command '", "volume 'vm-1-"])
      assert.equal(adviceForError(start.repeat(40_000)), null);
  });
});
