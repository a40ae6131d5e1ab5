import * as z from 'zod';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { type PveGuestRow, parseResources } from '../../../pve/clusterResources.ts';
import { type PveGuestStatus, pveGuestStatus } from '../../../pve/guestDetail.ts';
import { type PendingConfig, parsePending } from '../../../pve/guestPending.ts';
import { pveFlag } from '../../../pve/values.ts';
import { type ClusterApi, guestPath } from '../clusterAccess.ts';
import { clusterProbeMessages } from './clusterProbeMessages.ts';
import { isVmidFree } from './vmidAvailability.ts';

/** Reads the location, status and configuration of a single guest. */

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
  const state = parsePending(await api.get(`${guestPath(node, kind, vmid)}/pending`));
  if (state !== null) return state;
  throw new HttpFailure('unexpectedShape', node, clusterProbeMessages.invalidGuestConfig({ kind, vmid }));
}

/** Finds a guest in the cluster's resource list; `null` when it is not listed. Rejects with `HttpFailure`. */
export async function findGuest(api: ClusterApi, vmid: number): Promise<PveGuestRow | null> {
  const data = await api.get('/cluster/resources?type=vm');
  const { guests } = parseResources(Array.isArray(data) ? data : []);
  return guests.rows.find((row) => row.vmid === vmid) ?? null;
}

/** Like {@link findGuest}, but `null` only if the VMID is free. Rejects with `HttpFailure` for a guest that the token cannot see. */
export async function locateGuest(
  api: ClusterApi,
  vmid: number,
): Promise<(PveGuestRow & { readonly node: string }) | null> {
  const row = await findGuest(api, vmid);
  if (row?.node != null) return { ...row, node: row.node };
  if (row === null && (await isVmidFree(api, vmid))) return null;
  throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.guestHidden({ vmid }));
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
  const parsed = pveGuestStatus.safeParse(await api.get(`${guestPath(node, kind, vmid)}/status/current`));
  if (parsed.success) return parsed.data;
  throw new HttpFailure('unexpectedShape', node, clusterProbeMessages.invalidGuestStatus({ kind, vmid }));
}

const featureResponse = z.object({ hasFeature: pveFlag });

/**
 * Returns whether a guest's storages support a feature; `null` when Proxmox does not report it, which leaves the
 * check to the task.
 */
export async function supportsFeature(
  api: ClusterApi,
  feature: 'clone' | 'snapshot',
  { node, kind, vmid }: { readonly node: string; readonly kind: 'qemu' | 'lxc'; readonly vmid: number },
): Promise<boolean | null> {
  try {
    const response = await api.get(`${guestPath(node, kind, vmid)}/feature?feature=${feature}`);
    return featureResponse.safeParse(response).data?.hasFeature ?? null;
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}
