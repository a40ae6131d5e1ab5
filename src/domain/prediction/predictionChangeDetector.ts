import type { Cluster } from '../../contract/model/cluster.ts';
import type { FleetRecord } from '../../contract/model/fleet.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { usedMemoryBytes } from '../../contract/model/nodeMemory.ts';
import { hasFailedPool } from '../../contract/model/storage/storageRisk.ts';
import { isManagerStatusCurrent } from '../../ha/prediction/drainProgress.ts';
import type { FleetModel, ModelChange } from '../fleet/fleetModel.ts';
import { RecordChangeDetector } from '../fleet/recordChangeDetector.ts';
import { localResourceFields } from './relevantFields.ts';

/** Detects the record changes that invalidate a cluster's predictions. */

/** Returns the fields of a guest that determine where it can run. Its load changes constantly and has no effect. */
export function guestPlacementFields(guest: Guest): unknown[] {
  const { node, status, haManaged, maxCpu, maxMemoryBytes } = guest;
  return [node, status, haManaged, maxCpu, maxMemoryBytes, localResourceFields(guest)];
}

function nodeFields(node: ClusterNode): unknown[] {
  const { name, online, haState, lrm, votes, maxCpu, maxMemoryBytes, storages, capabilities } = node;
  const storageFields = storages?.map((storage) => [storage.name, storage.shared, storage.available]);
  return [name, online, haState, lrm?.state, votes, maxCpu, maxMemoryBytes, storageFields, capabilities];
}

function clusterFields(cluster: Cluster): unknown[] {
  const { mode, quorum, master, fencing, sections, freshness } = cluster;
  return [
    mode,
    [quorum.state, quorum.votes, quorum.neededVotes],
    quorum.state === 'split' ? [quorum.respondingNode, quorum.views.map(({ quorate }) => quorate)] : null,
    [master.node, master.state, master.scheduler],
    fencing.state,
    Object.values(sections).map(({ state, droppedRows }) => [state, droppedRows]),
    freshness.consecutiveFailures > 0,
    isManagerStatusCurrent(cluster),
    cluster.configProgress,
    cephFields(cluster),
  ];
}

/** The messages of Ceph's checks contain counters that change with every poll during recovery. */
function cephFields({ ceph }: Cluster): unknown {
  if (ceph?.status == null) return ceph;
  const checks = ceph.status.checks.map((check) => ({ ...check, message: null }));
  return { ...ceph, status: { ...ceph.status, checks } };
}

/** Returns the fields of a record that predictions depend on. */
function fieldsOf(record: FleetRecord): unknown {
  if ('haManaged' in record) return guestPlacementFields(record);
  if ('online' in record) return nodeFields(record);
  if ('quorum' in record) return clusterFields(record);
  // For a storage, only pool health matters. `nodeFields` covers availability, and usage does not affect recovery.
  return 'usedRatio' in record
    ? `${hasFailedPool(record)} ${record.usedRatio === 1}`
    : { ...record, rawStatus: null, stateSinceMs: null };
}

function isSimilar(before: number | null, now: number | null): boolean {
  return before === null || now === null ? before === now : Math.abs(now - before) < memoryChangeThreshold;
}

/**
 * Memory usage changes with every poll. Only a change of at least this fraction of a node's memory triggers a new
 * prediction.
 */
const memoryChangeThreshold = 0.05;

function memoryRatioOf(node: ClusterNode | undefined): number | null {
  const [memoryBytes, maxMemoryBytes] =
    node === undefined ? [null, null] : [usedMemoryBytes(node), node.maxMemoryBytes];
  return memoryBytes === null || maxMemoryBytes === null || maxMemoryBytes <= 0
    ? null
    : memoryBytes / maxMemoryBytes;
}

/**
 * Detects the changes that affect predictions, ignoring those that come with every poll, such as load and timestamps.
 */
export class PredictionChangeDetector {
  readonly #model: FleetModel;
  readonly #records: RecordChangeDetector;
  /** The memory usage of each node (0 to 1) at its last relevant change. */
  readonly #memoryRatios = new Map<string, number | null>();

  constructor(model: FleetModel) {
    this.#model = model;
    this.#records = new RecordChangeDetector(model, fieldsOf);
  }

  /** Starts tracking a cluster, so that later changes can be detected. */
  track(clusterId: string): void {
    this.#records.track(clusterId);
    for (const id of this.#model.index(clusterId).ids.node)
      this.#memoryRatios.set(id, memoryRatioOf(this.#model.node(id)));
  }

  /** Returns the clusters with a change that affects predictions. */
  changedClusters(change: ModelChange): Set<string> {
    const clusters = this.#records.changedClusters(change);
    for (const id of change.removed) this.#memoryRatios.delete(id);
    for (const id of change.changed) {
      const before = this.#memoryRatios.get(id);
      if (before === undefined) continue;
      const clusterId = this.#model.clusterIdOf(id);
      const ratio = memoryRatioOf(this.#model.node(id));
      if (clusterId === undefined || (isSimilar(before, ratio) && !clusters.has(clusterId))) continue;
      this.#memoryRatios.set(id, ratio);
      clusters.add(clusterId);
    }
    return clusters;
  }
}
