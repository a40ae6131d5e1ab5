import type { Cluster, SectionName } from '../../contract/model/cluster.ts';
import type { AlarmKind } from './alarmKinds.ts';
import type { AlarmSource } from './alarmSource.ts';

/** What is needed to decide whether a rule could have raised an alarm. */
export interface InputContext {
  readonly source: AlarmSource;
  readonly clusterId: string;
  readonly cluster: Cluster;
  /** Whether the failure tolerance still has to be computed from the current records. */
  readonly isPredictionPending: boolean;
}

/** The data that the rule for a kind of alarm reads. Without it, the absence of the alarm proves nothing. */
interface AlarmInputs {
  readonly sections: readonly SectionName[];
  /** Whether the rule also runs while the cluster has no quorum. */
  readonly worksWithoutQuorum?: boolean;
  /** Whether the rule also reports on offline nodes, and on the guests and storages of such nodes. */
  readonly coversOfflineNodes?: boolean;
  /** Returns whether the rule's other inputs are known. */
  readonly isKnown?: (context: InputContext) => boolean;
}

const haSections = ['status', 'haStatus', 'haResources'] as const;
const guestSections = [...haSections, 'resources'] as const;
const placementSections = [...guestSections, 'haRules', 'haGroups'] as const;
const defaultInputs: AlarmInputs = { sections: guestSections };

const areAllNodesOnline = ({ source, clusterId }: InputContext): boolean =>
  source.offlineNodes(clusterId).length === 0;
const areBackupsKnown = ({ cluster }: InputContext): boolean => cluster.failedBackups !== null;

/** The kinds whose inputs differ from {@link defaultInputs}. */
const inputsByKind: Partial<Record<AlarmKind, AlarmInputs>> = {
  quorumLost: { sections: ['status'] },
  splitView: { sections: ['status'] },
  unreachable: { sections: [], worksWithoutQuorum: true },
  connection: { sections: [], worksWithoutQuorum: true },
  nodeLost: { sections: ['status', 'haStatus'], coversOfflineNodes: true },
  plannedOutage: { sections: ['status', 'haStatus'], coversOfflineNodes: true },
  partUnread: { sections: haSections },
  haOff: { sections: ['haStatus'] },
  managerSilent: { sections: ['haStatus'], coversOfflineNodes: true, isKnown: areAllNodesOnline },
  deviceLost: { sections: ['status', 'qdevice'] },
  marginGone: {
    sections: ['status', 'configNodes'],
    isKnown: (context) => context.cluster.quorum.margin !== null && areAllNodesOnline(context),
  },
  backupFailed: { sections: [], coversOfflineNodes: true, isKnown: areBackupsKnown },
  backupWarned: { sections: [], coversOfflineNodes: true, isKnown: areBackupsKnown },
  replicationFailed: {
    sections: ['status'],
    isKnown: (context) => context.cluster.failedReplications !== null && areAllNodesOnline(context),
  },
  certificateEnds: { sections: [], isKnown: ({ cluster }) => cluster.certificateEndMs !== null },
  ruleBroken: { sections: placementSections },
  ruleIgnored: { sections: placementSections },
  finding: {
    sections: placementSections,
    isKnown: ({ source, clusterId }) => source.findings(clusterId) !== undefined,
  },
  noSpare: {
    sections: placementSections,
    isKnown: (context) => {
      const { source, clusterId, cluster, isPredictionPending } = context;
      if (isPredictionPending || !areAllNodesOnline(context)) return false;
      if (cluster.fencing.state === 'disarmed' || cluster.fencing.state === 'disarming') return false;
      const tolerance = source.failureTolerance(clusterId);
      return tolerance === undefined ? cluster.mode === 'standalone' : tolerance.tone !== 'unknown';
    },
  },
};

/**
 * Whether the rule for a kind has all the data that it needs, so that an alarm that it does not raise has ended.
 *
 * @param recordId the fleet id of the record that the alarm is about, if known.
 */
export function hasRuleInputs(context: InputContext, kind: string, recordId: string | null): boolean {
  const { source, clusterId, cluster } = context;
  const inputs = Object.hasOwn(inputsByKind, kind) ? inputsByKind[kind as AlarmKind] : undefined;
  const { sections, worksWithoutQuorum, coversOfflineNodes, isKnown } = inputs ?? defaultInputs;
  const lastKnown = source.lastKnown(clusterId);
  if (lastKnown !== null && !(lastKnown === 'noQuorum' && worksWithoutQuorum === true)) return false;
  if (sections.some((name) => ['failed', 'never', 'unknown'].includes(cluster.sections[name].state)))
    return false;
  if (coversOfflineNodes !== true && source.isOffline(clusterId, nodeOf(source, recordId))) return false;
  return isKnown?.(context) ?? true;
}

/** Returns the name of a node, or of the node that a record is on. */
function nodeOf(source: AlarmSource, recordId: string | null): string | null {
  const record = recordId === null ? undefined : source.record(recordId);
  if (record === undefined) return null;
  if ('online' in record) return record.name;
  return 'node' in record ? record.node : null;
}
