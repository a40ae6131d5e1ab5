import type { SimNode } from '../../../src/simulator/world/model.ts';
import { createRandom } from '../../../src/simulator/world/random.ts';
import { toClusterOptions } from '../alarmLifecycle/siteOptions.ts';
import { WatchedCluster } from '../alarmSimulation/watchedCluster.ts';

/** Chooses a cluster and its failures from a seed, and applies them to the simulator. */

interface Failure {
  readonly changes?: Partial<SimNode>;
  readonly power?: 'off' | 'reset';
  readonly needsCluster?: true;
}

const failures = {
  powerOff: { power: 'off' },
  reset: { power: 'reset' },
  allLinks: { changes: { isolated: true, isManagementLinkDown: true }, needsCluster: true },
  corosyncLink: { changes: { isCorosyncLinkDown: true }, needsCluster: true },
  corosyncStopped: { changes: { stoppedServices: ['corosync'] }, needsCluster: true },
  bootWithoutCorosync: { changes: { stoppedServices: ['corosync'] }, power: 'reset', needsCluster: true },
  managementLink: { changes: { isManagementLinkDown: true } },
  pveproxy: { changes: { stoppedServices: ['pveproxy'] } },
  pvedaemon: { changes: { stoppedServices: ['pvedaemon'] } },
  pvestatd: { changes: { isPvestatdStopped: true } },
} satisfies Record<string, Failure>;
export type FailureKind = keyof typeof failures;

/** A cluster with two guests on each node. */
export interface ClusterPlan {
  readonly nodes: number;
  readonly addressing: 'firstNode' | 'everyNode';
  /** How many guests HA manages. */
  readonly ha?: number;
  readonly hasQdevice?: boolean;
  readonly hasReplicas?: boolean;
}

export interface FailurePlan extends ClusterPlan {
  readonly seed: number;
  /** Whether the aggregator starts only after the failures. */
  readonly isColdStart: boolean;
  /** What happens to replicated guests shortly before the failure. */
  readonly lastChange: 'none' | 'sync' | 'addedDisk';
  readonly failures: readonly { readonly kind: FailureKind; readonly node: number }[];
}

/** Plans a failure of one node, different failures of two, or the same failure of all. */
export function planFailure(seed: number): FailurePlan {
  const random = createRandom(seed).fork('failure');
  const nodes = random.pick([1, 2, 2, 3, 3, 3, 4, 5]);
  const kinds = (Object.keys(failures) as FailureKind[]).filter(
    (kind) => nodes > 1 || !('needsCluster' in failures[kind]),
  );
  const count = random.pick([1, 1, 1, 2, 5]);
  const commonKind = count > 2 ? random.pick(kinds) : null;
  return {
    seed,
    nodes,
    addressing: random.pick(['firstNode', 'everyNode'] as const),
    ha: nodes > 1 ? random.pick([0, nodes]) : 0,
    hasQdevice: nodes % 2 === 0 && random.next() < 0.6,
    hasReplicas: nodes > 1 && random.next() < 0.3,
    isColdStart: random.next() < 0.25,
    failures: random
      .shuffle([...Array(nodes).keys()])
      .slice(0, count)
      .map((node) => ({ node, kind: commonKind ?? random.pick(kinds) })),
    lastChange: random.pick(['none', 'sync', 'addedDisk'] as const),
  };
}

/** Builds a healthy cluster. Polling begins with `startNotifying`. */
export function buildCluster({
  nodes,
  addressing,
  ha = 0,
  hasQdevice,
  hasReplicas,
}: ClusterPlan): WatchedCluster {
  const replications = [...Array(ha).keys()].flatMap((home) =>
    [...Array(nodes).keys()].flatMap((node) =>
      node === home ? [] : { guest: 100 + home, target: `sim-n0${node + 1}` },
    ),
  );
  const cluster = new WatchedCluster({
    ...toClusterOptions({
      nodes,
      addressing,
      ha,
      guests: 2 * nodes,
      ...(hasReplicas && { storage: 'local-zfs', replications }),
    }),
    startsIdle: true,
  });
  if (hasQdevice) cluster.command((behavior, nowMs) => behavior.setQdevice('connected', nowMs));
  return cluster;
}

/** Starts a failure of the node at this position. */
export function breakNode(cluster: WatchedCluster, position: number, kind: FailureKind): void {
  const { changes, power }: Failure = failures[kind];
  const { name } = Object.assign(cluster.node(position), changes);
  cluster.command((behavior, nowMs) => {
    if (power !== undefined) behavior.setNodePower(name, false, nowMs);
    if (power === 'reset') behavior.setNodePower(name, true, nowMs);
  });
}

/** Ends every failure of the node at this position. */
export function repairNode(cluster: WatchedCluster, position: number): void {
  const { name } = Object.assign(cluster.node(position), {
    isolated: false,
    isCorosyncLinkDown: false,
    isManagementLinkDown: false,
    isPvestatdStopped: false,
    stoppedServices: [],
  });
  cluster.command((behavior, nowMs) => behavior.setNodePower(name, true, nowMs));
}
