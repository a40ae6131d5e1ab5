import { isLastingFailure } from '../../../contract/model/storage/replicationError.ts';
import type { ReplicationJob } from '../../../contract/model/storage/replicationJob.ts';
import { intentionallyOffMarkOf } from '../../model/intentionallyOff.ts';
import { isIntentionallyOffState } from '../../states/intentionallyOffStates.ts';
import { isOutageStartKnown } from '../../states/nodeStates.ts';
import type { AlarmSource } from '../alarmSource.ts';

/** Returns the names of the offline nodes, except for those that are intentionally off. */
export function failedNodes(source: AlarmSource, clusterId: string): string[] {
  return source
    .offlineNodes(clusterId)
    .filter((name) => !isIntentionallyOffState(source.health(source.nodeId(clusterId, name))?.state));
}

/**
 * Whether to warn that the cluster cannot tolerate another node failure. The warning is suppressed during an outage,
 * which has its own alarm. An empty node that was already offline when monitoring started does not count as an outage,
 * provided that the quorum has a spare vote.
 */
export function shouldReportFailureTolerance(source: AlarmSource, clusterId: string): boolean {
  const index = source.index(clusterId);
  const hasSpareVote = (source.cluster(clusterId)?.quorum.margin ?? 0) > 0;
  return failedNodes(source, clusterId).every((name) => {
    const node = source.node(source.nodeId(clusterId, name));
    const isEmpty = index.guestsOn(name).size + index.resourcesOn(name).size === 0;
    return hasSpareVote && isEmpty && node !== undefined && !isOutageStartKnown(node);
  });
}

/** Whether a cluster is expected to survive the failure of a node. A single host cannot. */
export function needsFailureTolerance(source: AlarmSource, clusterId: string): boolean {
  const cluster = source.cluster(clusterId);
  return (
    cluster?.mode !== 'standalone' &&
    source.index(clusterId).ids.node.size !== 1 &&
    intentionallyOffMarkOf(cluster, 'advisory', 'failureTolerance') === undefined
  );
}

/** Whether a node is rebooting or has just returned. */
export function isRestarting(source: AlarmSource, nodeId: string): boolean {
  return source.nodeShutdown(nodeId) !== undefined || source.recentRejoin(nodeId) !== undefined;
}

/** Returns whether a job's problem may only be due to its target's restart. Proxmox retries only after several minutes. */
export function isExcusedByRestart(source: AlarmSource, clusterId: string, job: ReplicationJob): boolean {
  const isLasting = !job.isEnabled || job.delay === 'unknown' || isLastingFailure(job);
  return !isLasting && isRestarting(source, source.nodeId(clusterId, job.target));
}

/** Whether a node's guests have another node to move to. */
export function hasOtherOnlineNode(source: AlarmSource, clusterId: string, nodeId: string): boolean {
  return [...source.index(clusterId).ids.node].some(
    (id) => id !== nodeId && source.node(id)?.online === true,
  );
}
