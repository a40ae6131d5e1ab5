import type { GuestStorage, HostDevice } from '../../contract/model/guestLocalResources.ts';
import { localResourceMessages } from './localResourceMessages.ts';
import type { PlacementQuery, Reasons } from './placementVerdict.ts';

/**
 * Checks whether a guest can start on another node after its own has failed. Storage content exists on one node only
 * unless it is shared or replicated, and a passed-through device belongs to its node (Proxmox VE administration
 * guide).
 */
export function checkStart(query: PlacementQuery): Reasons {
  const { localResources, to } = query;
  const blockers: string[] = [];
  const unknown: string[] = [];
  const notes: string[] = [];
  for (const storage of localResources.storages) {
    if (storage.shared !== false) checkSharedStorage(storage, query, { blockers, unknown });
    else if (storage.use === 'file') {
      checkStorageAvailable(storage, query, { blockers, unknown });
      unknown.push(localResourceMessages.fileMayBeAbsent({ storage: storage.name, node: to }));
    }
    // A cloud-init drive is regenerated at every start.
    else if (storage.use === 'cloudInit') checkStorageAvailable(storage, query, { blockers, unknown });
    else checkLocalDisk(storage, query, { blockers, unknown, notes });
  }
  for (const device of localResources.hostDevices) checkHostDevice(device, query, { blockers, unknown });
  for (const path of localResources.hostPaths)
    unknown.push(localResourceMessages.pathMayBeAbsent({ path, node: to }));
  return { blockers, unknown, notes };
}

interface ReasonLists {
  readonly blockers: string[];
  readonly unknown: string[];
}

function checkSharedStorage(storage: GuestStorage, query: PlacementQuery, lists: ReasonLists): void {
  if (storage.shared === null)
    lists.unknown.push(localResourceMessages.sharedFlagMissing({ storage: storage.name }));
  checkStorageAvailable(storage, query, lists);
}

/** Checks that the target node has a storage and that it is available. */
export function checkStorageAvailable(
  { name, use }: Pick<GuestStorage, 'name' | 'use'>,
  { to, storages }: PlacementQuery,
  { blockers, unknown }: ReasonLists,
): void {
  if (storages === null) {
    unknown.push(localResourceMessages.storagesMissing({ node: to }));
    return;
  }
  const onTarget = storages.get(name);
  if (onTarget === undefined) blockers.push(storageAbsent[use]({ storage: name, node: to }));
  else if (onTarget.available === false)
    blockers.push(localResourceMessages.storageUnavailable({ storage: name, node: to }));
  else if (onTarget.available === null)
    unknown.push(localResourceMessages.storageStateMissing({ storage: name, node: to }));
}

const storageAbsent: Readonly<Record<GuestStorage['use'], typeof localResourceMessages.diskStorageAbsent>> = {
  disk: localResourceMessages.diskStorageAbsent,
  cloudInit: localResourceMessages.cloudInitStorageAbsent,
  file: localResourceMessages.fileStorageAbsent,
  unknown: localResourceMessages.volumeStorageAbsent,
};

function checkLocalDisk(
  storage: GuestStorage,
  query: PlacementQuery,
  lists: ReasonLists & { readonly notes: string[] },
): void {
  const { name } = storage;
  const { from, to, localResources } = query;
  if (localResources.replicatedTo === null)
    lists.unknown.push(localResourceMessages.replicationUnknown({ storage: name, node: to }));
  else if (localResources.replicatedTo.includes(to)) {
    lists.notes.push(localResourceMessages.startsFromReplica({ storage: name }));
    checkStorageAvailable(storage, query, lists);
  } else
    lists.blockers.push(
      localResourceMessages.diskOnlyOnSource({
        storage: name,
        node: from ?? localResourceMessages.unknownSourceNode(),
      }),
    );
}

function checkHostDevice(
  { key, mapping }: HostDevice,
  { from, to }: PlacementQuery,
  lists: ReasonLists,
): void {
  if (mapping !== null)
    lists.unknown.push(localResourceMessages.mappingMayBeAbsent({ mapping, device: key, node: to }));
  else if (key.startsWith('hostpci'))
    lists.blockers.push(
      localResourceMessages.unmappedDevice({
        device: key,
        node: from ?? localResourceMessages.unknownSourceNode(),
      }),
    );
  else lists.unknown.push(localResourceMessages.deviceMayBeAbsent({ device: key, node: to }));
}
