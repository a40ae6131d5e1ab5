import type { Cluster } from '../../contract/model/cluster.ts';
import { sectionNames } from '../../contract/model/sectionNames.ts';
import type { StateView } from '../../contract/stateView.ts';
import { type ConnectionView, dataAge, freshnessState, lastReadMs } from '../states/freshnessStates.ts';
import { fencingState, masterState } from '../states/haStackStates.ts';
import { isQuorumFailureCurrent, quorumAge } from '../states/quorumAge.ts';
import { lastQuorumState, quorumDeviceState, quorumState } from '../states/quorumStates.ts';
import { lastKnownState } from '../states/states.ts';

/** Why a cluster's data is only its last known state; `null` while the data is current. */
export type LastKnownReason = 'noQuorum' | 'quorumUnknown' | 'stale' | 'neverRead' | null;

/** The cluster-level states at one point in time, and whether the cluster's data is current. */
export interface ClusterContext {
  readonly cluster: Cluster;
  readonly lastKnown: LastKnownReason;
  readonly freshness: StateView;
  /** Whether a loss of quorum or a partition was reported recently, even if the rest of the data is stale. */
  readonly badQuorumIsCurrent: boolean;
  /** The current quorum state, or the last known one if the data is stale. */
  readonly quorum: StateView;
  readonly master: StateView;
  readonly fencing: StateView;
  readonly device: StateView;
  /** When the data was loaded, on the local clock. */
  readonly readAtMs: number | null;
  /** False if the HA manager has never been active. */
  readonly haUsed: boolean;
}

export interface ContextInputs {
  readonly connection: ConnectionView;
  readonly resources: number;
  /** Whether the server sent a newer version of the cluster that could not be parsed. */
  readonly isOutdated?: boolean;
  readonly nowMs: number;
}

/** Evaluates the cluster-level states as of `nowMs`. */
export function clusterContext(cluster: Cluster, inputs: ContextInputs): ClusterContext {
  const { connection, nowMs } = inputs;
  const badQuorumIsCurrent = isQuorumFailureCurrent(cluster, connection, nowMs);
  const reported = lastKnownReason(cluster, connection, nowMs);
  const lastKnown = reported === null && inputs.isOutdated === true ? 'stale' : reported;
  const old = !badQuorumIsCurrent && (lastKnown === 'stale' || lastKnown === 'neverRead');
  const facts = { resources: inputs.resources, nowMs, clockOffsetMs: connection.clockOffsetMs };
  const shown = (state: StateView): StateView => (lastKnown === null ? state : lastKnownState(state));
  return {
    cluster,
    lastKnown,
    badQuorumIsCurrent,
    freshness: freshnessState(cluster, connection, nowMs),
    quorum: old ? lastQuorumState(cluster.quorum, cluster) : quorumState(cluster.quorum, cluster),
    master: shown(masterState(cluster.master, connection.clockOffsetMs)),
    fencing: shown(fencingState(cluster.fencing, facts)),
    device: old ? lastKnownState(quorumDeviceState(cluster.quorum)) : quorumDeviceState(cluster.quorum),
    readAtMs: lastReadMs(cluster, connection),
    haUsed: cluster.master.state !== 'never',
  };
}

/** The HA status is reliable only if it is fresh and the connected node has quorum. */
function lastKnownReason(cluster: Cluster, connection: ConnectionView, nowMs: number): LastKnownReason {
  if (cluster.quorum.state === 'notQuorate' && isQuorumFailureCurrent(cluster, connection, nowMs))
    return 'noQuorum';
  const age = dataAge(cluster, connection, nowMs);
  if (age === 'never') return 'neverRead';
  if (age === 'stale' || quorumAge(cluster, connection, nowMs) === 'stale') return 'stale';
  switch (cluster.quorum.state) {
    case 'quorate':
    case 'standalone':
      return null;
    case 'split':
      return answeringSideIsQuorate(cluster) ? null : 'noQuorum';
    case 'notQuorate':
      return 'noQuorum';
    case 'unknown':
      return 'quorumUnknown';
  }
}

function answeringSideIsQuorate(cluster: Cluster): boolean {
  const { answeringNode, views } = cluster.quorum;
  return views.some((view) => view.quorate === true && view.node === answeringNode);
}

/** Returns a string that changes whenever the context changes the text of the cluster's rows. */
export function contextSignature(context: ClusterContext): string {
  return [
    context.lastKnown,
    context.cluster.name,
    context.cluster.master.node,
    context.cluster.placementModel,
    context.haUsed,
    JSON.stringify(context.cluster.missingRights),
    ...sectionNames.filter((name) => context.cluster.sections[name].state === 'failed'),
  ].join('\n');
}
