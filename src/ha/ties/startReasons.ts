import type { HostDevice, TiedStorage } from '../../contract/model/guestTies.ts';
import { localResourceMessages } from './localResourceMessages.ts';
import type { Reasons, TieQuestion } from './tieJudgement.ts';

/**
 * Checks whether a guest can start on another node after its own has failed. Storage content exists on one node only
 * unless it is shared or replicated, and a passed-through device belongs to its node (Proxmox VE administration
 * guide).
 */
export function startReasons(question: TieQuestion): Reasons {
  const { localResources, to } = question;
  const against: string[] = [];
  const unknown: string[] = [];
  const notes: string[] = [];
  for (const storage of localResources.storages) {
    if (storage.shared !== false) sharedStorage(storage, question, { against, unknown });
    else if (storage.use === 'file') {
      presence(storage, question, { against, unknown });
      unknown.push(localResourceMessages.fileMayBeAbsent({ storage: storage.name, node: to }));
    }
    // A cloud-init drive is regenerated at every start.
    else if (storage.use === 'cloudInit') presence(storage, question, { against, unknown });
    else localDisk(storage, question, { against, unknown, notes });
  }
  for (const device of localResources.hostDevices) hostDevice(device, question, { against, unknown });
  for (const path of localResources.hostPaths) unknown.push(localResourceMessages.pathMayBeAbsent({ path, node: to }));
  return { against, unknown, notes };
}

interface Lists {
  readonly against: string[];
  readonly unknown: string[];
}

function sharedStorage(storage: TiedStorage, question: TieQuestion, lists: Lists): void {
  if (storage.shared === null)
    lists.unknown.push(localResourceMessages.sharedFlagMissing({ storage: storage.name }));
  presence(storage, question, lists);
}

/** Checks that the target node has a storage and that it is available. */
export function presence(
  { name, use }: Pick<TiedStorage, 'name' | 'use'>,
  { to, storages }: TieQuestion,
  { against, unknown }: Lists,
): void {
  if (storages === null) {
    unknown.push(localResourceMessages.storagesMissing({ node: to }));
    return;
  }
  const there = storages.get(name);
  if (there === undefined) against.push(storageAbsent[use]({ storage: name, node: to }));
  else if (there.available === false)
    against.push(localResourceMessages.storageUnavailable({ storage: name, node: to }));
  else if (there.available === null)
    unknown.push(localResourceMessages.storageStateMissing({ storage: name, node: to }));
}

const storageAbsent: Readonly<Record<TiedStorage['use'], typeof localResourceMessages.diskStorageAbsent>> = {
  disk: localResourceMessages.diskStorageAbsent,
  cloudInit: localResourceMessages.cloudInitStorageAbsent,
  file: localResourceMessages.fileStorageAbsent,
  unknown: localResourceMessages.volumeStorageAbsent,
};

function localDisk(
  storage: TiedStorage,
  question: TieQuestion,
  lists: Lists & { readonly notes: string[] },
): void {
  const { name } = storage;
  const { from, to, localResources } = question;
  if (localResources.replicatedTo === null)
    lists.unknown.push(localResourceMessages.replicationUnknown({ storage: name, node: to }));
  else if (localResources.replicatedTo.includes(to)) {
    lists.notes.push(localResourceMessages.startsFromReplica({ storage: name }));
    presence(storage, question, lists);
  } else
    lists.against.push(
      localResourceMessages.diskOnlyOnSource({
        storage: name,
        node: from ?? localResourceMessages.unknownSourceNode(),
      }),
    );
}

function hostDevice({ key, mapping }: HostDevice, { from, to }: TieQuestion, lists: Lists): void {
  if (mapping !== null)
    lists.unknown.push(localResourceMessages.mappingMayBeAbsent({ mapping, device: key, node: to }));
  else if (key.startsWith('hostpci'))
    lists.against.push(
      localResourceMessages.unmappedDevice({
        device: key,
        node: from ?? localResourceMessages.unknownSourceNode(),
      }),
    );
  else lists.unknown.push(localResourceMessages.deviceMayBeAbsent({ device: key, node: to }));
}
