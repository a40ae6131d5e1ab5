import { canTransferVolume, storageCapabilities } from '../../base/storageCapabilities.ts';
import { parseVolumeId } from '../../base/volumeId.ts';
import type { GuestStorage } from '../../contract/model/guests/guestLocalResources.ts';
import { isLocalDisk, isReplicatedTo, replicaOnTarget } from './checkReplicas.ts';
import { storageOf } from './checkStorages.ts';
import { localResourceMessages as messages } from './localResourceMessages.ts';
import { finding, type PlacementFinding, type PlacementQuery } from './placementQuery.ts';

/** Checks whether a migration can copy a guest's local disks. */

/**
 * Checks whether a migration can copy the guest's local disks. Not every storage type supports it. A linked clone
 * needs its base image, and a template is needed by its clones.
 */
export function checkDiskCopy(query: PlacementQuery): PlacementFinding[] {
  const { mode, guest, target } = query;
  if (mode === 'create' || mode === 'recover') return [];
  const local = (query.storageChange?.sources ?? guest.requirements?.storages ?? []).filter(isLocalDisk);
  const blockers = [
    ...local.flatMap((storage) => checkSourcePool(storage, query)),
    ...checkCloudInit(query),
    ...checkTransfers(query),
  ];
  if (local.length === 0 || blockers.length > 0) return blockers;
  const params = { storages: local.map(({ name }) => name).join(', '), node: target.name };
  const findings = local.flatMap((storage) => checkStorageType(storage, query) ?? []);
  if (local.some(({ isLinkedClone }) => isLinkedClone ?? guest.requirements?.isLinkedClone === true))
    findings.push(finding('blocker', 'diskCopy', messages.linkedClone(params)));
  if (guest.isTemplate === true)
    findings.push(finding('unknown', 'diskCopy', messages.templateMayHaveClones(params)));
  const note = local.every((storage) => isReplicatedTo(storage, query))
    ? finding('note', 'replica', messages.copiesChanges(params))
    : finding(
        'note',
        'diskCopy',
        (guest.kind === 'lxc' ? messages.copiesWhileStopped : messages.copiesDisks)(params),
      );
  return [...findings, note];
}

function checkSourcePool({ name }: GuestStorage, { source }: PlacementQuery): PlacementFinding[] {
  if (source === null || storageOf(source, name)?.hasPoolFailed !== true) return [];
  return [finding('blocker', 'diskCopy', messages.sourcePoolFailed({ storage: name, node: source.name }))];
}

/** Unlike a disk, a cloud-init volume is not renamed if the target has one of its name. */
function checkCloudInit({
  target: { name: node, leftoverCloudInit: volume },
}: PlacementQuery): PlacementFinding[] {
  return volume == null ? [] : [finding('blocker', 'diskCopy', messages.cloudInitExists({ volume, node }))];
}

/** A running VM mirrors its attached disks to any storage. Its other volumes are copied as those of a stopped guest are. */
function checkTransfers({ mode, guest, source, target, storageChange }: PlacementQuery): PlacementFinding[] {
  if (storageChange === undefined || source === null) return [];
  const to = storageOf(target, storageChange.target)?.type ?? null;
  const isLive = mode === 'migrate' && guest.kind === 'qemu';
  return storageChange.volumes.flatMap((disk) => {
    if (isLive && (disk.role === 'data' || disk.role === 'efi')) return [];
    const from = storageOf(source, disk.storage)?.type ?? null;
    const format = disk.format ?? (disk.volume.includes('subvol-') ? 'subvol' : 'raw');
    if (canTransferVolume(from, to, format, guest.requirements?.hasSnapshot === true)) return [];
    const names = {
      key: disk.key,
      format,
      source: `${disk.storage} (${from})`,
      target: `${storageChange.target} (${to})`,
    };
    return finding('blocker', 'diskCopy', messages.cannotTransfer(names));
  });
}

function checkStorageType(storage: GuestStorage, query: PlacementQuery): PlacementFinding | null {
  const { mode, guest, target } = query;
  const { name } = storage;
  const type = storageOf((query.storageChange && query.source) ?? target, name)?.type;
  // If the target lacks the storage, `checkStorages` reports that.
  if (type === undefined) return null;
  if (type === null) return finding('unknown', 'diskCopy', messages.storageTypeMissing({ storage: name }));
  const { migration } = storageCapabilities({ type });
  if (migration === 'none')
    return finding('blocker', 'diskCopy', messages.storageCannotMigrate({ storage: name, type }));
  if (guest.requirements?.hasSnapshot !== true) return null;
  const isVm = guest.kind !== 'lxc';
  // If the guest also has shared disks, the snapshot may be older than its local ones.
  const level = guest.requirements.storages?.some(({ shared, use }) => shared !== false && use === 'disk')
    ? 'unknown'
    : 'blocker';
  // A running VM with snapshots can be migrated only if its disks are replicated to the target.
  if (isVm && mode === 'migrate') {
    const params = { storages: name, node: target.name };
    const isReplicable = migration === 'withSnapshots' && storage.skipsReplication !== true;
    if (isReplicable && guest.requirements.replicas == null)
      return finding(
        'unknown',
        'diskCopy',
        messages.replicationUnknown({ storage: name, node: target.name }),
      );
    return isReplicable && replicaOnTarget(query) !== undefined
      ? null
      : finding(level, 'diskCopy', messages.snapshotNotReplicated(params));
  }
  // A VM's snapshots in a directory are inside its qcow2 files.
  return migration === 'withSnapshots' || (isVm && type === 'dir')
    ? null
    : finding(level, 'diskCopy', messages.snapshotCannotMigrate({ storage: name, type }));
}

/** Proxmox refuses to migrate a local volume of another owner, although its own check does not report that. */
export function checkVolumeOwners({ mode, guest, target }: PlacementQuery): PlacementFinding[] {
  if (mode === 'create' || mode === 'recover') return [];
  return (guest.requirements?.foreignVolumes ?? []).flatMap((volume) => {
    const id = parseVolumeId(volume);
    return id?.owner != null && storageOf(target, id.storage)?.shared === false
      ? finding('blocker', 'diskCopy', messages.foreignVolume({ volume, owner: id.owner }))
      : [];
  });
}
