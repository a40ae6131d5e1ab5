import { formatBytes } from '../../../../base/format.ts';
import { type GuestDisk, holdsGuestData, parseDisks } from '../../../../base/guestDisk.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { guestStepMessages } from './guestStepMessages.ts';
import type { GuestSubject } from './guestSubject.ts';

/** Reads the disks that hold a guest's data, without a container's bind mounts. Rejects with `HttpFailure`. */
export async function readDisks(api: ClusterApi, guest: GuestSubject): Promise<readonly GuestDisk[]> {
  const { node, kind, vmid } = guest;
  const config = await pveApi.guestConfig.read(api, { node, kind, vmid, current: 1 });
  return parseDisks(config).filter((disk) => holdsGuestData(disk) && !(kind === 'lxc' && disk.isHostPath));
}

/** Describes a disk's size and storage for a list of choices. */
export function describeDisk({ sizeBytes, storage }: GuestDisk): string | null {
  if (sizeBytes === null) return storage;
  const size = formatBytes(sizeBytes);
  return storage === null
    ? guestStepMessages.diskOnHost({ size })
    : guestStepMessages.diskOnStorage({ size, storage });
}
