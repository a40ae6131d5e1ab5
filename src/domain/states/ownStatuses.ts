import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';

/** Combines what the nodes without quorum or statistics report about their own guests. */

export type OwnStatus = 'running' | 'stopped';

/** Statuses by `<node>/<VMID>`. */
export type OwnStatuses = Readonly<Record<string, OwnStatus>>;

/** Indexes the reports. A node without quorum still lists a guest as stopped that HA has restarted on another node. */
export function ownStatuses(nodes: readonly ClusterNode[]): OwnStatuses {
  const running = new Set(nodes.flatMap(({ ownReport }) => ownReport?.runningVmids ?? []));
  return Object.fromEntries(
    nodes.flatMap(({ name, ownReport }) =>
      [...(ownReport?.runningVmids ?? []), ...(ownReport?.stoppedVmids ?? [])].map((vmid) => [
        `${name}/${vmid}`,
        running.has(vmid) ? 'running' : 'stopped',
      ]),
    ),
  );
}

/** The statuses that say no more than a node's own list, in which a paused or halted VM is `running`. */
const plainStatuses: ReadonlySet<string | null> = new Set(['running', 'stopped', 'unknown', null]);

/** Returns a guest's status according to the nodes themselves, or `undefined` if they do not show it. */
export function ownStatusOf(guest: Guest | undefined, statuses: OwnStatuses): OwnStatus | undefined {
  if (guest === undefined) return undefined;
  const status = statuses[`${guest.node}/${guest.vmid}`];
  return status === 'running' && !plainStatuses.has(guest.status) ? undefined : status;
}
