import * as z from 'zod';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { type PveGuestRow, parseResources } from '../../../pve/clusterResources.ts';
import { type PveGuestStatus, pveGuestStatus } from '../../../pve/guestDetail.ts';
import { type PendingConfig, parsePending } from '../../../pve/guestPending.ts';
import { pveFlag } from '../../../pve/values.ts';
import { type ClusterApi, guestPath } from '../intentCluster.ts';
import { isNumberFree } from './guestNumber.ts';

/** A guest's configuration now and after its next start. */
export type GuestState = PendingConfig;

/**
 * Reads what is in force and what waits for the next start. Proxmox saves a change before it applies it, so a change that was
 * refused or that a running guest cannot take is still here. Rejects with `HttpFailure`.
 */
export async function readGuestState(
  api: ClusterApi,
  node: string,
  kind: 'qemu' | 'lxc',
  vmid: number,
): Promise<GuestState> {
  const state = parsePending(await api.get(`${guestPath(node, kind, vmid)}/pending`));
  if (state !== null) return state;
  throw new HttpFailure(
    'unexpectedShape',
    node,
    `the configuration of ${kind}/${vmid} has another form than expected`,
  );
}

/** Where the cluster has a guest, by its list; `null` when it shows none of that number. Rejects with `HttpFailure`. */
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
  if (row === null && (await isNumberFree(api, vmid))) return null;
  throw new HttpFailure(
    'unexpectedShape',
    'the cluster',
    `it has a guest ${vmid} that it does not show; the token may lack VM.Audit on it`,
  );
}

/**
 * How a guest is, asked of the guest itself: `/cluster/resources` is up to 10 s old, and 5 minutes after a node was lost.
 * Rejects with `HttpFailure`.
 */
export async function readGuestStatus(
  api: ClusterApi,
  node: string,
  kind: 'qemu' | 'lxc',
  vmid: number,
): Promise<PveGuestStatus> {
  const parsed = pveGuestStatus.safeParse(await api.get(`${guestPath(node, kind, vmid)}/status/current`));
  if (parsed.success) return parsed.data;
  throw new HttpFailure(
    'unexpectedShape',
    node,
    `the status of ${kind}/${vmid} has another form than expected`,
  );
}

const featureAnswer = z.object({ hasFeature: pveFlag });

/** Whether the storages of a guest can do this; `null` when Proxmox does not say, and then its task will. */
export async function canDo(
  api: ClusterApi,
  feature: 'clone' | 'snapshot',
  { node, kind, vmid }: { readonly node: string; readonly kind: 'qemu' | 'lxc'; readonly vmid: number },
): Promise<boolean | null> {
  try {
    const answer = await api.get(`${guestPath(node, kind, vmid)}/feature?feature=${feature}`);
    return featureAnswer.safeParse(answer).data?.hasFeature ?? null;
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}
