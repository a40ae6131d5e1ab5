import { formatBytes, formatPercent } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { missingRightFor } from '../../ha/checks/hiddenParts.ts';
import { isNodeLost } from '../states/nodeStates.ts';
import { storageStateMessages } from '../states/storageStateMessages.ts';
import { labelMessages } from '../text/labelMessages.ts';
import type { FleetModel } from './fleetModel.ts';

/** The used and total amount of a resource. */
export interface Share {
  readonly used: number;
  readonly max: number;
}

/**
 * The capacity and usage of a cluster. A resource with incomplete data is `null`, because a partial sum would be
 * misleading.
 */
export interface ClusterCapacity {
  /** In cores. */
  readonly cpu: Share | null;
  /** In bytes. */
  readonly memory: Share | null;
  /** In bytes, for storages that hold guest disks. Shared storages are counted once. */
  readonly storage: Share | null;
}

/** Sums the capacity and usage of a cluster, excluding offline nodes. */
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

/** Returns the used fraction, or `null` if the total is zero. */
export function ratioOf({ used, max }: Share): number | null {
  return max <= 0 ? null : used / max;
}

/** Formats CPU usage: "34% of 96 cores". */
export function cpuText(share: Share | null): string | null {
  const ratio = share === null ? null : ratioOf(share);
  return share === null || ratio === null
    ? null
    : labelMessages.cpuUsage({ percent: formatPercent(ratio), cores: share.max });
}

/** Formats free space: "212 GiB free of 768 GiB". */
export function roomText(share: Share | null): string | null {
  return share === null
    ? null
    : storageStateMessages.freeSpace({
        free: formatBytes(share.max - share.used),
        total: formatBytes(share.max),
      });
}
