import { formatBytes } from '../../base/format.ts';
import { isThinType } from '../../base/storageCapabilities.ts';
import type { GuestStorage } from '../../contract/model/guests/guestLocalResources.ts';
import { isLocalDisk, isReplicatedTo } from './checkReplicas.ts';
import { localResourceMessages as messages } from './localResourceMessages.ts';
import {
  finding,
  isVisibleToToken,
  type PlacementFinding,
  type PlacementNode,
  type PlacementQuery,
  type PlacementStorage,
} from './placementQuery.ts';

/** Checks that the target has the guest's storages, that it can reach them, and that they have enough space. */
export function checkStorages(query: PlacementQuery): PlacementFinding[] {
  const { mode, guest } = query;
  const findings = (guest.requirements?.storages ?? []).flatMap((storage) => checkStorage(storage, query));
  if (mode === 'migrate' || mode === 'migrateStopped')
    for (const name of guest.requirements?.unusedStorages ?? [])
      if (storageOf(query.target, name) === undefined)
        findings.push(missingStorageFinding({ name, use: 'unknown' }, query));
  return findings;
}

/** Returns a node's storage, or `undefined` if the node does not list it. */
export function storageOf({ storages }: PlacementNode, name: string): PlacementStorage | undefined {
  return storages?.find((storage) => storage.name === name);
}

/** Returns the space that a guest's volumes will newly occupy on a storage of the target. */
export function addedBytes(storage: GuestStorage, query: PlacementQuery): number {
  const isAllocated =
    query.mode === 'create' ||
    (query.mode !== 'recover' && isLocalDisk(storage) && !isReplicatedTo(storage, query));
  return isAllocated ? (storage.sizeBytes ?? 0) : 0;
}

function checkStorage(storage: GuestStorage, query: PlacementQuery): PlacementFinding[] {
  const { mode, guest, target } = query;
  const params = { storage: storage.name, node: target.name };
  const targetStorage = storageOf(target, storage.name);
  if (targetStorage === undefined) return [missingStorageFinding(storage, query)];
  if (targetStorage.available === false)
    return [finding('blocker', 'storageState', messages.storageUnavailable(params))];
  if (targetStorage.cephOutage === 'blocked')
    return [finding('blocker', 'storageState', messages.cephBlocked({ storage: storage.name }))];
  if (targetStorage.cephOutage === 'unresponsive')
    return [finding('unknown', 'storageState', messages.cephUnresponsive({ storage: storage.name }))];
  const content = guest.kind === 'lxc' ? 'rootdir' : 'images';
  if (
    mode !== 'recover' &&
    storage.use !== 'file' &&
    targetStorage.content?.length &&
    !targetStorage.content.includes(content)
  )
    return [finding('blocker', 'storageContent', messages.contentTypeNotAllowed(params))];
  const findings = checkSpace(addedBytes(storage, query), targetStorage, query);
  if (targetStorage.available === null)
    findings.push(finding('unknown', 'storageState', messages.storageStateMissing(params)));
  if (mode === 'create') return findings;
  if (storage.shared === null)
    findings.push(finding('unknown', 'storage', messages.sharedFlagMissing(params)));
  else if (!storage.shared && storage.hasImage === true && mode !== 'recover')
    findings.push(finding('blocker', 'localFile', messages.localImage(params)));
  else if (!storage.shared && (storage.use === 'file' || storage.hasImage === true))
    findings.push(finding('unknown', 'localFile', messages.fileMayBeAbsent(params)));
  return findings;
}

const storageAbsentMessages: Readonly<Record<GuestStorage['use'], typeof messages.diskStorageAbsent>> = {
  disk: messages.diskStorageAbsent,
  cloudInit: messages.cloudInitStorageAbsent,
  file: messages.fileStorageAbsent,
  unknown: messages.volumeStorageAbsent,
};

function missingStorageFinding(
  { name, use }: Pick<GuestStorage, 'name' | 'use'>,
  query: PlacementQuery,
): PlacementFinding {
  const params = { storage: name, node: query.target.name };
  if (query.target.storages == null) return finding('unknown', 'storage', messages.storagesMissing(params));
  return isVisibleToToken(query, name, (node) => storageOf(node, name) !== undefined)
    ? finding('blocker', 'storage', storageAbsentMessages[use](params))
    : finding('unknown', 'storage', messages.storageHidden(params));
}

/** A thin storage with less free space than this counts as full. */
const minFreeBytes = 1024 ** 3;

/** Returns whether a volume can be created even if it is larger than the free space. */
export function isThin(storage: PlacementStorage, { guest }: PlacementQuery): boolean {
  return (storage.freeBytes ?? 0) >= minFreeBytes && isThinType(storage, guest.kind);
}

function checkSpace(sizeBytes: number, storage: PlacementStorage, query: PlacementQuery): PlacementFinding[] {
  const { mode, target, reserved } = query;
  const { name, freeBytes } = storage;
  if (sizeBytes === 0 || freeBytes === undefined) return [];
  if (freeBytes === null)
    return [
      finding('unknown', 'storageSpace', messages.freeSpaceMissing({ storage: name, node: target.name })),
    ];
  const remainingBytes = Math.max(0, freeBytes - (reserved?.space(target.name, storage) ?? 0));
  if (sizeBytes <= remainingBytes) return [];
  const params = {
    storage: name,
    node: target.name,
    size: formatBytes(sizeBytes),
    free: formatBytes(remainingBytes),
  };
  if (mode === 'create')
    return [
      finding(
        isThin(storage, query) ? 'warning' : 'blocker',
        'storageSpace',
        messages.insufficientSpace(params),
      ),
    ];
  // A copy may need less than the size of the disks, except on thick LVM.
  return storage.type === 'lvm' && sizeBytes > freeBytes
    ? [finding('blocker', 'storageSpace', messages.insufficientSpace(params))]
    : [finding('unknown', 'storageSpace', messages.copyMayFillStorage(params))];
}
