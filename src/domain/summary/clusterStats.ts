import type { BackupCounts } from '../../contract/model/fleetQueries.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import type { StateView } from '../../contract/stateView.ts';
import { missingPrivilegeFor } from '../../ha/checks/missingPrivileges.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import type { Alarm } from '../alarms/alarm.ts';
import { recordedHealthCounts } from '../backups/recordedHealthCounts.ts';
import { countGuestStates } from '../effective/effectiveState.ts';
import { outagesWithoutQuorum } from '../effective/quorumLoss.ts';
import { clusterCapacity, type Usage } from '../fleet/clusterCapacity.ts';
import { clusterDisplayName } from '../fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import type { ClusterContext } from '../model/clusterContext.ts';
import { isIntentionallyOffState } from '../states/intentionallyOffStates.ts';
import { isNodeOffline } from '../states/nodeStates.ts';
import { clusterHealth, type HealthView } from './clusterHealth.ts';
import { clusterState } from './clusterState.ts';
import { countBackups } from './countBackups.ts';

/** Computes the counts and resource usage of one cluster, which the pages show and the aggregator serves. */

/** The statistics of one cluster. A value is `null` if it is not reported, hidden by a privilege, or stale. */
export interface ClusterStats {
  readonly entry: ClusterEntry;
  readonly name: string;
  readonly context: ClusterContext;
  readonly state: StateView;

  readonly health: HealthView;
  readonly alarms: readonly Alarm[];
  readonly nodes: NodeCounts | null;
  readonly guests: GuestCounts | null;

  readonly backups: BackupCounts;
  readonly downCount: number | null;
  readonly frozenCount: number;
  /** The guests that should be running on the unreachable nodes of a cluster without quorum. */
  readonly mayBeDownCount: number;
  /** The number of nodes and guests that the counts above omit, because of old data or a lack of quorum. */
  readonly uncounted: { readonly nodes: number; readonly guests: number };
  readonly cpu: Usage | null;
  readonly memory: Usage | null;
  readonly storage: FullestStorage | null;
}

export interface NodeCounts {
  readonly total: number;
  readonly online: number;
  /** Excludes nodes that are intentionally off or in maintenance. */
  readonly offline: number;
  readonly maintenance: number;
  readonly intentionallyOff: number;
  /** In a cluster without quorum, the nodes that the responding node cannot reach. They may still be running. */
  readonly unreachable: number;
  /** The nodes that are online but have no quorum. */
  readonly withoutQuorum: number;
}

/** Templates are not counted. */
export interface GuestCounts {
  readonly total: number;
  readonly running: number;
  /** Excludes guests that are down. */
  readonly stopped: number;
  readonly paused: number;
}

export interface FullestStorage {
  readonly id: string;
  readonly record: ClusterStorage;
  readonly ratio: number;
  /** The number of other storages whose usage is unknown. */
  readonly unknownCount: number;
}

/** Computes the statistics of a cluster.  */
export function clusterStats(model: FleetModel, entry: ClusterEntry, context: ClusterContext): ClusterStats {
  const { id, record } = entry;
  const isCurrent = context.staleReason === null;
  const hasResources = isCurrent && record.sections.resources.state === 'read';
  const alarms = model.alarms.forCluster(id);
  const counts = countGuestStates(model, id);
  const guests =
    hasResources && missingPrivilegeFor(record, 'guests') === null
      ? {
          total: model.index(id).ids.guest.size - counts.template,
          running: counts.running,
          stopped: counts.stopped,
          paused: counts.paused,
        }
      : null;
  const isDownCountKnown =
    guests !== null && record.sections.haStatus.state !== 'failed' && counts.unknown === 0;
  const nodes = record.sections.status.state === 'read' ? nodeCounts(model, id, context) : null;
  const mayBeDownCount = [...outagesWithoutQuorum(model, id).values()].filter(
    ({ tone }) => tone !== 'fail',
  ).length;
  const index = model.index(id);
  const state = clusterState(model, context, id);
  const { cpu = null, memory = null } = hasResources ? clusterCapacity(model, id) : {};
  return {
    entry,
    name: clusterDisplayName(model, entry),
    context,
    state,
    health: clusterHealth(model, id, context, state),
    backups: countBackups(model, entry),
    alarms,
    nodes,
    guests,
    downCount: counts.down + counts.frozen > 0 || isDownCountKnown ? counts.down : null,
    frozenCount: counts.frozen,
    mayBeDownCount,
    uncounted: {
      nodes: nodes === null ? index.ids.node.size : 0,
      guests:
        Math.max(0, counts.unknown - mayBeDownCount) + (isCurrent ? 0 : counts.running + counts.stopped),
    },
    cpu,
    memory,
    storage:
      hasResources && missingPrivilegeFor(record, 'storages') === null ? fullestStorage(model, id) : null,
  };
}

/** The figures of a cluster at its last update. They belong in no total. */
export interface LastKnownStats extends Pick<ClusterStats, 'cpu' | 'memory' | 'storage'> {
  readonly running: number | null;
  readonly backedUp: number | null;
}

/** Returns the last figures of a cluster whose data is stale, and `null` for any other. */
export function lastKnownStats(model: FleetModel, { id, record }: ClusterEntry): LastKnownStats | null {
  if (model.staleReason(id) !== 'stale' || record.sections.resources.readAtMs === null) return null;
  const { cpu, memory } = clusterCapacity(model, id);
  return {
    cpu,
    memory,
    storage: fullestStorage(model, id),
    // Zero can also mean that the guests were hidden or not checked.
    running: model.index(id).tallies.guest.countRunState('running') || null,
    backedUp: recordedHealthCounts(record.backups).ok || null,
  };
}

/** Returns `null` if the node states are stale. Without quorum, uses the states that the responding node reports. */
function nodeCounts(
  model: FleetModel,
  clusterId: string,
  { staleReason, cluster }: ClusterContext,
): NodeCounts | null {
  if (staleReason !== null && staleReason !== 'noQuorum') return null;
  const counts = {
    total: 0,
    online: 0,
    offline: 0,
    maintenance: 0,
    intentionallyOff: 0,
    unreachable: 0,
    withoutQuorum: 0,
  };
  for (const id of model.index(clusterId).ids.node) {
    const node = model.node(id);
    const state = model.state(id);
    if (node === undefined || state === undefined) continue;
    counts.total += 1;
    const isOnline = staleReason === null ? isNodeOffline(node) === false : node.online === true;
    if (isOnline) counts.online += 1;
    if (isIntentionallyOffState(state)) counts.intentionallyOff += 1;
    else if (staleReason === 'noQuorum') {
      const lacksQuorum =
        isOnline || cluster.quorum.views.some((view) => view.node === node.name && view.quorate === false);
      if (node.online !== null) counts[lacksQuorum ? 'withoutQuorum' : 'unreachable'] += 1;
    } else if (isInMaintenance(node) === true && state.tone !== 'fail') counts.maintenance += 1;
    else if (isNodeOffline(node) === true) counts.offline += 1;
  }
  return counts;
}

function fullestStorage(model: FleetModel, clusterId: string): FullestStorage | null {
  let fullest: Omit<FullestStorage, 'unknownCount'> | null = null;
  let unknownCount = 0;
  for (const id of model.index(clusterId).ids.storage) {
    const record = model.storage(id);
    if (record === undefined || model.isOffline(clusterId, record.node)) continue;
    const ratio = record.usedRatio;
    if (ratio === null) unknownCount += 1;
    else if (fullest === null || ratio > fullest.ratio) fullest = { id, record, ratio };
  }
  return fullest === null ? null : { ...fullest, unknownCount };
}
