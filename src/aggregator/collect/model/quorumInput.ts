import { isStandalone } from '../../../pve/clusterStatus.ts';
import type { PveHaStatusRow } from '../../../pve/haStatus.ts';
import { type ClusterParts, configVersion } from './clusterParts.ts';
import type { QuorumInput } from './quorum.ts';

/** Extracts the inputs of the quorum computation from a cluster's lists. */

/** Returns `null` until the status has been read. A single-node cluster has a quorum like any other cluster. */
export function quorumMode(parts: ClusterParts): QuorumInput['mode'] {
  if (parts.status === null) return null;
  return isStandalone(parts.status, parts.sections.status.droppedRows) ? 'standalone' : 'cluster';
}

/** Whether `part` has failed to load while `other` is current. */
function isStale(parts: ClusterParts, part: 'status' | 'haStatus', other: 'status' | 'haStatus'): boolean {
  return parts.sections[part].state === 'failed' && parts.sections[other].state === 'read';
}

/** Returns the quorum flags of both lists. A stale flag is ignored if the other one is current. */
export function quorumFlags(
  parts: ClusterParts,
): Pick<QuorumInput, 'statusQuorate' | 'haQuorate' | 'isCorosyncStopped'> {
  const statusQuorate = parts.status?.find((row) => row.type === 'cluster')?.quorate ?? null;
  const row = haRow(parts, 'quorum');
  // Without a flag, use the status text only to detect a loss of quorum, never to confirm quorum.
  const haQuorate = row?.quorate ?? (/^no quorum/i.test(row?.status ?? '') ? false : null);
  const isStatusStale = haQuorate !== null && isStale(parts, 'status', 'haStatus');
  const isHaStale = statusQuorate !== null && isStale(parts, 'haStatus', 'status');
  return {
    statusQuorate: isStatusStale ? null : statusQuorate,
    haQuorate: isHaStale ? null : haQuorate,
    isCorosyncStopped: isCorosyncStopped(parts),
  };
}

/** Returns the views of a partition. After a timeout, the two status lists can come from its two sides. */
export function quorumViews(parts: ClusterParts, probed: QuorumInput['views']): QuorumInput['views'] {
  const { statusQuorate, haQuorate } = quorumFlags(parts);
  const hasBothSides = [true, false].every((flag) => probed.some(({ quorate }) => quorate === flag));
  if (hasBothSides || statusQuorate !== true || haQuorate !== false) return probed;
  const isolated = haRow(parts, 'quorum')?.node;
  const sides =
    parts.status?.filter(({ name, local, online }) => local || (name === isolated && online === false)) ?? [];
  if (sides.length < 2) return probed;
  return sides.map(({ name, local }) => ({
    endpoint: name ?? '',
    node: name,
    quorate: local === true,
    atMs: null,
    error: null,
  }));
}

function isCorosyncStopped({ status }: ClusterParts): boolean {
  return status?.some((row) => row.isCorosyncStopped) === true;
}

/** Whether the votes were read at the current corosync configuration version. */
export function isConfigCurrent(parts: ClusterParts): boolean {
  return configVersion(parts.status) === parts.configNodesVersion;
}

/** Returns the members with their votes, or `null` if the votes or the membership are incomplete or stale. */
export function quorumMembers(parts: ClusterParts): QuorumInput['members'] {
  if (parts.configNodes === null || parts.status === null) return null;
  // Only the HA status is current, so the membership is stale and the margin would be too.
  if (isStale(parts, 'status', 'haStatus')) return null;
  if (parts.sections.configNodes.droppedRows > 0 || !isConfigCurrent(parts)) return null;
  const online = new Map(
    parts.status.filter((row) => row.type === 'node').map((row) => [row.name, row.online]),
  );
  const configured = new Set(parts.configNodes.map((member) => member.name));
  if ([...online.keys()].some((name) => !configured.has(name))) return null;
  return parts.configNodes.map((member) => ({
    votes: member.votes,
    online: online.get(member.name) ?? null,
  }));
}

/**
 * Returns the last reported quorum device. Returns `null` if the device request fails while the cluster status is
 * readable, because the device may have lost its vote since.
 */
export function quorumDevice(parts: ClusterParts): QuorumInput['device'] {
  // The device's service stops with Corosync, and Proxmox then reports that there is no device.
  if (isCorosyncStopped(parts) && parts.qdevice?.present !== true) return null;
  const { qdevice, status } = parts.sections;
  return qdevice.state === 'failed' && status.state === 'read' ? null : parts.qdevice;
}

/** Returns the first HA status row of a type. */
export function haRow(parts: ClusterParts, type: string): PveHaStatusRow | undefined {
  return parts.haStatus?.find((row) => row.type === type);
}
