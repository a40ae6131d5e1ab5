import { networkInterfaces } from 'node:os';
import { guestLabel } from '../../../../contract/guestName.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { parseGuestConfig } from '../../../../pve/guestConfig.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readMembership } from '../../facts/cluster/membership.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { preflightMessages } from '../feasibility/preflightMessages.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import type { Rules } from './rules.ts';

/** Recognizes the guest that this aggregator runs in. After stopping it, nothing could finish the run or start it again. */

/** Returns the MAC addresses of this machine, in upper case. */
export function readLocalMacAddresses(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((addresses = []) =>
      addresses.filter(({ internal }) => !internal).map(({ mac }) => mac.toUpperCase()),
    );
  } catch {
    // A sandbox can deny the netlink socket that lists the interfaces.
    return [];
  }
}

/** Returns the blocker for stopping a running guest, if the aggregator runs in it. Rejects with `HttpFailure`. */
export async function ownGuestBlocker(
  api: ClusterApi,
  { node, kind, vmid }: GuestAddress,
): Promise<CheckResult | null> {
  const addresses = (await api.localMacAddresses?.()) ?? [];
  if (addresses.length === 0) return null;
  const { name, nics } = parseGuestConfig(
    await pveApi.guestConfig.read(api, { node, kind, vmid, current: 1 }),
  );
  // A restored copy can have the same address while its network is disconnected.
  return nics.some(({ mac, isConnected }) => isConnected && mac !== null && addresses.includes(mac))
    ? blocked('own_guest', preflightMessages.ownGuest({ guest: guestLabel({ kind, vmid, name }) }))
    : null;
}

/** The rules for stopping or pausing a guest. */
export const stopRules = {
  async hostsAggregator({ probe, guest }) {
    const { api } = probe;
    if (((await api.localMacAddresses?.()) ?? []).length === 0) return null;
    const { node, kind, vmid } = guest;
    const state = await orNull(probe.guestStatus(node, kind, vmid));
    // An HA state can also be set for a guest on an offline node, which cannot be the aggregator's.
    if (state === null && (await readMembership(api)).offlineNodes.has(node)) return null;
    return state?.status !== 'stopped' && ownGuestBlocker(api, guest);
  },
} satisfies Rules<{ readonly probe: ClusterProbe; readonly guest: GuestAddress }>;
