import type { Clock } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import { internText } from '../../base/interner.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { StaleReason } from '../../ha/checks/finding.ts';
import { guestConditions, hasHungStorage } from '../states/guestConditions.ts';
import { isNodeOffline } from '../states/nodeStates.ts';
import { AffectedRecords } from './affectedRecords.ts';
import type { BackgroundResults } from './backgroundResults.ts';
import { type ClusterContext, contextSignature } from './clusterContext.ts';
import { ClusterIndex } from './clusterIndex.ts';
import type { EvaluationErrors } from './evaluationErrors.ts';
import { FleetIdMap } from './fleetIdMap.ts';
import { parseFleetId, toFleetId } from './fleetIds.ts';
import { GuestTransitionTracker } from './guestTransitions.ts';
import type { MemberKind } from './health.ts';
import { indexedFieldsOf } from './indexedFields.ts';
import type { MutableChange } from './modelChange.ts';
import { hasLeftCluster, NodeDepartureTracker } from './nodeDepartures.ts';
import { captureNodeState, NodeOutageTracker } from './nodeOutages.ts';
import { clockOffsetOf, nodeHealth, recordHealth } from './recordHealth.ts';
import type { RelatedRecordLookup } from './relatedRecordLookup.ts';
import { type RestoredNodeState, restoreNodeState } from './savedNodeState.ts';

/** Updates the cluster indexes and the health of records when the fleet changes. */

/** The part of the fleet model that the indexer reads. */
interface IndexedModel extends RelatedRecordLookup {
  readonly errors: EvaluationErrors;
  context(clusterId: string): ClusterContext | undefined;
}

/** After a longer gap between two guest lists, it is unknown when a guest's status changed. */
const guestListGapMs = 60_000;

const emptyIndex = new ClusterIndex();

/**
 * Keeps the index of each cluster and the health of its records up to date, reevaluating only what a change affects.
 */
export class FleetIndexer {
  readonly outages = new NodeOutageTracker();
  readonly departures = new NodeDepartureTracker();
  readonly transitions = new GuestTransitionTracker();
  /** Saved states by node id. Each is applied when its node is first observed. */
  readonly restoredNodes = new Map<string, RestoredNodeState>();
  readonly #model: IndexedModel;
  readonly #results: BackgroundResults;
  readonly #clock: Clock;
  readonly #indexes = new Map<string, ClusterIndex>();
  readonly #clusterOf = new FleetIdMap<string>();
  readonly #staleReason = new Map<string, StaleReason | null>();
  readonly #signatures = new Map<string, string>();
  /** The VMIDs of each cluster's unexpectedly stopped guests, as of its last update. */
  readonly #stoppedGuests = new Map<string, readonly number[]>();
  /** When each cluster's guest list was read, as of its last update, on the server's clock. */
  readonly #guestListReadMs = new Map<string, number | null>();

  constructor(model: IndexedModel, results: BackgroundResults, clock: Clock) {
    this.#model = model;
    this.#results = results;
    this.#clock = clock;
  }

  /** Returns the index of a cluster, or an empty one if the cluster has no records. */
  index(clusterId: string): ClusterIndex {
    return this.#indexes.get(clusterId) ?? emptyIndex;
  }

  /** Returns the id of the cluster in whose index a record is. */
  clusterOf(id: string): string | undefined {
    return this.#clusterOf.get(id);
  }

  /** Returns why a cluster's data is not current, as of its last refresh. */
  staleReason(clusterId: string): StaleReason | null {
    return this.#staleReason.get(clusterId) ?? null;
  }

  /** Indexes one update of a store, and adds every affected record to `change`. */
  update(
    ids: Readonly<Record<'removed' | 'changed' | 'renamed', readonly string[]>>,
    change: MutableChange,
  ): void {
    const affected = new AffectedRecords();
    for (const id of ids.removed) {
      change.removed.add(id);
      this.#removeRecord(id, affected);
    }
    for (const id of ids.renamed) this.index(this.#clusterOf.get(id) ?? '').revision += 1;
    for (const id of ids.changed) {
      change.changed.add(id);
      this.#indexRecord(id, affected);
    }
    for (const clusterId of affected.clusters)
      this.#model.errors.attempt(clusterId, 'conditions', () => this.#updateConditions(clusterId, affected));
    this.reevaluate(affected, change);
    for (const clusterId of affected.clusters) this.refreshContext(clusterId, change);
  }

  /** Removes all clusters and records of a connection. */
  removeConnection(connectionId: string, change: MutableChange): void {
    const prefix = `cluster:${connectionId}.`;
    for (const [id, clusterId] of this.#clusterOf) {
      if (!clusterId.startsWith(prefix)) continue;
      this.#clusterOf.delete(id);
      this.#forget(id);
      change.changed.delete(id);
      change.removed.add(id);
    }
    for (const map of [
      this.#indexes,
      this.#staleReason,
      this.#signatures,
      this.#stoppedGuests,
      this.#guestListReadMs,
    ]) {
      for (const clusterId of [...map.keys()]) {
        if (!clusterId.startsWith(prefix)) continue;
        map.delete(clusterId);
        this.#model.errors.clear(clusterId);
        this.#results.delete(clusterId);
        change.removed.add(clusterId);
      }
    }
  }

  /**
   * Reevaluates the health of records. Nodes come first, because the states of guests depend on whether their node is
   * online.
   */
  reevaluate(affected: AffectedRecords, change: MutableChange): void {
    for (const id of affected.related) {
      if (!this.#clusterOf.has(id)) continue;
      change.changed.add(id);
      if (id.startsWith('node:')) affected.nodes.add(id);
    }
    const { errors } = this.#model;
    for (const id of affected.nodes)
      errors.attempt(this.#clusterOf.get(id) ?? '', id, () => this.#reevaluateNode(id, affected, change));
    const nowMs = this.#clock.now();
    for (const id of affected.others) {
      const clusterId = this.#clusterOf.get(id);
      if (clusterId === undefined) continue;
      const health = errors.attempt(clusterId, id, () => recordHealth(this.#model, id, clusterId, nowMs));
      if (health !== undefined && this.index(clusterId).setHealth(id, health)) change.changed.add(id);
    }
  }

  /** Reevaluates the records of one or all clusters whose health can change with time alone. */
  reevaluateTimeDependent(change: MutableChange, clusterId?: string): void {
    const affected = new AffectedRecords();
    for (const index of clusterId === undefined ? this.#indexes.values() : [this.index(clusterId)])
      for (const id of index.timeDependent) affected.add(id, index.fields(id)?.kind);
    this.reevaluate(affected, change);
  }

  /** Recomputes the context of a cluster. If that affects its rows, the cluster is added to `change.contexts`. */
  refreshContext(clusterId: string, change: MutableChange): void {
    if (this.#model.cluster(clusterId) === undefined) return;
    change.changed.add(clusterId);
    const context = this.#model.errors.attempt(clusterId, 'context', () => this.#model.context(clusterId));
    if (context === undefined) return;
    this.noteGuestList(clusterId);
    const signature = contextSignature(context);
    if (this.#signatures.get(clusterId) === signature) return;
    const isFirstContext = !this.#signatures.has(clusterId);
    this.#signatures.set(clusterId, signature);
    this.#staleReason.set(clusterId, context.staleReason);
    change.contexts.add(clusterId);
    if (isFirstContext) return;
    // Groups depend on the cluster's placement model and storages on its thresholds and Ceph. All are part of the signature.
    const index = this.index(clusterId);
    for (const id of [...index.ids.group, ...index.ids.storage]) {
      const health = recordHealth(this.#model, id, clusterId, this.#clock.now());
      if (health !== undefined && index.setHealth(id, health)) change.changed.add(id);
    }
  }

  /** Records that the guests of a cluster are known as of its last guest list. */
  noteGuestList(clusterId: string): void {
    this.#guestListReadMs.set(clusterId, this.#model.cluster(clusterId)?.sections.resources.readAtMs ?? null);
  }

  /** Whether the health of a guest currently depends on where its disks are. */
  dependsOnDisks(guestId: string): boolean {
    return hasHungStorage(this.index(this.#clusterOf.get(guestId) ?? '').conditions);
  }

  #updateConditions(clusterId: string, affected: AffectedRecords): void {
    const index = this.#indexes.get(clusterId);
    if (index === undefined) return;
    const nodes = [...index.ids.node].flatMap((id) => this.#model.node(id) ?? []);
    const storages = [...index.ids.storage].flatMap((id) => this.#model.storage(id) ?? []);
    const conditions = guestConditions(this.#model.cluster(clusterId), nodes, storages);
    if (deepEqual(conditions, index.conditions)) return;
    index.conditions = conditions;
    for (const kind of ['guest', 'ha', 'storage'] as const)
      for (const id of index.ids[kind]) affected.others.add(id);
  }

  #reevaluateNode(id: string, affected: AffectedRecords, change: MutableChange): void {
    const model = this.#model;
    const clusterId = this.#clusterOf.get(id);
    const node = model.node(id);
    if (clusterId === undefined || node === undefined) return;
    const nowMs = this.#clock.now();
    const restored = this.restoredNodes.get(id);
    this.restoredNodes.delete(id);
    if (restored !== undefined)
      restoreNodeState(this, id, restored, { isOffline: isNodeOffline(node) === true, nowMs });
    const previousMode = this.outages.shutdownOf(id)?.mode;
    const hasMembershipChanged = this.outages.observe(id, {
      node,
      nowMs,
      clockOffsetMs: clockOffsetOf(model, id),
      capture: (stoppedSinceMs) => captureNodeState(model, clusterId, node.name, stoppedSinceMs),
    });
    // If the node failed after its state was saved, Proxmox reports its guests as unknown. Use the saved list of
    // running guests instead.
    for (const vmid of restored?.outage === null && this.outages.has(id) ? restored.runningVmids : []) {
      const guest = model.guest(model.guestId(clusterId, vmid));
      if (guest?.node === node.name && guest.status === 'unknown')
        this.outages.addRunningGuest(id, model.guestId(clusterId, vmid));
    }
    for (const vmid of node.ownReport?.runningVmids ?? [])
      this.outages.addRunningGuest(id, model.guestId(clusterId, vmid));
    this.#observeDeparture(id, clusterId, node, nowMs);
    if (this.outages.shutdownOf(id)?.mode !== previousMode) affected.addNodeMembers(model, id, clusterId);
    const health = nodeHealth(model, id, clusterId, node, this.outages.get(id), nowMs);
    if (this.index(clusterId).setHealth(id, health)) change.changed.add(id);
    if (!hasMembershipChanged) return;
    if (this.outages.has(id)) this.#results.discardToleratedResult(clusterId);
    else this.#results.setFailureTolerance(clusterId, null);
    affected.addNodeMembers(model, id, clusterId);
  }

  #observeDeparture(id: string, clusterId: string, node: ClusterNode, nowMs: number): void {
    const cluster = this.#model.cluster(clusterId);
    if (cluster === undefined) return;
    const isPlanned = (this.outages.get(id)?.plannedUntilMs ?? null) !== null;
    const members = (): ClusterNode[] =>
      [...this.index(clusterId).ids.node].flatMap((member) => this.#model.node(member) ?? []);
    this.departures.observe(id, isPlanned ? false : hasLeftCluster(node, cluster, members), nowMs);
  }

  /** Returns `stale` if the previous guest list was read long before the current one, as after a gap in polling. */
  #guestListAge(clusterId: string): 'stale' | 'current' {
    const cluster = this.#model.cluster(clusterId);
    const readAtMs = cluster?.sections.resources.readAtMs ?? 0;
    const limitMs = Math.max(guestListGapMs, 2 * (cluster?.freshness.intervalMs ?? 0));
    return readAtMs - (this.#guestListReadMs.get(clusterId) ?? readAtMs) > limitMs ? 'stale' : 'current';
  }

  /** Discards what was tracked and computed for a removed record. */
  #forget(id: string): void {
    for (const tracker of [this.#results, this.outages, this.departures, this.transitions])
      tracker.delete(id);
  }

  /** Adds or updates a record in its cluster's index, and collects the records that depend on it. */
  #indexRecord(id: string, affected: AffectedRecords): void {
    const model = this.#model;
    if (id.startsWith('cluster:')) {
      affected.clusters.add(id);
      for (const nodeId of this.index(id).ids.node) affected.nodes.add(nodeId);
      // The cluster's "intentionally off" marks may have changed. They affect only storages that a node does not
      // report, which are all in `timeDependent`.
      for (const memberId of this.index(id).timeDependent)
        if (memberId.startsWith('storage:')) affected.others.add(memberId);
      this.#updateStoppedGuests(id, affected);
      return;
    }
    const record = model.record(id);
    if (record === undefined || !('cluster' in record)) return;
    const parsed = parseFleetId(id);
    if (parsed === null) return;
    const clusterId =
      this.#clusterOf.get(id) ?? internText(toFleetId(parsed.connectionId, `cluster:${record.cluster}`));
    const index = this.#indexes.get(clusterId) ?? new ClusterIndex();
    this.#indexes.set(clusterId, index);
    const before = index.fields(id);
    const after = indexedFieldsOf(parsed.kind as MemberKind, record);
    index.put(id, after);
    this.#clusterOf.set(id, clusterId);
    affected.clusters.add(clusterId);
    if (after.kind === 'guest')
      this.transitions.observe(
        id,
        record as Guest,
        before === undefined ? 'none' : this.#guestListAge(clusterId),
        this.#clock.now(),
      );
    if (after.kind === 'guest' && after.node !== null) {
      const isRunning = model.guest(id)?.status === 'running';
      this.outages.observeGuest(model.nodeId(clusterId, after.node), id, isRunning, this.#clock.now());
    }
    if (after.kind === 'guest' && hasHungStorage(index.conditions))
      affected.others.add(model.resourceIdOf(id) ?? id);
    if (before === undefined && after.kind === 'node') affected.addNodeMembers(model, id, clusterId);
    affected.addWithRelated(model, id, clusterId, before, after);
  }

  /**
   * The cluster's record lists the unexpectedly stopped guests, so guests that are or were listed must be reevaluated.
   */
  #updateStoppedGuests(clusterId: string, affected: AffectedRecords): void {
    const {
      unexpectedStops = [],
      missedStarts = [],
      failedStarts = [],
    } = this.#model.cluster(clusterId) ?? {};
    const previous = this.#stoppedGuests.get(clusterId) ?? [];
    const current = [...[...unexpectedStops, ...failedStarts].map(({ vmid }) => vmid), ...missedStarts];
    if (previous.length === 0 && current.length === 0) return;
    this.#stoppedGuests.set(clusterId, current);
    for (const vmid of new Set([...previous, ...current])) {
      const id = this.#model.guestId(clusterId, vmid);
      affected.others.add(id).add(this.#model.resourceIdOf(id) ?? id);
    }
  }

  #removeRecord(id: string, affected: AffectedRecords): void {
    if (id.startsWith('cluster:')) {
      affected.clusters.add(id);
      this.#model.errors.clear(id);
      this.#staleReason.delete(id);
      this.#signatures.delete(id);
      this.#stoppedGuests.delete(id);
      this.#guestListReadMs.delete(id);
      this.#results.delete(id);
      return;
    }
    const clusterId = this.#clusterOf.get(id);
    if (clusterId === undefined) return;
    affected.clusters.add(clusterId);
    const index = this.index(clusterId);
    const before = index.fields(id);
    index.remove(id);
    this.#model.errors.clear(clusterId, id);
    this.#clusterOf.delete(id);
    if (before === undefined) return;
    this.#forget(id);
    if (before.kind === 'node') affected.addNodeMembers(this.#model, id, clusterId);
    affected.addWithRelated(this.#model, id, clusterId, before, undefined);
    affected.delete(id);
    if (index.isEmpty) this.#indexes.delete(clusterId);
  }
}
