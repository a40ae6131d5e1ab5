import { guestLabel } from '../../../../contract/guestName.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { isLocalBridge, type NetworkAddress } from '../../../collect/guestConfigs/staticAddressIndex.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { addressesIn, addressesTakenAtOnce } from '../guards/duplicates/addressRisks.ts';
import { guardMessages } from '../guards/guardMessages.ts';
import type { GuestTransition } from './guestTransitions.ts';

/** Decides whether a duplicate address in a plan is an outage, because both guests will use it on one network. */

/** Returns the risk if a guest will take this address while the other one uses it; otherwise `null`. */
export async function findCollision(
  address: string,
  [guest, other]: readonly [GuestTransition, GuestTransition],
  steps: readonly OperationStep[],
  probe: ClusterProbe,
): Promise<ExplainedFinding | null> {
  const isStarted = ({ vmid, before, after }: GuestTransition): boolean =>
    steps.some((step) => step.vmid === vmid && step.operation === 'start') ||
    (before === null && after.config?.onboot === '1');
  const keepsRunning = ({ isRunning, before, powerChange }: GuestTransition): boolean =>
    before !== null && isRunning && powerChange !== 'stop';
  const allOf = ({ kind, after }: GuestTransition): NetworkAddress[] => addressesIn(kind, after.config ?? {});
  const taken = keepsRunning(guest)
    ? addressesTakenAtOnce(guest.kind, guest.before?.config ?? {}, guest.after.config ?? {})
    : isStarted(guest)
      ? allOf(guest)
      : [];
  const used = keepsRunning(other) || isStarted(other) ? allOf(other).map(({ key }) => key) : [];
  const shared = taken.find((each) => each.address === address && used.includes(each.key));
  if (shared === undefined) return null;
  const { node } = guest.after;
  return node === other.after.node || !(await isLocalBridge(probe.api, node, shared.bridge))
    ? guardMessages.addressTaken.finding({ guest: guestLabel(other), address, bridge: shared.bridge })
    : null;
}
