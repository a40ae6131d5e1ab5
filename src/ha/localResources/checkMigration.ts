import type {
  GuestLocalResources,
  GuestStorage,
  HostDevice,
} from '../../contract/model/guestLocalResources.ts';
import { checkStorageAvailable } from './checkStart.ts';
import { localResourceMessages } from './localResourceMessages.ts';
import type { PlacementQuery, Reasons } from './placementVerdict.ts';

/**
 * Checks whether a running guest can be migrated between two online nodes. Online migration copies local disks and
 * rejects passed-through devices. A container is stopped, moved and started (Proxmox VE administration guide).
 */
export function checkMigration(query: PlacementQuery): Reasons {
  const { localResources, to, kind } = query;
  const isContainer = kind === 'lxc';
  const blockers: string[] = [];
  const unknown: string[] = [];
  for (const storage of localResources.storages) {
    checkStorageAvailable(storage, query, { blockers, unknown });
    if (storage.shared === null)
      unknown.push(localResourceMessages.sharedFlagMissing({ storage: storage.name }));
    else if (!storage.shared && storage.use === 'file')
      unknown.push(localResourceMessages.localFileMayBlock({ storage: storage.name, node: to }));
  }
  for (const device of localResources.hostDevices) {
    if (!isContainer) checkVmDevice(device, { blockers, unknown });
    else unknown.push(localResourceMessages.deviceMayBeAbsent({ device: device.key, node: to }));
  }
  for (const path of localResources.hostPaths)
    blockers.push(
      isContainer ? localResourceMessages.bindMount({ path }) : localResourceMessages.hostDisk({ path }),
    );
  checkDiskCopy(query, { blockers, unknown });
  return { blockers, unknown, notes: blockers.length > 0 ? [] : diskCopyNotes(localResources, query) };
}

/** Storage types whose disks Proxmox can migrate, and the subset that can also migrate a container's snapshots. */
const migratableTypes: ReadonlySet<string> = new Set(['dir', 'btrfs', 'zfspool', 'lvm', 'lvmthin']);
const snapshotMigratableTypes: ReadonlySet<string> = new Set(['btrfs', 'zfspool']);

/**
 * Checks whether local disks can be copied. Not every storage type supports it. A linked clone needs its base image,
 * a template is needed by its clones, and a running VM cannot take its snapshots along unless they are replicated.
 */
function checkDiskCopy(
  { localResources, to, kind, isTemplate, storages }: PlacementQuery,
  { blockers, unknown }: { readonly blockers: string[]; readonly unknown: string[] },
): void {
  const local = localResources.storages.filter(isLocalDisk).map(({ name }) => name);
  if (local.length === 0) return;
  const names = local.join(', ');
  // A storage that the target lacks has already been reported.
  const targetStorages = local.flatMap((name) => {
    const onTarget = storages?.get(name);
    return onTarget === undefined ? [] : [{ name, type: onTarget.type }];
  });
  for (const { name, type } of targetStorages)
    if (type === null) unknown.push(localResourceMessages.storageTypeMissing({ storage: name }));
    else if (!migratableTypes.has(type))
      blockers.push(localResourceMessages.storageCannotMigrate({ storage: name, type }));
  if (localResources.isLinkedClone === true)
    blockers.push(localResourceMessages.linkedClone({ storages: names }));
  if (isTemplate) unknown.push(localResourceMessages.templateMayHaveClones({ storages: names }));
  if (localResources.hasSnapshot !== true || localResources.replicatedTo?.includes(to) === true) return;
  if (kind !== 'lxc') {
    blockers.push(localResourceMessages.snapshotNotReplicated({ storages: names, node: to }));
    return;
  }
  for (const { name, type } of targetStorages)
    if (type !== null && !snapshotMigratableTypes.has(type))
      blockers.push(localResourceMessages.snapshotCannotMigrate({ storage: name, type }));
}

function checkVmDevice(
  { key, mapping }: HostDevice,
  { blockers, unknown }: { readonly blockers: string[]; readonly unknown: string[] },
): void {
  if (mapping === null || key.startsWith('virtiofs'))
    blockers.push(localResourceMessages.passthroughBlocksLive({ device: key }));
  else unknown.push(localResourceMessages.mappingMustSupportLive({ device: key, mapping }));
}

function diskCopyNotes(
  { storages, replicatedTo }: GuestLocalResources,
  { to, kind }: PlacementQuery,
): string[] {
  const local = storages.filter(isLocalDisk).map(({ name }) => name);
  if (local.length === 0) return [];
  const params = { storages: local.join(', '), node: to };
  if (replicatedTo?.includes(to) === true) return [localResourceMessages.copiesChanges(params)];
  return [
    kind === 'lxc'
      ? localResourceMessages.copiesWhileStopped(params)
      : localResourceMessages.copiesDisks(params),
  ];
}

/** Returns whether a guest has data on a storage that is not shared. */
export function isLocalDisk({ shared, use }: GuestStorage): boolean {
  return shared === false && (use === 'disk' || use === 'unknown');
}
