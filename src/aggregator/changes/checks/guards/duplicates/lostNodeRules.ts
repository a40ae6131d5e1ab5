import { isIsolated } from '../../../../../domain/states/nodeStates.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { type Membership, readMembership } from '../../../facts/cluster/membership.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { guardMessages as messages } from '../guardMessages.ts';
import { firstRefusal, type Refusal, type Rules, refuse } from '../rules.ts';

/** Keeps a guest from running on a second node while its former node could still write to the same disks. */

/** A request that Proxmox forwards to a dead node would otherwise wait for 30s. */
const timeoutMs = 5_000;

interface LostNode extends Membership {
  readonly api: ClusterApi;
  readonly node: string;
}

/** Corosync lists an isolated node exactly as a dead one, so the node itself is asked too. */
export const lostNodeRules = {
  noQuorum: ({ isQuorate, node }) =>
    isQuorate !== true && refuse('no_quorum', messages.lostNodeUndecided({ node }), messages.regainQuorum()),
  member: ({ offlineNodes, node }) =>
    !offlineNodes.has(node) &&
    refuse('node_online', messages.lostNodeIsMember({ node }), messages.checkGuestsOnNode({ node })),
  responds: async ({ api, node }) =>
    (await mayRespond(api, node)) &&
    refuse('node_responds', messages.lostNodeResponds({ node }), messages.powerOffLostNode({ node })),
} satisfies Rules<LostNode>;

/** Returns why no other node may use the disks of a node's guests now, or `null`. Rejects with `HttpFailure`. */
export async function guardLostNode(api: ClusterApi, node: string): Promise<Refusal | null> {
  return firstRefusal(lostNodeRules, { ...(await readMembership(api)), api, node });
}

/**
 * Returns why a guest that a recovery has moved must not start: its former node responds, and has not booted since a
 * person confirmed it as off. Proxmox no longer lists the process that may still run there. Rejects with `HttpFailure`.
 */
export async function guardFormerNode(probe: ClusterProbe, vmid: number): Promise<Refusal | null> {
  const { copySources: sources } = probe.api;
  if (sources === undefined) return null;
  for (const { vmid: moved, from, atMs } of await sources.listMoves(sources.ownKey)) {
    const node = sources.recordsOf(sources.ownKey)?.nodes.find(({ name }) => name === from);
    if (moved !== vmid || node === undefined || (node.bootedAtMs ?? 0) > atMs) continue;
    if (node.online !== true && !isIsolated(node)) continue;
    const guest = (await probe.facts()).guests.get(vmid);
    if (guest?.node == null || guest.node === node.name) continue;
    if ((await probe.guestStatus(guest.node, guest.kind, vmid)).status === 'running') return null;
    const place = { node: node.name };
    return refuse('other_copy_active', messages.neverOff(place), messages.rebootFormerNode(place));
  }
  return null;
}

/** Every token may read a node's version, and only the node itself answers that request. */
async function mayRespond(api: ClusterApi, node: string): Promise<boolean> {
  if (isIsolated(api.knownHardware?.()?.nodes.find(({ name }) => name === node))) return true;
  const path = pveApi.nodeVersion.path({ node });
  const replies = await Promise.allSettled(
    api.getByEveryRoute?.(node, path, timeoutMs) ?? [api.get(path, timeoutMs)],
  );
  return replies.some((reply) => reply.status === 'fulfilled' || !isSilence(reply.reason));
}

/**
 * pveproxy reports a node that it cannot reach with 595 and above, and a refused connection shows a running machine. A
 * node that has restarted since the loss may lack the other's address. Any other error may be the node's own reply.
 */
function isSilence(error: unknown): boolean {
  if (!(error instanceof HttpFailure)) throw error;
  if (error.httpStatus === null) return error.code !== 'unexpectedShape';
  if (error.httpStatus >= 595) return !/refused/i.test(error.message);
  return /hostname lookup '.*' failed/.test(error.message);
}
