import { lastArmedMs } from '../../../contract/model/changeTime.ts';
import type { Cluster, HaFencing, HaMaster } from '../../../contract/model/cluster.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { defaultThresholds } from '../../../contract/model/usageLevel.ts';
import { clusterMode, clusterNameFromStatus } from '../../../pve/clusterStatus.ts';
import { masterState, parseHaStatusText, schedulerOf } from '../../../pve/haStatus.ts';
import type { ClusterParts } from './clusterParts.ts';
import { computeQuorum } from './quorum.ts';
import { haRow, quorumDevice, quorumFlags, quorumMembers, quorumMode, quorumViews } from './quorumInput.ts';
import type { RecordInputs } from './recordInputs.ts';
import { replicationFields } from './replicationRecords.ts';

/** Builds the record of the cluster itself: quorum, HA master, fencing and metadata. */
export function buildCluster(
  parts: ClusterParts,
  context: RecordInputs,
  nodes: readonly ClusterNode[],
  previous: Cluster | undefined,
): Cluster {
  const statusRows = parts.status ?? [];
  const droppedStatusRows = parts.sections.status.droppedRows;
  const statusRow = statusRows.find((row) => row.type === 'cluster');
  const quorumRow = haRow(parts, 'quorum');
  const flags = quorumFlags(parts);
  const localNode = nodes.find((node) => node.local === true)?.name ?? null;
  const { unlisted, unreadGuestCount = 0 } = context.inventory ?? {};
  const { installationId } = statusRows.find((row) => row.installationId !== undefined) ?? {};
  const major = context.pveVersion === null ? null : Number.parseInt(context.pveVersion, 10);
  const certificate = context.metadata.certificates?.mostUrgent;
  return {
    id: `cluster:${context.key}`,
    key: context.key,
    name: clusterNameFromStatus(statusRows, droppedStatusRows) ?? context.key,
    mode: clusterMode(statusRows, droppedStatusRows),
    pveVersion: context.pveVersion,
    pveMajor: major === null || Number.isNaN(major) ? null : major,
    configVersion: statusRow?.version ?? null,
    freshness: context.freshness,
    sections: parts.sections,
    quorum: computeQuorum({
      mode: quorumMode(parts),
      ...flags,
      // Behind a load balancer, the two lists may come from different sides of a split. The side without quorum takes
      // precedence.
      respondingNode: (flags.statusQuorate === false ? localNode : null) ?? quorumRow?.node ?? localNode,
      members: quorumMembers(parts),
      device: quorumDevice(parts),
      views: quorumViews(parts, context.views),
    }),
    master: buildMaster(parts),
    fencing: buildFencing(parts, context, previous),
    placementModel: placementModel(parts),
    endpoints: [...context.endpoints],
    duplicateOf: context.duplicateOf,
    caFingerprint: context.metadata.certificates?.caFingerprint ?? null,
    ...(installationId !== undefined && { installationId }),
    missingReadPrivileges:
      context.metadata.missingReadPrivileges === null ? null : [...context.metadata.missingReadPrivileges],
    ...(context.onlyMyGuests && { onlyMyGuests: true }),
    ...(unlisted && { unlisted }),
    ...(unreadGuestCount > 0 && { unreadGuestCount }),
    failedBackups: context.metadata.failedBackups === null ? null : [...context.metadata.failedBackups],
    backups: context.metadata.backups,
    ...(context.metadata.failedStarts?.length ? { failedStarts: context.metadata.failedStarts } : {}),
    unexpectedStops: [...context.metadata.unexpectedStops],
    missingPrivileges: [...context.metadata.missingPrivileges],
    ...(context.metadata.missingOptionalPrivileges.length > 0 && {
      missingOptionalPrivileges: [...context.metadata.missingOptionalPrivileges],
    }),
    unexplainedStops: [...context.metadata.unexplainedStops],
    taskListError: context.metadata.taskListError,
    missedStarts: [...context.metadata.missedStarts],
    ...replicationFields(context.replication),
    ...(context.localResources.progress && { configProgress: context.localResources.progress }),
    ceph: context.ceph ?? null,
    ...(context.metadata.certificates?.unreadNodes.length
      ? { unreadCertificates: [...context.metadata.certificates.unreadNodes] }
      : {}),
    certificateExpiryMs: certificate?.endMs ?? null,
    ...(certificate?.lifetimeMs !== undefined && { certificateLifetimeMs: certificate.lifetimeMs }),
    certificateNode: certificate?.node ?? null,
    ...(certificate?.isCustom && { isCertificateCustom: true }),
    ...(previous?.blockedRollingUpdate && { blockedRollingUpdate: previous.blockedRollingUpdate }),
    ...(previous?.fillingStorages && { fillingStorages: previous.fillingStorages }),
    isForecastPending: previous?.fillingStorages === undefined && !context.onlyMyGuests,
    ...(previous?.rollingUpdate && { rollingUpdate: previous.rollingUpdate }),
    ...(previous?.updatingNode !== undefined && { updatingNode: previous.updatingNode }),
    thresholds: previous?.thresholds ?? defaultThresholds,
    acknowledgements: previous?.acknowledgements ?? [],
    silences: previous?.silences ?? [],
    intentionallyOff: previous?.intentionallyOff ?? [],
    ...(previous?.dismissals && { dismissals: previous.dismissals }),
  };
}

/**
 * Whether the HA status is complete: no rows were dropped, and it includes the quorum row, which Proxmox always
 * sends.
 */
function isHaStatusComplete(parts: ClusterParts): boolean {
  return parts.sections.haStatus.droppedRows === 0 && haRow(parts, 'quorum') !== undefined;
}

function buildMaster(parts: ClusterParts): HaMaster {
  const row = haRow(parts, 'master');
  if (row === undefined) {
    const state = isHaStatusComplete(parts) ? 'neverUsed' : 'unknown';
    return { node: null, state, scheduler: 'unknown', timestampSeconds: null, rawStatus: null };
  }
  const text = parseHaStatusText(row.status ?? '');
  return {
    node: row.node,
    state: masterState(text),
    scheduler: schedulerOf(text),
    timestampSeconds: row.timestamp,
    rawStatus: row.status,
  };
}

const fencingStates = ['armed', 'standby', 'disarming', 'disarmed'] as const;

function buildFencing(parts: ClusterParts, context: RecordInputs, previous: Cluster | undefined): HaFencing {
  const row = haRow(parts, 'fencing');
  if (row === undefined) {
    const state = isHaStatusComplete(parts) ? 'unsupported' : 'unknown';
    return { state, resourceMode: null, rawStatus: null, sinceMs: null, lastArmedMs: null };
  }
  const state = fencingStates.find((candidate) => candidate === row['armed-state']) ?? 'unknown';
  const mode = row.resource_mode;
  const isDisarmed = state === 'disarming' || state === 'disarmed';
  const before = previous?.fencing;
  const wasDisarmed = before?.state === 'disarming' || before?.state === 'disarmed';
  return {
    state,
    resourceMode: mode === null ? null : mode === 'freeze' || mode === 'ignore' ? mode : 'unknown',
    rawStatus: row.status,
    sinceMs: isDisarmed ? (wasDisarmed ? (before?.sinceMs ?? context.nowMs) : context.nowMs) : null,
    lastArmedMs: isDisarmed ? lastArmedMs(previous) : null,
  };
}

function placementModel(parts: ClusterParts): Cluster['placementModel'] {
  const groups = parts.sections.haGroups.state;
  const rules = parts.sections.haRules.state;
  const hasGroups = groups === 'read' || (groups === 'failed' && (parts.haGroups?.length ?? 0) > 0);
  const hasRules = rules === 'read' || (rules === 'failed' && (parts.haRules?.length ?? 0) > 0);
  if (hasGroups && hasRules) return 'both';
  if (hasGroups) return 'groups';
  if (hasRules) return 'rules';
  return groups === 'notLoaded' || groups === 'failed' || rules === 'notLoaded' || rules === 'failed'
    ? 'unknown'
    : 'none';
}
