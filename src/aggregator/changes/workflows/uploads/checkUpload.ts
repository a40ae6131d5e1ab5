import { formatBytes } from '../../../../base/format.ts';
import { downloadMessages } from '../../../../contract/operate/optionValidationMessages.ts';
import type { UploadKind, UploadRequest } from '../../../../contract/operate/uploads.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { hasPrivilege } from '../../../../pve/permissions.ts';
import type { PveUploads, UploadTarget } from '../../../../pve/pveUpload.ts';
import { readStorageStatus } from '../../../collect/placement/nodeReads.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { targetBlocker } from '../operations/definitions/download.ts';
import { uploadMessages as messages } from './uploadMessages.ts';

/**
 * The checks of an upload, which Proxmox makes only after the transfer, or not at all. They reject with
 * `ChangeRejectedError` or `HttpFailure`.
 */

/** The path of a file through the cluster. */
export interface UploadPlan extends UploadTarget {
  readonly volume: string;
  /** Identifies the storage within its cluster. */
  readonly storageKey: string;
  readonly endpoint: PveUploads;
  /** The node behind `endpoint`, which keeps the whole file in `/var/tmp` until it is copied. */
  readonly receiver: string;
}

/** The bytes that an upload will still write to its storage and to its receiver's `/var/tmp`. */
export interface PendingWrite {
  readonly plan: UploadPlan;
  readonly unsentBytes: number;
}

/** A node with a full system disk cannot start tasks or save its configuration. */
const systemReserveBytes = 512 * 1024 ** 2;

/** How much the free space of one file system or ZFS pool may differ between two simultaneous reads. */
const sameDiskToleranceBytes = 256 * 1024 ** 2;

/** Selects the node and the endpoint of an upload. */
export async function planUpload(
  api: ClusterApi,
  { storage, filename, size_bytes: sizeBytes, node: requested }: UploadRequest,
  { content }: UploadKind,
): Promise<UploadPlan> {
  const { storages } = await new ClusterProbe(api).facts();
  const named = storages.filter((row) => row.storage === storage);
  const isShared = named.some(({ shared }) => shared);
  if (requested === undefined && !isShared && named.length > 1) {
    const nodes = named
      .map(({ node }) => node)
      .sort()
      .join(', ');
    throw new ChangeRejectedError(422, 'node_required', messages.nodeRequired({ storage, nodes }));
  }
  const candidates =
    requested === undefined
      ? named.filter(({ available }) => available).map(({ node }) => node)
      : [requested];
  const [first] = candidates;
  if (first === undefined)
    throw new ChangeRejectedError(409, 'storage_unavailable', messages.noStorage({ storage, content }));
  const endpoint = api.uploadEndpoint?.(first);
  const members = endpoint === undefined ? [] : await pveApi.clusterStatus.readAll(endpoint);
  const receiver = members.find(({ local }) => local === true)?.name;
  if (endpoint === undefined || receiver == null)
    throw new ChangeRejectedError(502, 'space_unknown', messages.receiverUnknown());
  const node = candidates.includes(receiver) ? receiver : first;
  return {
    node,
    storage,
    content,
    filename,
    sizeBytes,
    volume: `${storage}:${content}/${filename}`,
    storageKey: isShared ? storage : `${storage}@${node}`,
    endpoint,
    receiver,
  };
}

/** Checks the token's privilege, and that the storage accepts the file and has none with its name. */
export async function requireWritableTarget(api: ClusterApi, plan: UploadPlan): Promise<void> {
  const path = `/storage/${plan.storage}`;
  const privilege = 'Datastore.AllocateTemplate';
  if (!hasPrivilege(await pveApi.permissions.read(api, { path }), path, privilege))
    throw new ChangeRejectedError(403, 'privilege_missing', messages.privilegeMissing({ path, privilege }));
  const blocker = await targetBlocker(plan.node, plan.content, plan, new ClusterProbe(api));
  if (blocker !== null) throw new ChangeRejectedError(409, blocker.code, blocker.message);
  // Unlike a download, an upload overwrites. So no row may be unreadable, and the file system may ignore case, as SMB does.
  const { node, storage, content } = plan;
  const files = await pveApi.storageContent.readAll(api, { node, storage, content });
  const volume = files.find(({ volid }) => volid.toLowerCase() === plan.volume.toLowerCase())?.volid;
  if (volume !== undefined)
    throw new ChangeRejectedError(409, 'file_exists', downloadMessages.fileExists({ volume }));
}

/**
 * Checks the space of the storage and of the system disks that the file passes.
 *
 * @param writes the uploads of the cluster that need space, including this one
 */
export async function requireSpace(
  api: ClusterApi,
  { node, storage, storageKey, receiver }: UploadPlan,
  writes: readonly PendingWrite[],
): Promise<void> {
  const [status, ...disks] = await Promise.all([
    readStorageStatus(api, node, storage),
    ...[...new Set([receiver, node])].map((name) => readSystemDisk(api, name)),
  ]);
  if (status?.active !== true || status.avail === null)
    throw new ChangeRejectedError(502, 'space_unknown', messages.storageSpaceUnknown({ node, storage }));
  const storedBytes = writes.reduce(
    (sum, { plan }) => sum + (plan.storageKey === storageKey ? plan.sizeBytes : 0),
    0,
  );
  if (status.avail < storedBytes) {
    const sizes = { free: formatBytes(status.avail), needed: formatBytes(storedBytes) };
    throw new ChangeRejectedError(409, 'storage_full', messages.storageFull({ storage, ...sizes }));
  }
  for (const { name, freeBytes } of disks) {
    // Proxmox does not report which file system holds a storage.
    const holdsStorage = name === node && Math.abs(freeBytes - status.avail) < sameDiskToleranceBytes;
    const writtenBytes = writes.reduce(
      (sum, { plan, unsentBytes }) => sum + (plan.receiver === name ? unsentBytes : 0),
      holdsStorage ? storedBytes : 0,
    );
    if (writtenBytes === 0 || freeBytes >= writtenBytes + systemReserveBytes) continue;
    const sizes = { free: formatBytes(freeBytes), needed: formatBytes(writtenBytes + systemReserveBytes) };
    throw new ChangeRejectedError(409, 'system_disk_full', messages.systemDiskFull({ node: name, ...sizes }));
  }
}

async function readSystemDisk(api: ClusterApi, node: string): Promise<{ name: string; freeBytes: number }> {
  const freeBytes = (await pveApi.nodeStatus.read(api, { node })).rootfs?.avail;
  if (freeBytes == null)
    throw new ChangeRejectedError(502, 'space_unknown', messages.systemSpaceUnknown({ node }));
  return { name: node, freeBytes };
}
