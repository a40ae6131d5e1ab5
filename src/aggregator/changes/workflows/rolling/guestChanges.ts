import type { Message } from '../../../../base/messageCatalog.ts';
import type { Leftover } from '../../../../contract/rolling/rollingUpdate.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { type LiveState, readActiveVmids } from './liveState.ts';
import { rollingMessages as messages } from './rollingMessages.ts';
import { type GuestGroup, guestParams } from './rollingState.ts';

/** Compares the location and state of every guest at the end of a rolling update with those at its start. */

const unknownStatus = 'unknown';

/** Reads where all guests are and whether they run. The guests of a node that does not respond are `unknown`. */
export async function readGuestGroups(api: ClusterApi, { facts, probe }: LiveState): Promise<GuestGroup[]> {
  const byNode = facts.nodes.map(async ({ name: node, online }) => {
    // The cluster's resource list can be ten seconds behind the node.
    const active = online === false ? null : await orNull(readActiveVmids(api, node));
    const statusOf = async ({ vmid, kind, status }: GuestFacts): Promise<string> => {
      if (active === null) return unknownStatus;
      if (!active.has(vmid)) return 'stopped';
      if (kind === 'lxc' || status === 'running') return 'running';
      return (await orNull(probe.guestStatus(node, kind, vmid)))?.qmpstatus ?? unknownStatus;
    };
    const groups = new Map<string, GuestGroup>();
    for (const guest of facts.guests.values()) {
      if (guest.node !== node) continue;
      const status = await statusOf(guest);
      const group = groups.get(status) ?? { node, status, vmids: [] };
      group.vmids.push(guest.vmid);
      groups.set(status, group);
    }
    return [...groups.values()];
  });
  return (await Promise.all(byNode)).flat();
}

/** Lists each difference from the start, whatever caused it, and the nodes whose guests could not be compared. */
export async function findGuestChanges(
  initial: readonly GuestGroup[],
  api: ClusterApi,
  live: LiveState,
): Promise<Leftover[]> {
  const groups = await readGuestGroups(api, live);
  const groupOf = new Map(groups.flatMap((group) => group.vmids.map((vmid) => [vmid, group] as const)));
  const uncheckedNodes = new Set<string>();
  const changes: Leftover[] = [];
  for (const { node, status: before, vmids } of initial)
    for (const vmid of vmids) {
      const report = (kind: Leftover['kind'], message: Message) =>
        changes.push({ kind, node, vmid, message, command: null });
      const guest = live.facts.guests.get(vmid);
      const now = groupOf.get(vmid);
      if (guest === undefined || now === undefined) {
        report('guest_removed', messages.guestRemoved.message({ vmid, node }));
        continue;
      }
      const params = { ...guestParams(guest), node: now.node, before, status: now.status };
      if (now.node !== node)
        report('guest_moved', messages.guestMoved.message({ ...params, node, current: now.node }));
      if (now.status === before || before === unknownStatus) continue;
      if (now.status === unknownStatus) uncheckedNodes.add(now.node);
      else
        report(
          now.status === 'running' ? 'guest_started' : 'guest_stopped',
          messages.guestStateChanged.message(params),
        );
    }
  return [
    ...changes,
    ...[...uncheckedNodes].map((node) =>
      uncheckedLeftover(node, messages.nodeGuestsUnchecked.message({ node })),
    ),
  ];
}

/** Returns the leftover for something that could not be read. */
export function uncheckedLeftover(node: string | null, message: Message): Leftover {
  return { kind: 'unchecked', node, vmid: null, message, command: null };
}
