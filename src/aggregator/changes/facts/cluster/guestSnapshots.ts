import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveSnapshot } from '../../../../pve/guestSnapshots.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { clusterProbeMessages } from './clusterProbeMessages.ts';

/** Reads a guest's Proxmox snapshots. */

/** Reads the snapshots of a guest. Rejects with `HttpFailure`. */
export async function readSnapshots(
  api: ClusterApi,
  { node, kind, vmid }: GuestAddress,
): Promise<readonly PveSnapshot[]> {
  const { rows, dropped } = await pveApi.snapshots.read(api, { node, kind, vmid });
  if (dropped > 0)
    throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.invalidSnapshots());
  return rows;
}
