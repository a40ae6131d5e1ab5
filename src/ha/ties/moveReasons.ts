import type { GuestLocalResources, HostDevice, TiedStorage } from '../../contract/model/guestTies.ts';
import { localResourceMessages } from './localResourceMessages.ts';
import { presence } from './startReasons.ts';
import type { Reasons, TieQuestion } from './tieJudgement.ts';

/**
 * Checks whether a running guest can be migrated between two online nodes. Online migration copies local disks and
 * rejects passed-through devices. A container is stopped, moved and started (Proxmox VE administration guide).
 */
export function moveReasons(question: TieQuestion): Reasons {
  const { localResources, to, kind } = question;
  const isContainer = kind === 'lxc';
  const against: string[] = [];
  const unknown: string[] = [];
  for (const storage of localResources.storages) {
    presence(storage, question, { against, unknown });
    if (storage.shared === null)
      unknown.push(localResourceMessages.sharedFlagMissing({ storage: storage.name }));
    else if (!storage.shared && storage.use === 'file')
      unknown.push(localResourceMessages.localFileMayBlock({ storage: storage.name, node: to }));
  }
  for (const device of localResources.hostDevices) {
    if (!isContainer) machineDevice(device, { against, unknown });
    else unknown.push(localResourceMessages.deviceMayBeAbsent({ device: device.key, node: to }));
  }
  for (const path of localResources.hostPaths)
    against.push(
      isContainer ? localResourceMessages.bindMount({ path }) : localResourceMessages.hostDisk({ path }),
    );
  copying(question, { against, unknown });
  return { against, unknown, notes: against.length > 0 ? [] : copied(localResources, question) };
}

/** Storage types whose disks Proxmox can migrate, and the subset that can also migrate a container's snapshots. */
const sendable: ReadonlySet<string> = new Set(['dir', 'btrfs', 'zfspool', 'lvm', 'lvmthin']);
const sendsSnapshots: ReadonlySet<string> = new Set(['btrfs', 'zfspool']);

/**
 * Checks whether local disks can be copied. Not every storage type supports it. A linked clone needs its base image,
 * a template is needed by its clones, and a running VM cannot take its snapshots along unless they are replicated.
 */
function copying(
  { localResources, to, kind, isTemplate, storages }: TieQuestion,
  { against, unknown }: { readonly against: string[]; readonly unknown: string[] },
): void {
  const local = localResources.storages.filter(isLocalDisk).map(({ name }) => name);
  if (local.length === 0) return;
  const names = local.join(', ');
  // A storage that the target lacks has already been reported.
  const kinds = local.flatMap((name) => {
    const there = storages?.get(name);
    return there === undefined ? [] : [{ name, type: there.type }];
  });
  for (const { name, type } of kinds)
    if (type === null) unknown.push(localResourceMessages.storageTypeMissing({ storage: name }));
    else if (!sendable.has(type))
      against.push(localResourceMessages.storageCannotMigrate({ storage: name, type }));
  if (localResources.isLinkedClone === true) against.push(localResourceMessages.linkedClone({ storages: names }));
  if (isTemplate) unknown.push(localResourceMessages.templateMayHaveClones({ storages: names }));
  if (localResources.hasSnapshot !== true || localResources.replicatedTo?.includes(to) === true) return;
  if (kind !== 'lxc') {
    against.push(localResourceMessages.snapshotNotReplicated({ storages: names, node: to }));
    return;
  }
  for (const { name, type } of kinds)
    if (type !== null && !sendsSnapshots.has(type))
      against.push(localResourceMessages.snapshotCannotMigrate({ storage: name, type }));
}

function machineDevice(
  { key, mapping }: HostDevice,
  { against, unknown }: { readonly against: string[]; readonly unknown: string[] },
): void {
  if (mapping === null || key.startsWith('virtiofs'))
    against.push(localResourceMessages.passthroughBlocksLive({ device: key }));
  else unknown.push(localResourceMessages.mappingMustSupportLive({ device: key, mapping }));
}

function copied({ storages, replicatedTo }: GuestLocalResources, { to, kind }: TieQuestion): string[] {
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
export function isLocalDisk({ shared, use }: TiedStorage): boolean {
  return shared === false && (use === 'disk' || use === 'unknown');
}
