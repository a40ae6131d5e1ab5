import type { Guest } from '../../contract/model/guests/guest.ts';
import type { GuestProfile, ProfileDisk } from '../../contract/model/guests/guestProfile.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';

/** Determines which disks of a guest another node can use while the guest's own node is offline. */

/**
 * `shared`: an online node has it. `local`: only the guest's node has it. `declared`: it is on a local storage, but is
 * marked as shared. `directory`: a directory of the node, which may be a network mount.
 */
type DiskPlace = 'shared' | 'local' | 'declared' | 'directory' | 'unknown';

/** A guest's disks by their place. */
export interface LocatedDisks extends Readonly<Record<DiskPlace, readonly ProfileDisk[]>> {
  /** It holds only firmware settings, so it is in none of the lists. */
  readonly localEfiDisk: ProfileDisk | null;
}

/** Sorts a guest's disks by their place. All lists are empty without a profile. */
export function locateDisks(
  model: FleetModel,
  clusterId: string,
  guest: Guest,
  profile: GuestProfile | null | undefined,
  hasReplica: boolean,
): LocatedDisks {
  const placeOf = ({ storage, volume, isBackedUp, isReplicated, isMarkedShared }: ProfileDisk): DiskPlace => {
    if (storage === null) {
      if (isMarkedShared) return 'shared';
      return isBackedUp || volume.startsWith('/dev/') ? 'local' : 'directory';
    }
    if (model.storage(model.storageId(clusterId, storage, guest.node ?? '')) !== undefined) {
      // Replication ignores the mark, and so does Proxmox for a container's volume.
      const isDeclared = isMarkedShared && guest.kind === 'qemu' && !(hasReplica && isReplicated);
      return isDeclared ? 'declared' : 'local';
    }
    const shared = model.storage(model.storageId(clusterId, storage, null));
    const isReachable = shared?.nodes.some(
      (name) => !model.isOffline(clusterId, name) && !shared.unresponsiveNodes.includes(name),
    );
    return isReachable ? 'shared' : 'unknown';
  };
  const disksAt = (place: DiskPlace): ProfileDisk[] =>
    (profile?.disks ?? []).filter((disk) => placeOf(disk) === place);
  return {
    shared: disksAt('shared'),
    local: disksAt('local'),
    declared: disksAt('declared'),
    directory: disksAt('directory'),
    unknown: disksAt('unknown'),
    localEfiDisk: profile?.efiDisk && placeOf(profile.efiDisk) === 'local' ? profile.efiDisk : null,
  };
}
