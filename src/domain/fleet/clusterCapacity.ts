import { formatBytes, formatPercent } from '../../base/format.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { freeBytesOf } from '../../contract/model/storage/storageRisk.ts';
import { missingPrivilegeFor } from '../../ha/checks/missingPrivileges.ts';
import { isNodeOffline } from '../states/nodeStates.ts';
import { storageStateMessages } from '../states/storageStateMessages.ts';
import { labelMessages } from '../text/labelMessages.ts';
import type { FleetModel } from './fleetModel.ts';

/** Sums and formats the capacity and usage of a cluster. */

/** The used and total amount of a resource. */
export interface Usage {
  readonly used: number;
  readonly max: number;
  /** Present where not all of the unused amount is available. */
  readonly free?: number;
}

/**
 * The capacity and usage of a cluster. A resource with incomplete data is `null`, because a partial sum would be
 * misleading.
 */
export interface ClusterCapacity {
  /** In cores. */
  readonly cpu: Usage | null;
  /** In bytes. */
  readonly memory: Usage | null;
  /** In bytes, for storages that hold guest disks. Shared storages are counted once. */
  readonly storage: Usage | null;
}

/** Sums the capacity and usage of a cluster, excluding offline nodes. */
export function clusterCapacity(model: FleetModel, clusterId: string): ClusterCapacity {
  const { ids } = model.index(clusterId);
  const nodes = [...ids.node]
    .flatMap((id) => model.node(id) ?? [])
    .filter((node) => isNodeOffline(node) !== true);
  const storages = [...ids.storage]
    .flatMap((id) => model.storage(id) ?? [])
    .filter(({ content }) => content.includes('images') || content.includes('rootdir'))
    .filter(({ node }) => !model.isOffline(clusterId, node));
  const cluster = model.cluster(clusterId);
  const canSeeAllStorages = cluster !== undefined && missingPrivilegeFor(cluster, 'storages') === null;
  const sumOverNodes = (usage: (node: ClusterNode) => Usage | null): Usage | null => sum(nodes.map(usage));
  return {
    cpu: sumOverNodes(({ cpuRatio, maxCpu }) => usageOf(cpuRatio, maxCpu)),
    memory: sumOverNodes(({ memoryBytes, maxMemoryBytes }) =>
      memoryBytes === null || maxMemoryBytes === null ? null : { used: memoryBytes, max: maxMemoryBytes },
    ),
    storage: canSeeAllStorages ? sumStorages(storages) : null,
  };
}

function sumStorages(storages: readonly ClusterStorage[]): Usage | null {
  const usage = sum(storages.map(({ usedRatio, maxBytes }) => usageOf(usedRatio, maxBytes)));
  return (
    usage && { ...usage, free: storages.reduce((total, storage) => total + (freeBytesOf(storage) ?? 0), 0) }
  );
}

/** Returns the amount that is still available. */
export function freeOf({ used, max, free }: Usage): number {
  return free ?? max - used;
}

function usageOf(ratio: number | null, max: number | null): Usage | null {
  return ratio === null || max === null ? null : { used: ratio * max, max };
}

function sum(usages: readonly (Usage | null)[]): Usage | null {
  const reported = usages.filter((usage) => usage !== null);
  if (reported.length === 0 || reported.length < usages.length) return null;
  return reported.reduce((total, { used, max }) => ({ used: total.used + used, max: total.max + max }));
}

/** Returns the used fraction, or `null` if the total is zero. */
export function ratioOf({ used, max }: Usage): number | null {
  return max <= 0 ? null : used / max;
}

/** Formats CPU usage: "34% of 96 cores". */
export function cpuText(usage: Usage | null): string | null {
  const ratio = usage === null ? null : ratioOf(usage);
  return usage === null || ratio === null
    ? null
    : labelMessages.cpuUsage({ percent: formatPercent(ratio), cores: usage.max });
}

/** Formats free space: "212 GiB free of 768 GiB". */
export function freeCapacityText(usage: Usage | null): string | null {
  return usage === null
    ? null
    : storageStateMessages.freeSpace({
        free: formatBytes(freeOf(usage)),
        total: formatBytes(usage.max),
      });
}
