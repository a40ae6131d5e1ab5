import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import type { DiskHealth } from '../../contract/model/diskHealth.ts';
import { mayBeTransient } from '../model/guestTransitions.ts';
import { blockedState, degradedState } from '../states/cephStates.ts';
import { isProblemTone } from '../states/states.ts';
import { type AlarmKind, alarmKind, isAlarmKind } from './alarmKinds.ts';
import type { AlarmSource } from './alarmSource.ts';
import { failedNodes, shouldReportFailureTolerance } from './failedNodes.ts';

/** Checks that an alarm rule had all of its input data, so that missing data is not mistaken for a resolved alarm. */

/** The data used to decide whether a rule could have raised an alarm. */
export interface InputContext {
  readonly source: AlarmSource;
  readonly clusterId: string;
  readonly cluster: Cluster;
  /** Whether the failure tolerance still has to be computed from the current records. */
  readonly isPredictionPending: boolean;
  readonly nowMs: number;
}

/** The data that the rule for a kind of alarm reads. Without it, the absence of the alarm proves nothing. */
interface AlarmInputs {
  readonly sections: readonly SectionName[];
  /** Whether the rule also runs while the cluster has no quorum. */
  readonly worksWithoutQuorum?: boolean;
  /** Whether the rule also reports on offline nodes, and on the guests and storages of such nodes. */
  readonly coversOfflineNodes?: boolean;
  /** Returns whether the rule's other inputs are known. */
  readonly isKnown?: (context: InputContext, recordId: string | null, topic?: string) => boolean;
}

const haSections = ['status', 'haStatus', 'haResources'] as const;
const guestSections = [...haSections, 'resources'] as const;
const placementSections = [...guestSections, 'haRules', 'haGroups'] as const;
const defaultInputs: AlarmInputs = { sections: guestSections };

const areAllNodesOnline = ({ source, clusterId }: InputContext): boolean =>
  failedNodes(source, clusterId).length === 0;
const isResponding = ({ cluster: { freshness, quorum } }: InputContext): boolean =>
  freshness.error === null || quorum.state === 'notQuorate';
const areBackupsKnown = ({ cluster }: InputContext): boolean => cluster.failedBackups !== null;

const areBackupJobsKnown = (context: InputContext): boolean =>
  context.cluster.backups?.isComplete === true && areAllNodesOnline(context);
const backupJobInputs: AlarmInputs = { sections: ['status', 'resources'], isKnown: areBackupJobsKnown };
const delayedReplicationInputs: AlarmInputs = {
  sections: ['status'],
  isKnown: (context) => context.cluster.delayedReplications !== null && areAllNodesOnline(context),
};

/** Returns the inputs of a rule that reads a part of its node's disk health. */
function diskInputs(isRead: (health: DiskHealth) => boolean): AlarmInputs {
  return {
    sections: ['status'],
    isKnown: ({ source }, recordId) => {
      const node = source.node(recordId ?? '');
      return node === undefined || (node.diskHealth !== null && isRead(node.diskHealth));
    },
  };
}

/** Ceph alarms end only when Ceph reports current placement groups again, or no storage uses Ceph anymore. */
const isCephKnown = ({ cluster: { ceph } }: InputContext): boolean =>
  ceph === null || (ceph.state === 'read' && ceph.status?.pgs != null);
const cephInputs: AlarmInputs = { sections: ['status', 'resources'], isKnown: isCephKnown };
/**
 * While Ceph is degraded, a node alarm can replace this alarm, so its absence does not mean recovery. The exception is
 * Ceph hosts that are intentionally off, because they may never return.
 */
const cephDegradedInputs: AlarmInputs = {
  ...cephInputs,
  isKnown: (context) => {
    const { source, clusterId, cluster } = context;
    const hosts = cluster.ceph === null ? undefined : degradedState(cluster.ceph, [])?.hosts;
    const failed = failedNodes(source, clusterId);
    const isHostIntentionallyOff = (host: string | null): boolean =>
      host !== null && source.isOffline(clusterId, host) && !failed.includes(host);
    return (
      isCephKnown(context) &&
      (hosts === undefined || (hosts.length > 0 && hosts.every(isHostIntentionallyOff)))
    );
  },
};
/**
 * Ceph's redundancy is evaluated only while Ceph is not degraded or blocked, and the disks of the HA guests are known.
 */
const cephNoRedundancyInputs: AlarmInputs = {
  sections: guestSections,
  isKnown: (context) => {
    const { ceph, configProgress } = context.cluster;
    if (ceph === null) return true;
    if (!isCephKnown(context) || configProgress !== undefined) return false;
    const isLayoutRead = ceph.readErrors.length === 0 && ceph.osds !== null && ceph.pools !== null;
    return isLayoutRead && degradedState(ceph, []) === null && blockedState(ceph, []) === null;
  },
};
const cephStatusInputs: AlarmInputs = {
  sections: ['status', 'resources'],
  isKnown: ({ cluster: { ceph } }) => ceph?.state !== 'notLoaded' && ceph?.state !== 'pending',
};

/** The kinds whose inputs differ from {@link defaultInputs}. */
const inputsByKind: Partial<Record<AlarmKind, AlarmInputs>> = {
  quorumLost: { sections: ['status'] },
  partitioned: { sections: ['status'] },
  unreachable: { sections: [], worksWithoutQuorum: true, isKnown: isResponding },
  connection: { sections: [], worksWithoutQuorum: true, isKnown: isResponding },
  nodeLost: { sections: ['status', 'haStatus'], coversOfflineNodes: true },
  plannedOutage: { sections: ['status', 'haStatus'], coversOfflineNodes: true },
  evaluationFailed: { sections: [] },
  rollingUpdatePaused: { sections: [], worksWithoutQuorum: true },
  // Another aggregator may have seen more disconnects than this one, so wait until the node is stable.
  nodeFlapping: {
    sections: ['status'],
    coversOfflineNodes: true,
    isKnown: ({ source }, recordId) => source.departuresOf(recordId ?? '') === undefined,
  },
  haStatusIncomplete: { sections: [...haSections, 'haRules', 'haGroups'] },
  statusUnavailable: { sections: ['resources'] },
  tasksUnavailable: { sections: [], isKnown: ({ cluster }) => cluster.taskListError === null },
  haInactive: { sections: ['haStatus'] },
  masterUnresponsive: { sections: ['haStatus'], coversOfflineNodes: true, isKnown: areAllNodesOnline },
  quorumDeviceLost: { sections: ['status', 'qdevice'] },
  noVoteMargin: {
    sections: ['status', 'configNodes'],
    isKnown: (context) => context.cluster.quorum.margin !== null && areAllNodesOnline(context),
  },
  backupFailed: { sections: [], isKnown: areBackupsKnown },
  backupStalled: { sections: [], isKnown: areBackupsKnown },
  backupMissed: backupJobInputs,
  backupMissing: {
    ...backupJobInputs,
    isKnown: (context, _recordId, jobId) =>
      areBackupJobsKnown(context) &&
      context.cluster.backups?.jobs?.every(
        ({ id, state, isStorageChecked }) =>
          id !== (jobId ?? id) || (isStorageChecked && state !== 'unknown'),
      ) === true,
  },
  backupTooOld: backupJobInputs,
  noBackupJob: { sections: ['resources'], isKnown: ({ cluster }) => cluster.backups?.uncoveredCount != null },
  replicationStalled: delayedReplicationInputs,
  replicationStale: delayedReplicationInputs,
  replicationUnknown: delayedReplicationInputs,
  replicationIncomplete: delayedReplicationInputs,
  replicationDisabled: { ...delayedReplicationInputs, sections: guestSections },
  zfsPoolUnhealthy: diskInputs(({ zfsPools }) => zfsPools !== null),
  diskFailing: diskInputs(({ disks }) => disks !== null),
  diskWornOut: diskInputs(({ disks }) => disks !== null),
  storageFull: {
    ...defaultInputs,
    isKnown: ({ source }, recordId) => source.storage(recordId ?? '')?.usedRatio !== null,
  },
  // While the storage has any problem and an online node does not report it, it may still be unavailable.
  storageUnavailable: {
    ...defaultInputs,
    isKnown: ({ source, clusterId }, recordId) =>
      !isProblemTone(source.health(recordId ?? '')?.state.tone ?? 'neutral') ||
      source.storage(recordId ?? '')?.unresponsiveNodes.every((node) => source.isOffline(clusterId, node)) !==
        false,
  },
  thinMetadataFull: {
    sections: ['status', 'resources'],
    isKnown: ({ source }, recordId) => source.storage(recordId ?? '')?.metadataRatio !== null,
  },
  backupWarning: { sections: [], coversOfflineNodes: true, isKnown: areBackupsKnown },
  replicationFailed: {
    sections: ['status'],
    isKnown: (context) => context.cluster.failedReplications !== null && areAllNodesOnline(context),
  },
  cephBlocked: cephInputs,
  cephError: cephInputs,
  cephDegraded: cephDegradedInputs,
  cephNoRedundancy: cephNoRedundancyInputs,
  cephWarning: cephInputs,
  cephUnknown: cephStatusInputs,
  cephNotice: cephStatusInputs,
  certificateExpiry: { sections: [], isKnown: ({ cluster }) => cluster.certificateExpiryMs !== null },
  ruleViolated: { sections: placementSections },
  ruleIgnored: { sections: placementSections },
  finding: {
    sections: placementSections,
    isKnown: ({ source, clusterId }) => source.findings(clusterId) !== undefined,
  },
  noFailureTolerance: {
    sections: placementSections,
    isKnown: (context) => {
      const { source, clusterId, cluster, isPredictionPending } = context;
      if (isPredictionPending || !shouldReportFailureTolerance(source, clusterId)) return false;
      if (cluster.fencing.state === 'disarmed' || cluster.fencing.state === 'disarming') return false;
      const tolerance = source.failureTolerance(clusterId);
      // A warning about Ceph may have replaced the alarm.
      if (tolerance?.cause === 'ceph') return false;
      return tolerance === undefined ? cluster.mode === 'standalone' : tolerance.tone !== 'unknown';
    },
  },
};

/** The parts of an earlier alarm that determine which data its rule needs. */
export interface PreviousAlarm {
  readonly kind: string;
  /** The fleet id of the record that the alarm is about, if known. */
  readonly recordId: string | null;
  /** The part of the id that distinguishes the alarms of one record, such as the id of a backup job. */
  readonly topic?: string | undefined;
  readonly vmids: readonly number[];
  readonly sinceMs: number;
}

/**
 * Whether all input data is available for the rule that raised an earlier alarm. If it is, and the rule no longer
 * raises the alarm, the alarm is resolved.
 */
export function hasRuleInputs(
  context: InputContext,
  { kind, recordId, topic, vmids, sinceMs }: PreviousAlarm,
): boolean {
  const { source, clusterId, cluster } = context;
  const inputs = isAlarmKind(kind) ? inputsByKind[kind] : undefined;
  const { sections, worksWithoutQuorum, coversOfflineNodes, isKnown } = inputs ?? defaultInputs;
  if (source.errors.firstErrorMessage(clusterId) !== null) return false;
  const staleReason = source.staleReason(clusterId);
  if (staleReason !== null && !(staleReason === 'noQuorum' && worksWithoutQuorum === true)) return false;
  if (sections.some((name) => ['failed', 'notLoaded', 'unknown'].includes(cluster.sections[name].state)))
    return false;
  // Another aggregator may have raised the alarm from newer data. The resource list can lag behind the others.
  const readAtMs = sections.includes('resources')
    ? cluster.sections.resources.readAtMs
    : cluster.freshness.lastSuccessMs;
  if ((readAtMs ?? 0) < sinceMs) return false;
  if (coversOfflineNodes !== true && source.isOffline(clusterId, nodeOf(source, recordId))) return false;
  if (recordId !== null && !isReported(context, recordId)) return false;
  const concernsGuests = isAlarmKind(kind) && alarmKind(kind).scope === 'guests';
  if (concernsGuests && !vmids.every((vmid) => isGuestReported(context, vmid))) return false;
  return isKnown?.(context, recordId, topic) ?? true;
}

/** Returns the name of a node, or of the node that a record is on. */
function nodeOf(source: AlarmSource, recordId: string | null): string | null {
  const record = recordId === null ? undefined : source.record(recordId);
  if (record === undefined) return null;
  if ('online' in record) return record.name;
  return 'node' in record ? record.node : null;
}

function isGuestReported(context: InputContext, vmid: number): boolean {
  const { source, clusterId, cluster, nowMs } = context;
  const id = source.guestId(clusterId, vmid);
  // The rules delay the alarm for an unexplained or possibly transient stop, so its absence proves nothing.
  if (cluster.unexplainedStops.includes(vmid) || mayBeTransient(source.transitionOf(id), nowMs)) return false;
  return isReported(context, id) && !source.isOffline(clusterId, nodeOf(source, id));
}

/**
 * Whether a record has a known state or was deleted. Returns `false` if it may be missing only because of a missing
 * privilege or a parse error.
 */
function isReported({ source, cluster }: InputContext, id: string): boolean {
  const record = source.record(id);
  if (record !== undefined) {
    if ('haManaged' in record) return record.status !== null && record.status !== 'unknown';
    return !('usedRatio' in record) || source.health(id)?.state.tone !== 'unknown';
  }
  const part = id.startsWith('guest:') ? 'guests' : id.startsWith('storage:') ? 'storages' : 'ha';
  const { status, resources } = cluster.sections;
  return (
    status.droppedRows + resources.droppedRows === 0 &&
    !cluster.missingReadPrivileges?.some((row) => row.part === part)
  );
}
