import { HttpFailure } from '../../../http/httpFailure.ts';
import { type PveSnapshot, parseSnapshots } from '../../../pve/guestSnapshots.ts';
import { type ClusterApi, guestPath } from '../clusterAccess.ts';
import { clusterProbeMessages } from './clusterProbeMessages.ts';

/** Reads a guest's Proxmox snapshots. */

interface GuestLocation {
  readonly node: string;
  readonly kind: 'qemu' | 'lxc';
  readonly vmid: number;
}

/** Reads the snapshots of a guest. Rejects with `HttpFailure`. */
export async function readSnapshots(
  api: ClusterApi,
  { node, kind, vmid }: GuestLocation,
): Promise<readonly PveSnapshot[]> {
  const snapshots = parseSnapshots(await api.get(`${guestPath(node, kind, vmid)}/snapshot`));
  if (snapshots === null)
    throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.invalidSnapshots());
  return snapshots;
}
