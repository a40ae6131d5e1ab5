import type { RollingMode } from '../../../../contract/rolling/rollingPreview.ts';
import type { HaOptions } from '../../../../pve/datacenterOptions.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import { requestedHaState, stoppedHaGuests } from '../../checks/guards/nodes/stoppedGuests.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { LiveHaRules } from '../../facts/cluster/liveHaRules.ts';
import type { GuestState, NodeState } from './rollingState.ts';

/** Decides whether a node must be in HA maintenance mode while a rolling update works on it. */

/**
 * - `rebalancing`: HA would refill the drained node.
 * - `failover`: HA would fence the node during a long boot, and reassign its stopped guests without their disks.
 * - `failback`: HA would move guests back before the reboot.
 * - `versions`: the policy `migrate` would move guests only after the update, to nodes with older packages.
 */
export type MaintenanceReason = 'rebalancing' | 'failover' | 'failback' | 'versions';

/** Returns why a node needs maintenance mode, or `null`. Options that could not be read count as the worst case. */
export function maintenanceReason(
  { name, guests }: Pick<NodeState, 'name' | 'guests'>,
  mode: RollingMode,
  facts: ClusterFacts,
  options: HaOptions | null,
): MaintenanceReason | null {
  if (facts.ha.resources?.length === 0) return null;
  if (options?.rebalances === true) return 'rebalancing';
  const policy = options?.shutdownPolicy ?? 'failover';
  const remaining = guests.filter(({ vmid }) => facts.guests.get(vmid)?.node === name);
  const keepsHaGuests =
    facts.ha.resources === null ||
    stoppedHaGuests(facts, name).length > 0 ||
    remaining.some((guest) => guest.action === 'shutdown' && requestedHaState(facts, guest) !== null);
  if (policy === 'failover' && keepsHaGuests) return 'failover';
  if (!remaining.some(({ action }) => action === 'ha')) return null;
  if (mode === 'update') return 'versions';
  return policy === 'migrate' ? null : 'failback';
}

/** Returns the guests that cannot move, but that HA would keep trying to move in maintenance mode. */
export function guestsToStopFirst(
  { name, guests }: Pick<NodeState, 'name' | 'guests'>,
  facts: ClusterFacts,
): GuestState[] {
  const rules = new LiveHaRules(facts);
  return guests.filter(({ action, kind, vmid }) => {
    const constraints = action === 'shutdown' ? rules.constraints(haSid(kind, vmid)) : null;
    if (constraints === null) return false;
    return (
      constraints.priorities === null || [...constraints.priorities.keys()].some((node) => node !== name)
    );
  });
}
