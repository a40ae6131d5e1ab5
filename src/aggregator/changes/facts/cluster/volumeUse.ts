import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { parseVolumeId, storageOfVolume } from '../../../../base/volumeId.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { hasPrivilege } from '../../../../pve/permissions.ts';
import type { StorageRecord } from '../../../../pve/storageRecords.ts';
import { refersTo, storageRoots, volumeLocations } from '../../../../pve/volumeLocations.ts';
import type { VolumeReference } from '../../../../pve/volumeReferences.ts';
import type { ClusterFacts, GuestFacts } from './clusterFacts.ts';
import { ClusterProbe } from './clusterProbe.ts';

/** Finds the other guests that use a guest's volumes. Proxmox frees a volume without checking that. */

/** Selects the volumes that a call will delete or overwrite. */
export type VolumeFilter = (reference: VolumeReference) => boolean;

/** The users of some volumes, and the limits of the search. */
export interface VolumeUse {
  /** `volume` is the ID that the checked guest has for it. */
  readonly users: readonly {
    readonly guest: GuestFacts;
    readonly volume: string;
    readonly reference: VolumeReference;
  }[];
  readonly unreadable: readonly GuestFacts[];
  /** The guests on offline nodes, which cannot be read either. */
  readonly offline: readonly GuestFacts[];
  readonly mayHaveHiddenGuests: boolean;
  /** A storage whose configuration the token cannot see, so that only identical volume IDs were recognized. */
  readonly hiddenStorage?: string | undefined;
  /** Whether the list of storages or a row of the list of guests could not be read. */
  readonly hasUnreadList?: boolean;
}

const maxConcurrentReads = 8;

/** Reads all guests that can reach the selected volumes. Rejects with `HttpFailure` if the guest itself is unreadable. */
export async function readVolumeUse(
  probe: ClusterProbe,
  subject: GuestAddress,
  isAffected: VolumeFilter,
): Promise<VolumeUse> {
  const { references } = await probe.volumeReferences(subject);
  const affected = new Set(
    references
      .filter(isAffected)
      .map(({ volume }) => volume)
      .filter((volume) => parseVolumeId(volume) !== null),
  );
  if (affected.size === 0) return { users: [], unreadable: [], offline: [], mayHaveHiddenGuests: false };
  const [facts, configs, { disks }] = await Promise.all([
    probe.facts(),
    probe.storageConfigs(),

    probe.guestConfig(subject.node, subject.kind, subject.vmid),
  ]);
  const storages = configs ?? [];
  const volumes = [...affected].map((volume) => ({
    volume,
    locations: volumeLocations(volume, storages),
    isShared:
      mayBeShared(storageOfVolume(volume), facts, storages) ||
      disks.some((disk) => disk.volume === volume && disk.isMarkedShared),
  }));
  const reachableFrom = (node: string | null) =>
    volumes.filter(({ isShared }) => isShared || node === null || node === subject.node);
  const others = [...facts.guests.values()]
    .filter(({ vmid, node }) => vmid !== subject.vmid && reachableFrom(node).length > 0)
    .sort((a, b) => a.vmid - b.vmid);
  const isOffline = ({ node }: GuestFacts): boolean =>
    facts.nodes.some(({ name, online }) => name === node && online === false);
  const online = others.filter((guest) => !isOffline(guest));
  const found = await readGuests(probe, online);
  return {
    users: [...found]
      .sort(([a], [b]) => a.vmid - b.vmid)
      .flatMap(([guest, read]) =>
        reachableFrom(read.node).flatMap(({ volume, locations }) => {
          const reference = read.references.find((other) =>
            refersTo(volumeLocations(other.volume, storages), locations),
          );
          return reference === undefined ? [] : { guest, volume, reference };
        }),
      ),
    unreadable: online.filter((guest) => !found.has(guest)),
    offline: others.filter(isOffline),
    mayHaveHiddenGuests:
      !(await listsAllGuests(probe)) ||
      (await hasHiddenOwner(probe, subject.node, [...affected].map(storageOfVolume))),
    hiddenStorage: await findHiddenStorage(probe, [...affected].map(storageOfVolume)),
    hasUnreadList: configs === null || facts.hasMalformedGuests,
  };
}

/** The role `NoAccess` hides a guest from every list, but its VMID is still taken, and its disks can still be listed. */
async function hasHiddenOwner(
  probe: ClusterProbe,
  node: string,
  storages: readonly string[],
): Promise<boolean> {
  const { guests } = await probe.facts();
  for (const storage of new Set(storages))
    for (const vmid of await probe.diskOwners(node, storage))
      if (!guests.has(vmid) && (await orNull(isHidden(probe, vmid)))) return true;
  return false;
}

/** Reads the list again between two checks of the VMID, because a guest may just have been created or deleted. */
async function isHidden(probe: ClusterProbe, vmid: number): Promise<boolean> {
  if (await probe.isVmidFree(vmid)) return false;
  const later = new ClusterProbe(probe.api);
  return !(await later.facts()).guests.has(vmid) && !(await later.isVmidFree(vmid));
}

/** Returns the first of these storages that the token cannot see. One that was removed from Proxmox is not hidden. */
export async function findHiddenStorage(
  probe: ClusterProbe,
  names: readonly string[],
): Promise<string | undefined> {
  const listed = new Set((await probe.storageConfigs())?.map(({ name }) => name));
  for (const name of names)
    if (!listed.has(name) && !(await probe.holdsPrivilege(`/storage/${name}`, 'Datastore.Audit')))
      return name;
  return undefined;
}

/** Omits the guests that cannot be read. It gives up on a node that does not respond, to avoid one timeout per guest. */
export async function readGuests(probe: ClusterProbe, guests: readonly GuestFacts[]) {
  const found = new Map<GuestFacts, Awaited<ReturnType<ClusterProbe['volumeReferences']>>>();
  const unreachableNodes = new Set<string>();
  await forEachBounded(guests, maxConcurrentReads, async (guest) => {
    const { node } = guest;
    if (node === null || unreachableNodes.has(node)) return;
    try {
      found.set(guest, await probe.volumeReferences({ ...guest, node }));
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      if (!['httpError', 'forbidden', 'unexpectedShape'].includes(error.code)) unreachableNodes.add(node);
    }
  });
  return found;
}

/** A storage that is marked as local still reaches other nodes if it is an alias of a shared one. */
export function mayBeShared(name: string, facts: ClusterFacts, storages: readonly StorageRecord[]): boolean {
  const roots = storages.filter((storage) => storage.name === name).flatMap(storageRoots);
  const aliases = storages.filter(
    (storage) => storage.name === name || storageRoots(storage).some((root) => roots.includes(root)),
  );
  const rows = facts.storages.filter(
    ({ storage }) => storage === name || aliases.some((alias) => alias.name === storage),
  );
  return (
    rows.length === 0 || rows.some(({ shared }) => shared) || aliases.some(({ shared }) => shared !== false)
  );
}

/** Returns whether the token is known to see every guest. */
export async function listsAllGuests(probe: ClusterProbe): Promise<boolean> {
  const [{ guests, ha, hasMalformedGuests }, privileges] = await Promise.all([
    probe.facts(),
    probe.privileges(),
  ]);
  if (privileges === null || ha.resources === null || hasMalformedGuests) return false;
  // The privileges omit a path with the NoAccess role. HA still lists such a guest, but also lists deleted ones.
  for (const { sid } of ha.resources) {
    const vmid = Number(sid.split(':')[1]);
    if (!guests.has(vmid) && (await orNull(probe.isVmidFree(vmid))) !== true) return false;
  }
  const paths = ['/vms/*', ...[...privileges.keys()].filter((path) => path.startsWith('/vms/'))];
  return (
    paths.every((path) => hasPrivilege(privileges, path, 'VM.Audit')) &&
    probe.holdsPrivilege('/vms', 'VM.Audit')
  );
}
