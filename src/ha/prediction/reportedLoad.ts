import type { Guest } from '../../contract/model/guests/guest.ts';
import { missingDataMessages } from '../checks/missingDataMessages.ts';
import type { LoadMetrics } from '../haEnvironment.ts';
import { compareCodeUnits } from '../haRecords.ts';
import { type ClusterSnapshot, isIgnored } from './clusterSnapshot.ts';
import { guestsBySid, sidOf } from './guestIds.ts';

/** Converts a cluster snapshot to the load metrics that HA's schedulers use in a prediction. */

/**
 * Provides the load schedulers with the reported node capacity, guest sizes and guest usage. Unreported values are
 * omitted, and a running service without metrics counts as idle. Guests are indexed on first use.
 */
export function toLoadMetrics(snapshot: ClusterSnapshot): LoadMetrics {
  const { nodes, guests } = snapshot;
  let otherGuests: ReadonlyMap<string, number> | undefined;
  let index: ReadonlyMap<string, Guest> | undefined;
  const guestOf = (sid: string): Guest | undefined => {
    index ??= guestsBySid(guests);
    return index.get(sid);
  };
  return {
    capacityOf: (name) => {
      const node = nodes.find((candidate) => candidate.name === name);
      return { maxcpu: node?.maxCpu ?? null, maxmem: node?.maxMemoryBytes ?? null };
    },
    staticStatsOf: (sid) => {
      const { maxCpu = null, maxMemoryBytes = null } = guestOf(sid) ?? {};
      return maxCpu === null || maxMemoryBytes === null ? {} : { maxcpu: maxCpu, maxmem: maxMemoryBytes };
    },
    dynamicStatsOf: (sid) => {
      const { cpuRatio, maxCpu, memoryBytes } = guestOf(sid) ?? {};
      return { cpu: (cpuRatio ?? 0) * (maxCpu ?? 0), mem: memoryBytes ?? 0 };
    },
    isRunning: (sid, node) => {
      const guest = guestOf(sid);
      return guest?.status === 'running' && guest.node === node;
    },
    countOtherGuests: () => {
      otherGuests ??= countOtherGuests(snapshot);
      return otherGuests;
    },
    logError: () => undefined,
    logWarning: () => undefined,
  };
}

function countOtherGuests({ cluster, guests, resources }: ClusterSnapshot): Map<string, number> {
  const counts = new Map<string, number>();
  // The API does not report the HA manager's version. The fencing status came with 5.1.3, one version after this count.
  if (cluster.fencing.state === 'unsupported') return counts;
  const managed = new Set(resources.map(({ sid }) => sid));
  for (const guest of guests)
    if (guest.status === 'running' && guest.node !== null && !managed.has(sidOf(guest)))
      counts.set(guest.node, (counts.get(guest.node) ?? 0) + 1);
  return counts;
}

/** Returns the reasons why the predicted load comparison may differ from HA's. The list is empty if it is exact. */
export function schedulerCaveats(snapshot: ClusterSnapshot): string[] {
  const { scheduler } = snapshot.cluster.master;
  if (snapshot.resources.length === 0) return [];
  switch (scheduler) {
    case 'basic':
      return [];
    case 'unknown':
      return [missingDataMessages.schedulerMissing()];
    case 'static':
      return [...nodeCaveats(snapshot), ...guestCaveats(snapshot)];
    case 'dynamic':
      return [
        missingDataMessages.dynamicLoadApproximated(),
        ...nodeCaveats(snapshot),
        ...guestCaveats(snapshot),
      ];
  }
}

function nodeCaveats({ nodes, cluster }: ClusterSnapshot): string[] {
  const unreportedNodes = nodes
    .filter(
      ({ online, maxCpu, maxMemoryBytes }) => online === true && (maxCpu === null || maxMemoryBytes === null),
    )
    .map(({ name }) => name)
    .sort(compareCodeUnits);
  if (unreportedNodes.length === 0) return [];
  const format =
    cluster.master.scheduler === 'static'
      ? missingDataMessages.nodeSizeMissingStatic
      : missingDataMessages.nodeSizeMissingDynamic;
  return [format({ nodes: unreportedNodes.join(', ') })];
}

function guestCaveats({ nodes, guests, resources }: ClusterSnapshot): string[] {
  const guestBySid = guestsBySid(guests);
  const cores = new Map(nodes.map(({ name, maxCpu }) => [name, maxCpu]));
  const haveEqualCores = new Set(cores.values()).size <= 1;
  let unreportedCount = 0;
  let unlimitedCount = 0;
  for (const resource of resources) {
    if (isIgnored(resource)) continue;
    const guest = guestBySid.get(resource.sid);
    if (guest === undefined || guest.maxCpu === null || guest.maxMemoryBytes === null) unreportedCount += 1;
    else if (!haveEqualCores && mayBeUnlimited(guest, cores)) unlimitedCount += 1;
  }
  return [
    ...(unreportedCount === 0 ? [] : [missingDataMessages.resourceSizeMissing({ count: unreportedCount })]),
    ...(unlimitedCount === 0 ? [] : [missingDataMessages.coreLimitUnknown({ count: unlimitedCount })]),
  ];
}

/**
 * Returns whether a container may have no CPU limit. Proxmox reports such a container with all cores of its current
 * node, but the scheduler counts all cores of the target node.
 */
function mayBeUnlimited({ kind, node, maxCpu }: Guest, cores: ReadonlyMap<string, number | null>): boolean {
  return kind === 'lxc' && (node === null || maxCpu === (cores.get(node) ?? maxCpu));
}
