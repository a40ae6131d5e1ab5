import { formatBytes, formatPercent } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { missingRightFor } from '../../ha/checks/hiddenParts.ts';
import { isNodeLost } from '../states/nodeStates.ts';
import type { FleetModel } from './fleetModel.ts';

/** Something that a cluster has so much of. */
export interface Share {
  readonly used: number;
  readonly max: number;
}

/** What a cluster has and uses; a part that was not reported whole is `null`, because a sum without it would read as all. */
export interface ClusterCapacity {
  /** Cores. */
  readonly cpu: Share | null;
  /** Bytes. */
  readonly memory: Share | null;
  /** Bytes of storages for disks of guests, a shared one counted once. */
  readonly storage: Share | null;
}

/** Sums over nodes that are not lost: what a lost one has is of no use to anybody. */
export function clusterCapacity(model: FleetModel, clusterId: string): ClusterCapacity {
  const { ids } = model.index(clusterId);
  const nodes = [...ids.node]
    .flatMap((id) => model.node(id) ?? [])
    .filter((node) => isNodeLost(node) !== true);
  const storages = [...ids.storage]
    .flatMap((id) => model.storage(id) ?? [])
    .filter(({ content }) => content.includes('images') || content.includes('rootdir'))
    .filter(({ node }) => !model.isLost(clusterId, node));
  const cluster = model.cluster(clusterId);
  const isWhole = cluster !== undefined && missingRightFor(cluster, 'storages') === null;
  const ofNodes = (share: (node: ClusterNode) => Share | null): Share | null => sum(nodes.map(share));
  return {
    cpu: ofNodes(({ cpuRatio, maxCpu }) => shareOf(cpuRatio, maxCpu)),
    memory: ofNodes(({ memoryBytes, maxMemoryBytes }) =>
      memoryBytes === null || maxMemoryBytes === null ? null : { used: memoryBytes, max: maxMemoryBytes },
    ),
    storage: isWhole ? sum(storages.map(({ usedRatio, maxBytes }) => shareOf(usedRatio, maxBytes))) : null,
  };
}

function shareOf(ratio: number | null, max: number | null): Share | null {
  return ratio === null || max === null ? null : { used: ratio * max, max };
}

function sum(shares: readonly (Share | null)[]): Share | null {
  const reported = shares.filter((share) => share !== null);
  if (reported.length === 0 || reported.length < shares.length) return null;
  return reported.reduce((total, { used, max }) => ({ used: total.used + used, max: total.max + max }));
}

export function ratioOf({ used, max }: Share): number | null {
  return max <= 0 ? null : used / max;
}

/** "34 % of 96 cores". */
export function cpuText(share: Share | null): string | null {
  const ratio = share === null ? null : ratioOf(share);
  return share === null || ratio === null ? null : `${formatPercent(ratio)} of ${share.max} cores`;
}

/** "212 GiB free of 768 GiB". */
export function roomText(share: Share | null): string | null {
  return share === null ? null : `${formatBytes(share.max - share.used)} free of ${formatBytes(share.max)}`;
}
