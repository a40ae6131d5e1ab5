import { formatBytes, formatNameList } from '../../../base/format.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { type GuestDisk, holdsGuestData, parseDisks } from '../../../base/guestDisk.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { volumeInUse } from '../../../contract/intent/approvalRequest.ts';
import { replicableTypes } from '../../../ha/localResources/checkReplicas.ts';
import type { GuestAddress } from '../../../pve/api/paths.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { ReplicationState } from '../../../pve/clusterRecords.ts';
import { refersTo, volumeLocations } from '../../../pve/volumeLocations.ts';
import { listNodeVolumes } from '../../collect/replication/nodeVolumes.ts';
import { readGuests } from '../preflight/volumeUse.ts';
import type { StorageFacts } from '../probe/clusterFacts.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import type { Guest, JobBlocker } from './guestJobs.ts';
import { replicationStepMessages as messages } from './replicationStepMessages.ts';

/** Compares a guest's local volumes with those on a replication target. Functions reject with `HttpFailure`. */

/** Returns the disks that a job would have to copy or skip. Shared disks and those of other guests are neither. */
export async function readLocalDisks(
  probe: ClusterProbe,
  { node, kind, vmid }: GuestAddress,
): Promise<GuestDisk[]> {
  const [{ storages }, config] = await Promise.all([
    probe.facts(),
    pveApi.guestConfig.read(probe.api, { node, kind, vmid, current: 1 }),
  ]);
  return parseDisks(config).filter(
    (disk) =>
      (holdsGuestData(disk) || disk.role === 'unused') &&
      !(disk.isHostPath && disk.isMarkedShared) &&
      (disk.owner ?? vmid) === vmid &&
      !storages.some(({ storage, shared }) => storage === disk.storage && shared),
  );
}

/** A cloud-init drive or the memory of a snapshot, which a job copies along with the disks. */
export const generatedVolume = /:vm-\d+-(?:cloudinit|state-[\w-]+)$/;

const isZfs = ({ type, shared }: StorageFacts): boolean => replicableTypes.has(type ?? '') && !shared;

/** Returns the guest's volumes on the ZFS storages of a node; `null` unless all of those could be listed. */
async function listZfsVolumes(
  probe: ClusterProbe,
  node: string,
  vmid: number,
  needed: readonly string[],
): Promise<string[] | null> {
  const names = (await probe.facts()).storages
    .filter((row) => row.node === node && isZfs(row) && (row.available || needed.includes(row.storage)))
    .map(({ storage }) => storage);
  const listed = (await listNodeVolumes(probe.api, node, names, [vmid])).get(vmid);
  return listed?.size === names.length ? [...listed.values()].flatMap((ids) => [...ids]) : null;
}

const storagesOf = (disks: readonly GuestDisk[]): string[] => disks.flatMap(({ storage }) => storage ?? []);

/**
 * Returns why a job's replica may be the only or the newest copy of the guest's data; `null` if the guest's own node has
 * all of it. What cannot be listed counts as a risk.
 */
export async function findReplicaRisk(
  probe: ClusterProbe,
  guest: Guest,
  { id: job, target, last_sync: lastSync }: ReplicationState,
): Promise<string | null> {
  const { node, vmid } = guest;
  const disks = (await readLocalDisks(probe, guest)).filter(
    ({ isReplicated, isHostPath }) => isReplicated && !isHostPath,
  );
  const { nodes, storages } = await probe.facts();
  const isOnline = nodes.some(({ name, online }) => name === target && online === true);
  const replicas = isOnline ? await listZfsVolumes(probe, target, vmid, storagesOf(disks)) : null;
  if (replicas?.length === 0) return null;
  const originals = await listZfsVolumes(probe, node, vmid, storagesOf(disks));
  const isOnOtherType = ({ storage }: GuestDisk): boolean =>
    storages.some((row) => row.node === node && row.storage === storage && row.type !== null && !isZfs(row));
  const isPoolUsable = async ({ storage }: GuestDisk): Promise<boolean> => {
    const row = storages.find((candidate) => candidate.node === node && candidate.storage === storage);
    return row?.available === true && !(await probe.hasPoolFailed(row));
  };
  // A disk that was deleted or replaced since the last sync survives only in the replica.
  const missing = (replicas ?? [])
    .filter(
      (volume) =>
        !originals?.includes(volume) &&
        !generatedVolume.test(volume) &&
        disks.every((disk) => disk.volume !== volume),
    )
    .sort();
  for (const disk of disks.filter((candidate) => !isOnOtherType(candidate)))
    if (originals?.includes(disk.volume) !== true || !(await isPoolUsable(disk))) missing.push(disk.volume);
  if (missing.length > 0) return messages.mayBeOnly({ node, target, volumes: formatNameList(missing, 3) });
  // A failover and a restore both reset the job's state.
  return lastSync ? null : messages.mayBeNewer({ job, guest: guestLabel(guest), target });
}

/**
 * Returns the volumes of a guest that a removed job has left on its target; `null` if they cannot be listed. Proxmox
 * deletes only those that have a snapshot of the job.
 */
export async function listLeftovers(
  probe: ClusterProbe,
  guest: Guest,
  target: string,
): Promise<string[] | null> {
  return listZfsVolumes(probe, target, guest.vmid, storagesOf(await readLocalDisks(probe, guest)));
}

/** Blocks the deletion of a replica that a guest on its node has attached, such as one that rescues its data. */
export async function findReplicaUser(
  probe: ClusterProbe,
  guest: Guest,
  target: string,
): Promise<JobBlocker | null> {
  const [facts, configs] = await Promise.all([probe.facts(), probe.storageConfigs()]);
  const locate = (volume: string) => volumeLocations(volume, configs ?? []);
  const volumes =
    (await listLeftovers(probe, guest, target)) ??
    (await readLocalDisks(probe, guest)).map(({ volume }) => volume);
  const locations = volumes.flatMap(locate);
  const others = [...facts.guests.values()].filter(
    ({ node, vmid }) => node === target && vmid !== guest.vmid,
  );
  for (const [user, { references }] of await readGuests(probe, others)) {
    const used = references.find(({ volume }) => refersTo(locate(volume), locations));
    if (used !== undefined)
      return {
        code: volumeInUse,
        message: messages.replicaInUse({ guest: guestLabel(user), key: used.key, target }),
      };
  }
  return null;
}

/** What a new job would copy, and what the user should know about it. */
export interface ReplicaPlan {
  readonly bytes: number;
  /** The free space of the target's fullest storage; `null` if it is unknown. */
  readonly freeBytes: number | null;
  readonly warnings: readonly string[];
}

/**
 * Checks that a guest's disks can be replicated, and that the target can take them. Proxmox checks only the first.
 *
 * @param isReplacing whether the target's volumes are those of a job that will be removed first
 */
export async function planReplica(
  probe: ClusterProbe,
  guest: Guest,
  target: string,
  isReplacing = false,
): Promise<ReplicaPlan | JobBlocker> {
  const { node, vmid } = guest;
  const label = guestLabel(guest);
  const local = await readLocalDisks(probe, guest);
  const disks = local.filter(({ isReplicated }) => isReplicated);
  const names = storagesOf(disks);
  const { storages } = await probe.factsWithFreeSpace(target, ({ storage }) => names.includes(storage));
  const rowOf = (onNode: string, name: string | null) =>
    storages.find((row) => row.node === onNode && row.storage === name);
  const other = disks.find(({ storage }) => !replicableTypes.has(rowOf(node, storage)?.type ?? ''));
  if (other !== undefined)
    return {
      code: 'disk_not_replicable',
      message: messages.notReplicable({
        guest: label,
        disk: other.key,
        storage: other.storage ?? other.volume,
      }),
    };
  if (disks.length === 0)
    return { code: 'nothing_to_replicate', message: messages.nothingToReplicate({ guest: label }) };
  const missing = names.find((name) => rowOf(target, name)?.available !== true);
  if (missing !== undefined)
    return { code: 'storage_unavailable', message: messages.storageMissing({ target, storage: missing }) };
  const existing = await listZfsVolumes(probe, target, vmid, names);
  if (existing === null)
    return { code: 'volumes_unknown', message: messages.volumesHidden({ guest: label, node: target }) };
  if (existing.length > 0 && !isReplacing)
    return {
      code: 'replica_exists',
      message: messages.leftoverVolumes({ target, volumes: formatNameList(existing, 3) }),
    };
  const warnings = local.flatMap(({ key, isReplicated, role }) =>
    isReplicated || role === 'unused' ? [] : messages.diskSkipped({ disk: key, guest: label, target }),
  );
  let bytes = 0;
  const free: number[] = [];
  // The storages of one pool share its free space.
  for (const group of groupBy(disks, ({ storage }) => rowOf(target, storage)?.zfsPool ?? storage).values()) {
    const needed = await readNeededBytes(probe, guest, group, (name) => rowOf(node, name)?.sparse === true);
    const { storage = '', freeBytes = null } = rowOf(target, group[0]?.storage ?? null) ?? {};
    bytes += needed.likelyBytes;
    if (freeBytes === null) warnings.push(messages.spaceUnknown({ storage, target }));
    else free.push(freeBytes);
    if (freeBytes === null || freeBytes >= needed.likelyBytes) continue;
    const params = { storage, target, needed: formatBytes(needed.likelyBytes), free: formatBytes(freeBytes) };
    // A replica that is replaced frees its space first.
    if (needed.minBytes > freeBytes && existing.length === 0)
      return { code: 'storage_full', message: messages.tooLittleSpace(params) };
    warnings.push(messages.mayNotFit(params));
  }
  return { bytes, freeBytes: free.length === 0 ? null : Math.min(...free), warnings };
}

/**
 * Returns the space that replicas take. A thick VM disk reserves its size. Proxmox reports no usage of a thin one, so
 * its size is only an upper limit.
 */
async function readNeededBytes(
  probe: ClusterProbe,
  { node, kind, vmid }: GuestAddress,
  disks: readonly GuestDisk[],
  isSparse: (storage: string | null) => boolean,
): Promise<{ readonly minBytes: number; readonly likelyBytes: number }> {
  const rootBytes =
    kind === 'lxc' ? (await pveApi.guestStatus.read(probe.api, { node, kind, vmid })).disk : null;
  let minBytes = 0;
  let likelyBytes = 0;
  for (const { key, storage, sizeBytes } of disks) {
    const exact =
      key === 'rootfs' ? rootBytes || null : kind === 'qemu' && !isSparse(storage) ? sizeBytes : null;
    minBytes += exact ?? 0;
    likelyBytes += exact ?? sizeBytes ?? 0;
  }
  return { minBytes, likelyBytes };
}
