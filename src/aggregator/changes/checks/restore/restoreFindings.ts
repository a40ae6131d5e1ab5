import { isNicKey } from '../../../../base/deviceKeys.ts';
import { formatBytes } from '../../../../base/format.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { isThinType } from '../../../../base/storageCapabilities.ts';
import type { SavedDisk } from '../../../../pve/savedConfig.ts';
import { allocatedDisks, isUnmappedDevice } from '../../../../pve/savedConfig.ts';
import {
  type RestoreCall,
  type RestoreTarget,
  targetStorageOf,
} from '../../execution/guestCalls/restoreCall.ts';
import { acceptsNewVolumes, type ClusterFacts, type StorageFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import { machineFindings } from '../feasibility/machineFindings.ts';
import { preflightMessages } from '../feasibility/preflightMessages.ts';
import {
  bridgeRequirements,
  mappingFindings,
  missingPrivilegeFindings,
  type PrivilegeRequirement,
} from '../feasibility/privilegeFindings.ts';
import { tagFindings } from '../feasibility/tagFindings.ts';
import { asWarning, blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { checkMessages } from '../findings/findingMessages.ts';
import { missingFileFindings } from './missingFiles.ts';
import { restoreMessages } from './restoreMessages.ts';

/** The checks that apply to every restore, whether it creates a guest or overwrites one. */

/** A restore to check. */
export interface RestoreCheck {
  readonly backup: InspectedBackup;
  readonly target: RestoreTarget;
  readonly probe: ClusterProbe;
  /** The Proxmox users and tokens that may send the call. */
  readonly users: readonly string[];
}

/** A thin storage with less free space than this counts as full, unless the backup is smaller. */
const minFreeBytes = 1024 ** 3;

/** Reads the cluster state, with the usable space of a node's storages for guest disks. Rejects with `HttpFailure`. */
export function readRestoreFacts(probe: ClusterProbe, node: string): Promise<ClusterFacts> {
  return probe.factsWithFreeSpace(
    node,
    ({ content }) => content.includes('images') || content.includes('rootdir'),
  );
}

/** Returns the available storages of a node that can hold a guest's disks, those with the most free space first. */
export function diskStorages({ storages }: ClusterFacts, node: string, kind: 'qemu' | 'lxc'): StorageFacts[] {
  const content = kind === 'qemu' ? 'images' : 'rootdir';
  return storages
    .filter((row) => row.node === node && acceptsNewVolumes(row, content))
    .sort((a, b) => (b.freeBytes ?? -1) - (a.freeBytes ?? -1));
}

/** Groups the disks that a restore allocates by their target storage. */
export function disksByStorage(backup: InspectedBackup, storage: string | null): Map<string, SavedDisk[]> {
  const chosenStorage = targetStorageOf(backup, storage);
  // Proxmox restores a VM disk that was a passed-through host device to the `local` storage.
  return groupBy(
    allocatedDisks(backup.listEntry.kind, backup.config),
    (disk) => chosenStorage ?? disk.storage ?? 'local',
  );
}

/**
 * Checks that the disks fit on their storages.
 *
 * @param freedBytes the space that Proxmox frees before it allocates, by storage
 */
export function spaceFindings(
  backup: InspectedBackup,
  { node, storage: chosenStorage }: RestoreTarget,
  facts: ClusterFacts,
  freedBytes: ReadonlyMap<string, number> = new Map(),
): CheckResult[] {
  const { kind, volume, size_bytes: backupBytes } = backup.listEntry;
  const groups = disksByStorage(backup, chosenStorage);
  return [...groups].flatMap(([storage, disks]): CheckResult[] => {
    const found = diskStorages(facts, node, kind).find((row) => row.storage === storage);
    if (found === undefined)
      return [blocked('storage_unavailable', restoreMessages.storageUnusable({ storage, node }), 'storage')];
    if (found.freeBytes === null)
      return [warning('storage_space_unknown', restoreMessages.spaceUnknown.finding({ storage }), 'storage')];
    const freeBytes = found.freeBytes + (freedBytes.get(storage) ?? 0);
    const diskBytes = disks.reduce((sum, { sizeBytes }) => sum + (sizeBytes ?? 0), 0);
    // The data is at least as large as its archive. A backup server reports the size of a VM's disks instead.
    const isArchiveSizeUsable = groups.size === 1 && !volume.includes(':backup/vm/');
    const dataBytes = isArchiveSizeUsable && backupBytes !== null ? backupBytes : minFreeBytes;
    const isThin = isThinType({ type: found.type, isSparse: found.sparse }, kind);
    const neededBytes = isThin && diskBytes > 0 ? Math.min(diskBytes, dataBytes) : diskBytes;
    const space = (bytes: number) => ({ storage, free: formatBytes(freeBytes), needed: formatBytes(bytes) });
    if (freeBytes < Math.max(1, neededBytes))
      return [blocked('storage_full', restoreMessages.storageFull(space(neededBytes)), 'storage')];
    return freeBytes < diskBytes
      ? [warning('storage_may_fill', restoreMessages.storageMayFill.finding(space(diskBytes)), 'storage')]
      : [];
  });
}

/** Checks the saved settings that Proxmox restores only for `root@pam`, or that keep the guest from starting. */
export async function settingFindings(
  { backup, target, probe, users }: RestoreCheck,
  skippedKeys: readonly string[] = [],
): Promise<CheckResult[]> {
  const { listEntry, config } = backup;
  const isRoot = users.length > 0 && users.every((user) => user === 'root@pam');
  const rootOnlyKeys =
    listEntry.kind === 'lxc'
      ? config.disks.flatMap(({ key, storage }) =>
          storage === null && !skippedKeys.includes(key) ? [key] : [],
        )
      : Object.entries(config.values).flatMap(([key, value]) => (isUnmappedDevice(key, value) ? [key] : []));
  const explainRootOnly =
    listEntry.kind === 'lxc' && !rootOnlyKeys.includes('rootfs')
      ? restoreMessages.bindMountsRootOnly
      : restoreMessages.rootOnly;
  const nodeBridges = await probe.bridges(target.node);
  const missingBridges = new Set(
    Object.entries(config.values)
      .flatMap(([key, nic]) => (isNicKey(key) ? (parsePropertyString(nic).pairs.get('bridge') ?? []) : []))
      .filter((bridge) => nodeBridges !== null && !nodeBridges.bridges.includes(bridge)),
  );
  return [
    ...(isRoot || rootOnlyKeys.length === 0
      ? []
      : [blocked('root_only', explainRootOnly({ keys: rootOnlyKeys.join(', ') }))]),
    ...(config.hasRawOptions && !isRoot
      ? [
          config.hasIdMap
            ? blocked('root_only', restoreMessages.idMapRootOnly())
            : warning('raw_options_skipped', restoreMessages.rawOptionsSkipped.finding()),
        ]
      : []),
    ...config.disks
      .filter(({ storage, sizeBytes }) => listEntry.kind === 'lxc' && storage !== null && sizeBytes === null)
      .map(({ key }) => blocked('disk_size_unknown', restoreMessages.sizeNotSaved({ key }))),
    // The data can be restored regardless, and the VM migrated afterward.
    ...(await machineFindings(probe, target.node, config.values.machine)).map((result) =>
      asWarning(result, checkMessages.mayNotStart.finding()),
    ),
    ...(await missingFileFindings(probe, target.node, config.values)),
    ...[...missingBridges].map((bridge) =>
      warning('bridge_missing', restoreMessages.bridgeMissing.finding({ bridge, node: target.node }), 'node'),
    ),
  ];
}

/** Returns whether a backup is of a privileged container. */
export function isPrivileged({ listEntry, config }: InspectedBackup): boolean {
  return listEntry.kind === 'lxc' && config.values.unprivileged !== '1';
}

/**
 * Checks the token's privileges for a restore. The caller checks the privilege to create or overwrite the guest.
 *
 * @param isNewlyPrivileged whether the restore creates a privileged container or replaces an unprivileged one with it
 */
export async function restorePrivilegeFindings(
  { backup, target, probe }: RestoreCheck,
  { params }: RestoreCall,
  isNewlyPrivileged: boolean,
): Promise<CheckResult[]> {
  const requirement = (privilege: string, path: string, purpose: string): PrivilegeRequirement => ({
    privileges: [privilege],
    paths: [path],
    purpose,
  });
  const guest = `/vms/${target.vmid}`;
  const requirements = [
    ...[...disksByStorage(backup, target.storage)].flatMap(([storage, disks]) =>
      disks.map(({ key }) => requirement('Datastore.AllocateSpace', `/storage/${storage}`, key)),
    ),
    ...Object.entries(backup.config.values).flatMap(([key, value]) =>
      isNicKey(key) ? bridgeRequirements(key, value) : [],
    ),
    ...Object.keys(params).flatMap((key) => {
      if (isNicKey(key) || key === 'hostname') return [requirement('VM.Config.Network', guest, key)];
      if (key === 'rootfs') return [requirement('VM.Config.Disk', guest, key)];
      return key === 'onboot' || key === 'tags' ? [requirement('VM.Config.Options', guest, key)] : [];
    }),
  ];
  if (isNewlyPrivileged && ((await probe.majorVersion()) ?? 0) >= 9)
    requirements.push(requirement('Sys.Modify', '/', preflightMessages.forPrivilegedContainer()));
  // Only the restore of a container enforces the datacenter's restrictions on tags.
  const tagProblems = backup.listEntry.kind === 'lxc' ? await tagFindings('', params.tags, probe) : [];
  return [
    ...(await missingPrivilegeFindings(requirements, probe)),
    ...(await mappingFindings([{ params: backup.config.values }], probe)),
    ...tagProblems,
  ];
}
