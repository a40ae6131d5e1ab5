import type { IntentDiff } from '../../../../contract/intent/diff.ts';
import { guestPayloadSchema } from '../../../../contract/intent/guestPayload.ts';
import type { GuestMembership } from '../../../../contract/intent/haEntries.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { addedFinding } from '../../checks/documentEntries/unappliedFindings.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import type { CheckResult } from '../../checks/findings/checkResult.ts';
import { addedSettings, type NamedSetting } from '../../checks/settings/baseline.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { haDefaults, liveHaSettings } from './liveHaEntries.ts';

/** Compares the pool and the HA settings of a guest with the baseline of its entry. */

const scopeSchema = guestPayloadSchema.pick({ baseline: true, complete: true, unmanaged: true }).loose();

/** Returns the pool of a guest, its HA resource, and the HA settings that differ from their defaults. */
export function membershipSettings(
  facts: ClusterFacts,
  { kind, vmid }: Pick<GuestAddress, 'kind' | 'vmid'>,
): NamedSetting[] {
  const pool = facts.guests.get(vmid)?.pool;
  const resource = facts.ha.resources?.find(({ sid }) => sid === haSid(kind, vmid));
  const ha = liveHaSettings(resource);
  return [
    ...(pool ? [{ name: 'pool', value: pool }] : []),
    ...(resource ? [{ name: 'ha', value: ha.state?.toString() ?? null }] : []),
    ...Object.entries(ha).flatMap(([key, value]) =>
      key in haDefaults && value !== haDefaults[key]
        ? { name: `ha.${key}`, parent: 'ha', value: value?.toString() ?? null }
        : [],
    ),
  ];
}

/** Names the pool and the HA settings that a guest has gained since its export. */
export function addedMembershipFindings(
  { pool, ha }: GuestMembership,
  payload: IntentDiff['payload'],
  vmid: number,
  facts: ClusterFacts,
): CheckResult[] {
  const guest = facts.guests.get(vmid);
  const scope = scopeSchema.safeParse(payload).data;
  if (guest === undefined || scope?.baseline === undefined) return [];
  const listed = [
    ...(pool === undefined ? [] : ['pool']),
    ...(ha === undefined ? [] : ['ha', ...Object.keys(ha).map((key) => `ha.${key}`)]),
  ];
  const reset = ha?.state === 'unmanaged' ? ['ha'] : [];
  return addedSettings({ ...scope, reset }, membershipSettings(facts, guest), listed).map(addedFinding);
}
