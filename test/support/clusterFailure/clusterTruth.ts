import { isRunning } from '../alarmSimulation/truthChecks.ts';
import type { WatchedCluster } from '../alarmSimulation/watchedCluster.ts';

/** What really runs in a simulated cluster, and whether a request could show it. It shares no logic with the product. */

export interface NodeTruth {
  readonly name: string;
  /** An isolated node runs without quorum. */
  readonly state: 'member' | 'isolated' | 'dead';
  /** Whether the node responds, or a responding node with quorum reports its true state. */
  readonly isReadable: boolean;
}

export interface GuestTruth {
  readonly vmid: number;
  readonly node: string;
  readonly isRunning: boolean;
  readonly isReadable: boolean;
}

export interface ClusterTruth {
  /** Whether any of the aggregator's addresses responds. */
  readonly isReachable: boolean;
  readonly nodes: readonly NodeTruth[];
  readonly guests: readonly GuestTruth[];
}

/** Returns the current truth. It finds out what is readable by trying the aggregator's addresses. */
export async function readTruth(cluster: WatchedCluster): Promise<ClusterTruth> {
  const { quorate, nodes: simNodes, store } = cluster.actualState;
  const statuses = await Promise.allSettled(
    cluster.endpoints.map((endpoint) => endpoint.get('/cluster/status')),
  );
  const endpoints = cluster.endpoints.filter((_, index) => statuses[index]?.status === 'fulfilled');
  const seesMembers = statuses.some(
    ({ status }, index) => status === 'fulfilled' && cluster.node(index).member,
  );
  const nodes: NodeTruth[] = [];
  const reporting = new Set<string>();
  for (const { name, power, member } of simNodes.values()) {
    const state = power !== 'on' ? 'dead' : member && quorate ? 'member' : 'isolated';
    const isListed = seesMembers && (state === 'dead' ? quorate : member);
    const responds =
      !isListed &&
      (await Promise.any(endpoints.map((endpoint) => endpoint.get(`/nodes/${name}/qemu`))).then(
        () => true,
        () => false,
      ));
    nodes.push({ name, state, isReadable: isListed || responds });
    if (isListed || responds) reporting.add(name);
  }
  const guests = cluster.guests.map((guest) => {
    const node = store.guestNodes.get(guest.vmid) ?? '';
    return { vmid: guest.vmid, node, isRunning: isRunning(cluster, guest), isReadable: reporting.has(node) };
  });
  return { isReachable: endpoints.length > 0, nodes, guests };
}
