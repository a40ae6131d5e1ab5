import { deepEqual } from '../../base/deepEqual.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import type { FleetRecord } from '../../contract/model/fleet.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { usedMemoryBytes } from '../../contract/model/nodeMemory.ts';
import type { Thresholds } from '../../contract/model/thresholds.ts';
import { hasSameIndexedFields } from './indexedFields.ts';
import { cpuLevelOf, memoryLevelOf } from './nodeLoad.ts';
import { systemDiskLevel } from './systemDisk.ts';

/** Separates news from the readings that change in every round. A field that is not named here is news. */

/** Predictions and the texts of alarms use a node's memory and disk, so a change by this fraction is news. */
const usageStep = 0.01;

/** Whether the new version of a record can change a state or an alarm. */
export function hasNews(before: FleetRecord, after: FleetRecord, thresholds: Thresholds): boolean {
  if ('haManaged' in after) return hasGuestNews(before as Guest, after);
  if ('online' in after) return hasNodeNews(before as ClusterNode, after, thresholds);
  if ('quorum' in after) return !deepEqual(clusterFacts(before as Cluster), clusterFacts(after));
  return true;
}

function hasGuestNews(before: Guest, after: Guest): boolean {
  const facts = ({ backup, localResources }: Guest) => [
    backup,
    localResources && { ...localResources, readAtMs: null },
  ];
  return !hasSameIndexedFields(before, after) || !deepEqual(facts(before), facts(after));
}

function hasNodeNews(before: ClusterNode, after: ClusterNode, thresholds: Thresholds): boolean {
  const hasMoved = (a: number | null, b: number | null, max: number | null): boolean =>
    Math.abs((a ?? 0) - (b ?? 0)) > usageStep * (max ?? 0);
  return (
    (after.uptimeSeconds ?? 0) < (before.uptimeSeconds ?? 0) ||
    hasMoved(usedMemoryBytes(before), usedMemoryBytes(after), after.maxMemoryBytes) ||
    hasMoved(before.diskBytes, after.diskBytes, after.maxDiskBytes) ||
    !deepEqual(nodeFacts(before, thresholds), nodeFacts(after, thresholds))
  );
}

/** Reduces each reading to its level, or to whether it was reported. */
function nodeFacts(node: ClusterNode, thresholds: Thresholds): unknown {
  const { lrm } = node;
  return {
    ...node,
    cpuRatio: node.cpuRatio !== null && cpuLevelOf(node, thresholds),
    memoryBytes: node.memoryBytes !== null && memoryLevelOf(node, thresholds),
    diskBytes: node.diskBytes !== null && systemDiskLevel(node, thresholds),
    zfsCacheBytes: node.zfsCacheBytes !== null,
    uptimeSeconds: node.uptimeSeconds !== null,
    lrm: lrm && { ...lrm, timestampSeconds: lrm.timestampSeconds !== null, rawStatus: null },
  };
}

function clusterFacts(cluster: Cluster): unknown {
  const { freshness, sections, quorum, master } = cluster;
  return {
    ...cluster,
    freshness: { ...freshness, lastSuccessMs: freshness.lastSuccessMs !== null, lastAttemptMs: null },
    sections: Object.values(sections).map((section) => ({ ...section, readAtMs: null })),
    quorum: { ...quorum, views: quorum.views.map((view) => ({ ...view, atMs: null })) },
    master: { ...master, timestampSeconds: master.timestampSeconds !== null, rawStatus: null },
  };
}
