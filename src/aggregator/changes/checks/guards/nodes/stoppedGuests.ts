import { forEachBounded } from '../../../../../base/forEachBounded.ts';
import { formatNameList } from '../../../../../base/format.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { RankedMessage } from '../../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { readFlag } from '../../../../../pve/values.ts';
import type { ClusterFacts, GuestFacts } from '../../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { haSid } from '../../feasibility/haConsequences.ts';
import { outageMessages as messages } from './outageMessages.ts';

/** Finds the stopped guests that an outage of their node will start or move. */

/** A stopped guest that starts at boot. `isCertain` is false if its configuration could not be read. */
export type BootGuest = GuestFacts & { readonly isCertain: boolean };

const maxConcurrentReads = 4;
const maxNames = 20;

/** Returns the requested HA state of a guest, or `null` if HA does not manage it. */
export function requestedHaState(
  { ha }: ClusterFacts,
  { kind, vmid }: Pick<GuestFacts, 'kind' | 'vmid'>,
): string | null {
  const resource = ha.resources?.find(({ sid }) => sid === haSid(kind, vmid));
  return resource === undefined || resource.state === 'ignored' ? null : (resource.state ?? 'started');
}

/** Returns the stopped HA guests of a node. HA recovers them too if it fences the node, unless they are disabled. */
export function stoppedHaGuests(facts: ClusterFacts, node: string): GuestFacts[] {
  return [...facts.guests.values()].filter(
    (guest) => guest.node === node && requestedHaState(facts, guest) === 'stopped',
  );
}

/**
 * Returns the stopped guests that Proxmox will start when their node boots. It skips templates and HA guests. Rejects
 * with `HttpFailure`.
 *
 * @param isStopped defaults to the state in the cluster's resource list.
 */
export async function readBootGuests(
  probe: ClusterProbe,
  node: string,
  isStopped = ({ status }: GuestFacts): boolean => status === 'stopped',
): Promise<BootGuest[]> {
  const facts = await probe.facts();
  const candidates = [...facts.guests.values()].filter(
    (guest) =>
      guest.node === node && !guest.template && isStopped(guest) && requestedHaState(facts, guest) === null,
  );
  const found: BootGuest[] = [];
  await forEachBounded(candidates, maxConcurrentReads, async (guest) => {
    const config = await orNull(probe.guestConfig(node, guest.kind, guest.vmid));
    if (config === null || readFlag(config.values.onboot) === true)
      found.push({ ...guest, isCertain: config !== null });
  });
  return found.sort((a, b) => a.vmid - b.vmid);
}

/** Returns the warnings that name these guests. */
export function bootWarnings(guests: readonly BootGuest[], node: string): RankedMessage[] {
  return [true, false].flatMap((isCertain) => {
    const named = guests.filter((guest) => guest.isCertain === isCertain);
    const params = { node, count: named.length, guests: formatGuests(named) };
    return named.length === 0
      ? []
      : (isCertain ? messages.startAtBoot : messages.mayStartAtBoot).ranked(params);
  });
}

/** Formats a list of guests for a message. */
export function formatGuests(guests: readonly Parameters<typeof guestLabel>[0][]): string {
  return formatNameList(guests.map(guestLabel), maxNames);
}
