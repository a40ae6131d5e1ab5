import { formatBytes } from '../../../../base/format.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import { attachedTo, type GuestDisk, holdsGuestData, parseDisks } from '../../../../base/guestDisk.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { type ExplainedFinding, explain } from '../../../../contract/operate/findingCatalog.ts';
import { replicableTypes } from '../../../../ha/localResources/checkReplicas.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { listNodeVolumes } from '../../../collect/replication/nodeVolumes.ts';
import type { StorageFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { isLeftToRoot, lacksPrivilege } from '../feasibility/privilegeFindings.ts';
import { checkMessages } from '../findings/findingMessages.ts';
import type { Guest, JobBlocker } from './guestJobs.ts';
import { replicationStepMessages as messages } from './replicationStepMessages.ts';

/** Compares a guest's local volumes with those on a replication target. Functions reject with `HttpFailure`. */

/** Returns the disks that a job would have to copy or skip. Shared disks are neither. */
export async function readLocalDisks(
  probe: ClusterProbe,
  { node, kind, vmid }: GuestAddress,
): Promise<GuestDisk[]> {
  const [{ storages }, config] = await Promise.all([
    probe.facts(),
    pveApi.guestConfig.read(probe.api, { node, kind, vmid, current: 1 }),
  ]);
  return parseDisks(config)
    .map((disk) => attachedTo(vmid, disk))
    .filter(
      (disk) =>
        (holdsGuestData(disk) || disk.role === 'unused') &&
        !(disk.isHostPath && disk.isMarkedShared) &&
        !storages.some(({ storage, shared }) => storage === disk.storage && shared),
    );
}

/** A cloud-init drive or the memory of a snapshot, which a job copies along with the disks. */
export const generatedVolume = /:vm-\d+-(?:cloudinit|state-[\w-]+)$/;

/** Whether a storage can hold replicas. */
export const isZfs = ({ type, shared }: StorageFacts): boolean => replicableTypes.has(type ?? '') && !shared;

/** Returns the guest's volumes on the ZFS storages of a node; `null` unless all of those could be listed. */
export async function listZfsVolumes(
  probe: ClusterProbe,
  node: string,
  vmid: number,
  needed: readonly string[],
): Promise<string[] | null> {
  const { storages } = await probe.facts();
  // Proxmox omits the storages that the token cannot see.
  if (needed.some((name) => storages.every(({ storage }) => storage !== name))) return null;
  if (storages.some((row) => row.node === node && row.type === null)) return null;
  const names = storages
    .filter((row) => row.node === node && isZfs(row) && (row.available || needed.includes(row.storage)))
    .map(({ storage }) => storage);
  const listed = (await listNodeVolumes(probe.api, node, names, [vmid])).get(vmid);
  return listed?.size === names.length ? [...listed.values()].flatMap((ids) => [...ids]) : null;
}

/** Returns the storages of disks. */
export const storagesOf = (disks: readonly GuestDisk[]): string[] =>
  disks.flatMap(({ storage }) => storage ?? []);

/** Applies {@link isLeftToRoot} to the listing of a guest's volumes, which either of two privileges allows. */
export async function areVolumesLeftToRoot(
  probe: ClusterProbe,
  guest: Guest,
  caveat: string,
): Promise<boolean> {
  for (const storage of probe.api.forRoot ? storagesOf(await readLocalDisks(probe, guest)) : [])
    if (await lacksPrivilege(probe, `/storage/${storage}`, ['Datastore.Allocate']))
      return isLeftToRoot(
        probe,
        `/vms/${guest.vmid}`,
        'VM.Config.Disk',
        explain(checkMessages.replicaUnchecked.finding(), caveat),
      );
  return false;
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

/** Returns a warning for each of a guest's local disks that its replica lacks. */
export function describeSkippedDisks(
  local: readonly GuestDisk[],
  guest: Guest,
  target: string,
): ExplainedFinding[] {
  return local.flatMap(({ key, isReplicated, role }) =>
    isReplicated || role === 'unused'
      ? []
      : messages.diskSkipped.finding({ disk: key, guest: guestLabel(guest), target }),
  );
}

/** What a new job would copy, and what the user should know about it. */
export interface ReplicaPlan {
  readonly bytes: number;
  /** The free space of the target's fullest storage; `null` if it is unknown. */
  readonly freeBytes: number | null;
  readonly warnings: readonly ExplainedFinding[];
}

/** Checks that a guest's disks can be replicated, and that the target can take them. Proxmox checks only the first. */
export async function planReplica(
  probe: ClusterProbe,
  guest: Guest,
  target: string,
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
  const warnings = describeSkippedDisks(local, guest, target);
  let bytes = 0;
  const free: number[] = [];
  // The storages of one pool share its free space.
  for (const group of groupBy(disks, ({ storage }) => rowOf(target, storage)?.zfsPool ?? storage).values()) {
    const needed = await readNeededBytes(probe, guest, group, (name) => rowOf(node, name)?.sparse === true);
    const { storage = '', freeBytes = null } = rowOf(target, group[0]?.storage ?? null) ?? {};
    bytes += needed.likelyBytes;
    if (freeBytes === null) warnings.push(messages.spaceUnknown.finding({ storage, target }));
    else free.push(freeBytes);
    if (freeBytes === null || freeBytes >= needed.likelyBytes) continue;
    const params = { storage, target, needed: formatBytes(needed.likelyBytes), free: formatBytes(freeBytes) };
    // A replica that is replaced frees its space first.
    if (needed.minBytes > freeBytes && existing?.length === 0)
      return { code: 'storage_full', message: messages.tooLittleSpace(params) };
    warnings.push(messages.mayNotFit.finding(params));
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
