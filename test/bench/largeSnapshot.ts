import type { ClusterSnapshot } from '../../src/ha/prediction/clusterSnapshot.ts';
import { buildCluster, buildGuest, buildMaster, buildNode, buildResource } from '../support/fleetBuilders.ts';

export const nodeCount = 32;
export const resourceCount = 5_000;
export const nodeNames = Array.from({ length: nodeCount }, (_, index) => `pve${index + 1}`);

/** Builds a cluster with many nodes, whose guests are all HA resources without rules. */
export function largeSnapshot(scheduler: 'basic' | 'static'): ClusterSnapshot {
  const placements = Array.from({ length: resourceCount }, (_, index) => ({
    vmid: 100 + index,
    node: nodeNames[index % nodeCount] ?? '',
  }));
  return {
    cluster: buildCluster('prod', {
      quorum: { votes: nodeCount, neededVotes: nodeCount / 2 + 1 },
      master: buildMaster({ scheduler }),
    }),
    nodes: nodeNames.map((name) => buildNode(name, { haState: 'online', votes: 1 })),
    groups: [],
    rules: [],
    resources: placements.map(({ vmid, node }) =>
      buildResource(vmid, { node, crmState: 'started', requestState: 'started', group: null }),
    ),
    guests: placements.map(({ vmid, node }) => buildGuest(vmid, { node, maxCpu: 1 + (vmid % 8) })),
  };
}
