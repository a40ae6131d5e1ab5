import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveGuestRow } from '../../../../pve/clusterResources.ts';
import type { PveGuestStatus } from '../../../../pve/guestDetail.ts';
import type { PendingConfig } from '../../../../pve/guestPending.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { clusterProbeMessages } from './clusterProbeMessages.ts';
import { isVmidFree } from './vmidAvailability.ts';

/** Reads the location, status and configuration of a single guest. */

const maxReads = 3;

/** A guest's configuration now and after its next start. */
export type GuestState = PendingConfig;

/**
 * Reads a guest's current and pending configuration. Proxmox saves a change before it applies it, so a change that
 * failed or cannot be hot-plugged appears as pending. Rejects with `HttpFailure`.
 */
export async function readGuestState(
  api: ClusterApi,
  node: string,
  kind: 'qemu' | 'lxc',
  vmid: number,
): Promise<GuestState> {
  return pveApi.guestPending.read(api, { node, kind, vmid });
}

/** Finds a guest in the cluster's resource list; `null` when it is not listed. Rejects with `HttpFailure`. */
export async function findGuest(api: ClusterApi, vmid: number): Promise<PveGuestRow | null> {
  const { guests } = await pveApi.resources.read(api, { type: 'vm' });
  return guests.rows.find((row) => row.vmid === vmid) ?? null;
}

/** Like {@link findGuest}, but `null` only if the VMID is free. Rejects with `HttpFailure` for a guest that the token cannot see. */
export async function locateGuest(
  api: ClusterApi,
  vmid: number,
): Promise<(PveGuestRow & { readonly node: string }) | null> {
  let row = await findGuest(api, vmid);
  if (row === null) {
    if (await isVmidFree(api, vmid)) return null;
    // A guest may have been created between the two reads.
    row = await findGuest(api, vmid);
  }
  if (row?.node != null) return { ...row, node: row.node };
  throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.guestHidden({ vmid }));
}

/**
 * Reads whichever guest has a listed VMID now; `null` only if the VMID is free. Proxmox responds with a 500 if the
 * guest has migrated, was deleted or replaced, or has lost a snapshot since it was listed. Rejects with `HttpFailure`.
 */
export async function readCurrentGuest<T>(
  api: ClusterApi,
  listed: GuestAddress,
  read: (guest: GuestAddress) => Promise<T>,
): Promise<T | null> {
  let guest = listed;
  for (let attempt = 1; ; attempt += 1)
    try {
      return await read(guest);
    } catch (error) {
      if (!(error instanceof HttpFailure) || error.code !== 'httpError' || attempt === maxReads) throw error;
      const current = await locateGuest(api, guest.vmid);
      if (current === null) return null;
      const hasMoved = current.node !== guest.node || current.type !== guest.kind;
      // A lasting error must not multiply the reads of every guest on a node.
      if (!hasMoved && (attempt > 1 || error.httpStatus !== 500)) throw error;
      guest = { node: current.node, kind: current.type, vmid: guest.vmid };
    }
}

/**
 * Reads a guest's status from its node, because `/cluster/resources` can be 10s old, or 5 minutes after a node
 * failure. Rejects with `HttpFailure`.
 */
export async function readGuestStatus(
  api: ClusterApi,
  node: string,
  kind: 'qemu' | 'lxc',
  vmid: number,
): Promise<PveGuestStatus> {
  return pveApi.guestStatus.read(api, { node, kind, vmid });
}

/**
 * Returns whether a guest's storages support a feature; `null` when Proxmox does not report it, which leaves the
 * check to the task.
 */
export async function supportsFeature(
  api: ClusterApi,
  feature: 'clone' | 'snapshot',
  { node, kind, vmid }: { readonly node: string; readonly kind: 'qemu' | 'lxc'; readonly vmid: number },
): Promise<boolean | null> {
  return orNull(pveApi.guestFeature.read(api, { node, kind, vmid, feature }));
}

/** Returns whether Proxmox is still creating or copying a guest. */
export function isBeingBuilt({ lock }: GuestState['live']): boolean {
  return lock === 'create' || lock === 'clone';
}
