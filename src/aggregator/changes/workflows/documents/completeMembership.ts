import type { IntentDiff } from '../../../../contract/intent/diff.ts';
import type { GuestMembership } from '../../../../contract/intent/haEntries.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import type { CheckedEntry } from '../../checks/findings/checkResult.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { haDefaults, liveHaSettings } from './liveHaEntries.ts';
/** Adds what a complete entry means by omitting its pool or HA settings: no pool, no HA, and Proxmox's defaults. */
export function completeMembership(
  listed: GuestMembership,
  payload: IntentDiff['payload'],
  { kind, vmid }: CheckedEntry,
  facts: ClusterFacts,
): GuestMembership {
  const guest = facts.guests.get(vmid ?? 0);
  if (payload?.complete !== true || guest === undefined || kind === 'unknown') return listed;
  const isManaged = (name: string): boolean =>
    !(Array.isArray(payload.unmanaged) && payload.unmanaged.includes(name));
  const membership = { ...listed };
  if (isManaged('pool')) membership.pool ??= '';
  if (!isManaged('ha')) return membership;
  if (listed.ha === undefined || listed.ha.state === 'unmanaged')
    return { ...membership, ha: { state: 'unmanaged' } };
  const resource = facts.ha.resources?.find(({ sid }) => sid === haSid(kind, guest.vmid));
  const resets = Object.entries(liveHaSettings(resource)).flatMap(([key, value]) =>
    key in haDefaults && value !== haDefaults[key] && isManaged(`ha.${key}`) ? [[key, haDefaults[key]]] : [],
  );
  return { ...membership, ha: { ...Object.fromEntries(resets), ...listed.ha } };
}
