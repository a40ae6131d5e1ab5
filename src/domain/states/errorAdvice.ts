import { errorAdviceMessages as messages } from './errorAdviceMessages.ts';

/** Matches the error of a backup that would exceed the storage's limit. */
export const backupLimitPattern = /There is a max backup limit/;

const diskLockPattern = /Failed to get (?:shared )?"(?:write|resize)" lock/;

/** The first match applies. Every repetition has a limit or an anchor, which keeps the search linear. */
const knownErrors: readonly (readonly [RegExp, keyof typeof messages])[] = [
  // Packages and certificates
  [/enterprise\.proxmox\.com\S{0,200} {1,9}401\b/, 'subscription'],
  [/(?:does not have|no longer has) a Release file/, 'repositoryGone'],
  [/NO_PUBKEY|Release' is not signed/, 'repositoryKey'],
  [/E: Malformed (?:entry|line|stanza)/, 'repositoryEntry'],
  [/Could not get lock \/var\/(?:lib|cache)\/(?:apt|dpkg)/, 'aptLocked'],
  [/is not valid yet \(invalid for/, 'clock'],
  [/validating challenge '[^']{1,300}' failed/, 'acmeChallenge'],
  [
    /Temporary failure (?:resolving|in name resolution)|Could not resolve (?:'|host)|Name or service not known/,
    'dns',
  ],
  // Backups and restores
  [backupLimitPattern, 'backupLimit'],
  [/vzdump-lxc-[\d_-]{1,40}\.tmp: Cannot open: Permission denied/, 'backupTempDir'],
  [/can't acquire lock '(?:\/var)?\/run\/vzdump\.lock'/, 'backupQueue'],
  [/fingerprint '[^']{1,100}' not verified|Certificate fingerprint was not confirmed/, 'fingerprint'],
  [/backup owner check failed/, 'backupOwner'],
  [/error fetching datastores - 401/, 'backupLogin'],
  [/Cannot find datastore '|missing permissions 'Datastore\./, 'backupPermission'],
  [/(?:offline|read-only) maintenance mode/, 'backupMaintenance'],
  [/error fetching datastores - 500 (?:Can't connect|read timeout)/, 'backupConnection'],
  [/(?:missing|wrong) key - (?:manifest|unable to verify)/, 'backupKey'],
  [/qmp command 'backup' failed - got timeout/, 'backupTimeout'],
  [
    /pipelined request failed: (?:connection (?:reset|closed)|broken pipe|stream closed|timed out)|HTTP\/2\.0 connection failed/i,
    'backupInterrupted',
  ],
  [/couldn't determine archive info/, 'archiveName'],
  [/unable to restore CT \d{1,9} - .{0,300}(?:Disk quota exceeded|No space left)/, 'restoreSize'],
  // Storage
  [/create ioctl on .{1,300} failed: Device or resource busy/, 'staleMapping'],
  [
    /Snapshot with id '[^']{1,40}' and name '[^']{1,40}' does not exist|could not find any snapshots to destroy|lvremove snapshot '[^']{1,300}' error: {1,9}Failed to find logical volume/,
    'snapshotGone',
  ],
  [/is prohibited while logical volume \S{1,200}_t(?:meta|data) is active/, 'thinPoolBlocked'],
  [/Check of pool \S{1,200} failed/, 'thinPoolDamaged'],
  [/free space in thin pool \S{1,200} reached threshold/, 'thinPoolFull'],
  [/[Nn]o space left on device|Disk quota exceeded|: out of space/, 'noSpace'],
  [/cannot (?:import|open) '[^']{1,200}': no such pool/, 'zfsPool'],
  [/key (?:is )?not loaded/, 'zfsKey'],
  [/dataset is busy/, 'zfsBusy'],
  [/no such (?:logical volume|volume group)/, 'lvmMissing'],
  [/is expected to be a mount point but/, 'notMounted'],
  [/storage '[^']{1,100}' is not online|does not exist or is unreachable|Stale file handle/, 'shareOffline'],
  [/(?<!hugepage )\bmount error[:(]/, 'mountFailed'],
  [/storage '[^']{1,100}' is (?:disabled|not available on node)/, 'storageDisabled'],
  [
    /(?:does not (?:support|allow)|is not configured for) content[- ]type '|content type '\w{1,20}' is not available|does not support (?:vm images|container directories)/,
    'contentType',
  ],
  [/volume '[^':]{1,100}:iso\/[^']{1,255}' does not exist/, 'isoMissing'],
  [
    /volume '[^':]{1,100}:[^']{1,255}' does not exist|no zvol device link for '|cannot open '[^'@]{1,200}\/(?:vm|subvol|base|basevol)-\d[^'@]{1,60}': dataset does not exist/,
    'volumeMissing',
  ],
  [/snapshot feature is not available/, 'noSnapshots'],
  [/is not most recent snapshot/, 'newerSnapshots'],
  // Migration and replication
  [/Host key verification failed/, 'hostKey'],
  [/Permission denied \(publickey/, 'sshLogin'],
  [/ssh: connect to host /, 'sshConnection'],
  [/local origin for clone \S{1,300} does not exist/, 'linkedClone'],
  [/\bvolume \S{0,200}(?:vm|subvol)-\d{1,9}-[\w.'-]{1,60} already exists/, 'volumeExists'],
  [/local cdrom/, 'localCdrom'],
  [/can't migrate VM which uses local devices/, 'localDevice'],
  [/cannot migrate local (?:bind|device) mount point/, 'bindMount'],
  [/cannot migrate from storage type|no matching import\/export format/, 'storageTypes'],
  [/no export formats for/, 'noExport'],
  [/is too old (?:to run machine type|for preserving)|target node too old/, 'oldNode'],
  // Guests
  [/Host doesn't support requested features/, 'cpuFeatures'],
  [/vcpus allowed per VM on this node/, 'cpuCount'],
  [/KVM virtualisation configured, but not available/, 'kvm'],
  [/cannot set up guest memory|hugepage allocation failed/, 'memory'],
  [/IOMMU not present/, 'iommu'],
  [/PCI device '[^']{1,40}' already in use/, 'deviceInUse'],
  [
    /no PCI device found|hardware probably changed|device mapping not found|Device \/dev\/\S{1,200} does not exist|No such file or directory - Failed to mount "\/dev\//,
    'deviceMissing',
  ],
  [diskLockPattern, 'imageInUse'],
  [/bridge '[^']{1,40}' does not exist/, 'bridge'],
  [/no physical interface on bridge/, 'bridgeVlan'],
  [/Failed to create (?:the network|network device)/, 'containerNetwork'],
  [/new[ug]idmap: [ug]id range/, 'idMap'],
  [/[Uu]nsupported (?:and unexpected )?(?:[Dd]ebian|Ubuntu|Devuan|centos) version/, 'distribution'],
  [/VM quit\/powerdown failed|container did not stop/, 'shutdownTimeout'],
  // QEMU's command line has thousands of characters. The lookahead is atomic, so only the first start is tried.
  [/^(?=([\s\S]*?start failed: command '))\1.*' failed: got timeout/, 'startTimeout'],
  [/can't lock file '[^']{0,100}(?:lock-\d{1,9}\.conf|pve-config-\d{1,9}\.lock)'/, 'configLocked'],
  [/(?:VM|CT) is locked \((?:backup|snapshot|snapshot-delete)\)/, 'guestLocked'],
  // Any task
  [/no quorum(?:[?!]| on target)/, 'quorum'],
  [/: command not found/, 'commandMissing'],
  [/hook script failed in|hookscript error for| job-(?:init|start|end|abort)' failed/, 'hookScript'],
  [/The hook script '[^']{1,255}' (?:does not exist|is not executable)/, 'hookFile'],
  [/Wide character/, 'wideCharacter'],
  [/No wake on LAN MAC address defined/, 'wakeOnLan'],
  // This summary accompanies every cause of a container's failed start, so it comes last.
  [/startup for container '\d{1,9}' failed/, 'containerStart'],
];

/** The errors that recur until a setting or a file is changed, unlike a timeout or a lost connection. */
const lastingErrors: ReadonlySet<keyof typeof messages> = new Set([
  'backupLimit',
  'backupTempDir',
  'fingerprint',
  'backupOwner',
  'backupLogin',
  'backupPermission',
  'backupKey',
  'contentType',
  'volumeMissing',
  'noSnapshots',
  'commandMissing',
  'hookFile',
]);

function classify(error: string | null | undefined): keyof typeof messages | undefined {
  return error ? knownErrors.find(([pattern]) => pattern.test(error))?.[1] : undefined;
}

/** Returns advice for a common error of Proxmox whose text does not say what to do, or else `null`. */
export function adviceForError(error: string | null | undefined): string | null {
  const known = classify(error);
  return known === undefined ? null : messages[known]();
}

/** Returns whether an error quotes QEMU's refusal to open a disk that another process has open. */
export function isDiskLockError(error: string | null | undefined): boolean {
  return diskLockPattern.test(error ?? '');
}

/** Returns whether repeating a task is known to cause this error again. */
export function isLastingError(error: string | null | undefined): boolean {
  const known = classify(error);
  return known !== undefined && lastingErrors.has(known);
}
