import type { Cluster } from '../../contract/model/cluster.ts';
import { sectionNames } from '../../contract/model/sectionNames.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { StaleReason } from '../../ha/checks/finding.ts';
import { blockedStorageNames } from '../states/cephStates.ts';
import { type ConnectionStatus, dataAge, freshnessState, lastReadMs } from '../states/freshnessStates.ts';
import { fencingState, masterState } from '../states/haStackStates.ts';
import { isQuorumFailureCurrent, quorumAge } from '../states/quorumAge.ts';
import { lastQuorumState, quorumDeviceState, quorumState } from '../states/quorumStates.ts';
import { lastKnownState } from '../states/states.ts';

/** Evaluates the cluster-level states, such as data freshness, on which the health of each record depends. */

/** The cluster-level states at one point in time, and whether the cluster's data is current. */
export interface ClusterContext {
  readonly cluster: Cluster;
  readonly staleReason: StaleReason | null;
  /** Whether the last poll succeeded, and neither the data nor the quorum is overdue. */
  readonly isLive: boolean;
  readonly freshness: StateView;
  /** Whether a loss of quorum or a partition was reported recently, even if the rest of the data is stale. */
  readonly hasCurrentQuorumFailure: boolean;
  /** The current quorum state, or the last known one if the data is stale. */
  readonly quorum: StateView;
  readonly master: StateView;
  readonly fencing: StateView;
  readonly device: StateView;
  /** When the data was loaded, on the local clock. */
  readonly readAtMs: number | null;
  /** False if the HA manager has never been active. */
  readonly isHaInUse: boolean;
}

export interface ContextInputs {
  readonly connection: ConnectionStatus;
  readonly resources: number;
  /** Whether the server sent a newer version of the cluster that could not be parsed. */
  readonly isOutdated?: boolean;
  readonly nowMs: number;
}

/** Evaluates the cluster-level states as of `nowMs`. */
export function clusterContext(cluster: Cluster, inputs: ContextInputs): ClusterContext {
  const { connection, nowMs } = inputs;
  const hasCurrentQuorumFailure = isQuorumFailureCurrent(cluster, connection, nowMs);
  const reported = staleReasonOf(cluster, connection, nowMs);
  const staleReason = reported === null && inputs.isOutdated === true ? 'stale' : reported;
  const isQuorumStale =
    !hasCurrentQuorumFailure && (staleReason === 'stale' || staleReason === 'neverLoaded');
  const stackContext = { resources: inputs.resources, nowMs, clockOffsetMs: connection.clockOffsetMs };
  const markIfStale = (state: StateView): StateView => (staleReason === null ? state : lastKnownState(state));
  return {
    cluster,
    staleReason,
    isLive:
      cluster.freshness.error === null &&
      dataAge(cluster, connection, nowMs) === 'live' &&
      quorumAge(cluster, connection, nowMs) === 'live',
    hasCurrentQuorumFailure,
    freshness: freshnessState(cluster, connection, nowMs),
    quorum: isQuorumStale ? lastQuorumState(cluster.quorum, cluster) : quorumState(cluster.quorum, cluster),
    master: markIfStale(masterState(cluster.master, connection.clockOffsetMs)),
    fencing: markIfStale(fencingState(cluster.fencing, stackContext)),
    device: isQuorumStale
      ? lastKnownState(quorumDeviceState(cluster.quorum))
      : quorumDeviceState(cluster.quorum),
    readAtMs: lastReadMs(cluster, connection),
    isHaInUse: !cluster.onlyMyGuests && cluster.master.state !== 'neverUsed',
  };
}

/** The HA status is reliable only if it is fresh and the connected node has quorum. */
function staleReasonOf(cluster: Cluster, connection: ConnectionStatus, nowMs: number): StaleReason | null {
  if (cluster.quorum.state === 'notQuorate' && isQuorumFailureCurrent(cluster, connection, nowMs))
    return 'noQuorum';
  const age = dataAge(cluster, connection, nowMs);
  if (age === 'neverLoaded') return 'neverLoaded';
  if (age === 'stale' || quorumAge(cluster, connection, nowMs) === 'stale') return 'stale';
  switch (cluster.quorum.state) {
    case 'quorate':
    case 'standalone':
      return null;
    case 'split':
      return isConnectedPartitionQuorate(cluster) ? null : 'noQuorum';
    case 'notQuorate':
      return 'noQuorum';
    case 'unknown':
      return cluster.onlyMyGuests ? null : 'quorumUnknown';
  }
}

function isConnectedPartitionQuorate(cluster: Cluster): boolean {
  const { respondingNode, views } = cluster.quorum;
  return views.some((view) => view.quorate === true && view.node === respondingNode);
}

/** Returns a string that changes whenever the context changes the text of the cluster's rows. */
export function contextSignature(context: ClusterContext): string {
  return [
    context.staleReason,
    context.cluster.name,
    context.cluster.master.node,
    context.cluster.placementModel,
    context.isHaInUse,
    JSON.stringify(context.cluster.missingReadPrivileges),
    JSON.stringify(context.cluster.thresholds),
    JSON.stringify(blockedStorageNames(context.cluster)),
    ...sectionNames.filter((name) => context.cluster.sections[name].state === 'failed'),
  ].join('\n');
}

/** Whether the votes of a cluster are from a current report. */
export function hasCurrentQuorum({ cluster, staleReason, hasCurrentQuorumFailure }: ClusterContext): boolean {
  // A loss of quorum stays current for a while after its last node has stopped responding, but its votes do not.
  const isResponding = cluster.sections.status.state !== 'failed';
  return staleReason === null || (hasCurrentQuorumFailure && isResponding);
}
