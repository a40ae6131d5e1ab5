import type { Clock } from '../../base/clock.ts';
import type { BackgroundNotes } from './backgroundNotes.ts';
import { type ClusterContext, contextSignature, type LastKnownReason } from './clusterContext.ts';
import { ClusterIndex } from './clusterIndex.ts';
import { parseConsoleId, toConsoleId } from './fleetIds.ts';
import type { JoinedRecords } from './joinedRecords.ts';
import type { MemberKind } from './judgement.ts';
import type { MutableChange } from './modelChange.ts';
import { leftOn, NodeLosses } from './nodeLosses.ts';
import { linkOf } from './recordLinks.ts';
import { Touched } from './touchedRecords.ts';
import { verdictOn, verdictOnNode } from './verdicts.ts';

/** The part of the fleet model that the indexer reads. */
interface IndexedModel extends JoinedRecords {
  context(clusterId: string): ClusterContext | undefined;
}

const emptyIndex = new ClusterIndex();

/** Keeps the index of each cluster and the health of its records up to date, reevaluating only what a change affects. */
export class FleetIndexer {
  readonly losses = new NodeLosses();
  readonly #model: IndexedModel;
  readonly #notes: BackgroundNotes;
  readonly #clock: Clock;
  readonly #indexes = new Map<string, ClusterIndex>();
  readonly #clusterOf = new Map<string, string>();
  readonly #lastKnown = new Map<string, LastKnownReason>();
  readonly #signatures = new Map<string, string>();
  /** The VMIDs of each cluster's unexpectedly stopped guests, as of its last update. */
  readonly #stoppedGuests = new Map<string, readonly number[]>();

  constructor(model: IndexedModel, notes: BackgroundNotes, clock: Clock) {
    this.#model = model;
    this.#notes = notes;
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
  lastKnown(clusterId: string): LastKnownReason {
    return this.#lastKnown.get(clusterId) ?? null;
  }

  /** Indexes one update of a store, and adds every affected record to `change`. */
  update(
    ids: { readonly removed: readonly string[]; readonly changed: readonly string[] },
    change: MutableChange,
  ): void {
    const touched = new Touched();
    for (const id of ids.removed) {
      change.removed.add(id);
      this.#removeRecord(id, touched);
    }
    for (const id of ids.changed) {
      change.changed.add(id);
      this.#indexRecord(id, touched);
    }
    this.reevaluate(touched, change);
    for (const clusterId of touched.clusters) this.refreshContext(clusterId, change);
  }

  /** Removes all clusters and records of a connection. */
  removeConnection(connectionId: string, change: MutableChange): void {
    const prefix = `cluster:${connectionId}.`;
    for (const [id, clusterId] of [...this.#clusterOf]) {
      if (!clusterId.startsWith(prefix)) continue;
      this.#clusterOf.delete(id);
      this.losses.forget(id);
      this.#notes.forget(id);
      change.changed.delete(id);
      change.removed.add(id);
    }
    for (const map of [this.#indexes, this.#lastKnown, this.#signatures, this.#stoppedGuests]) {
      for (const clusterId of [...map.keys()]) {
        if (!clusterId.startsWith(prefix)) continue;
        map.delete(clusterId);
        this.#notes.forget(clusterId);
        change.removed.add(clusterId);
      }
    }
  }

  /** Reevaluates the health of records. Nodes come first, because the states of guests depend on whether their node is online. */
  reevaluate(touched: Touched, change: MutableChange): void {
    for (const id of touched.joined) {
      if (!this.#clusterOf.has(id)) continue;
      change.changed.add(id);
      if (id.startsWith('node:')) touched.nodes.add(id);
    }
    for (const id of touched.nodes) this.#reevaluateNode(id, touched, change);
    for (const id of touched.others) {
      const clusterId = this.#clusterOf.get(id);
      if (clusterId === undefined) continue;
      const health = verdictOn(this.#model, id, clusterId, this.#clock.now());
      if (health !== undefined && this.index(clusterId).setHealth(id, health)) change.changed.add(id);
    }
  }

  /** Reevaluates the records whose health can change with time alone. */
  reevaluateTimed(change: MutableChange): void {
    const touched = new Touched();
    for (const index of this.#indexes.values())
      for (const id of index.timed) touched.of(id, index.link(id)?.kind);
    this.reevaluate(touched, change);
  }

  /** Recomputes the context of a cluster. If that affects its rows, the cluster is added to `change.contexts`. */
  refreshContext(clusterId: string, change: MutableChange): void {
    const context = this.#model.context(clusterId);
    if (context === undefined) return;
    change.changed.add(clusterId);
    const signature = contextSignature(context);
    if (this.#signatures.get(clusterId) === signature) return;
    const isFirstContext = !this.#signatures.has(clusterId);
    this.#signatures.set(clusterId, signature);
    this.#lastKnown.set(clusterId, context.lastKnown);
    change.contexts.add(clusterId);
    if (isFirstContext) return;
    // The state of a group depends on the cluster's placement model, which is part of the signature.
    const index = this.index(clusterId);
    for (const id of index.ids.group) {
      const health = verdictOn(this.#model, id, clusterId, this.#clock.now());
      if (health !== undefined) index.setHealth(id, health);
    }
  }

  #reevaluateNode(id: string, touched: Touched, change: MutableChange): void {
    const model = this.#model;
    const clusterId = this.#clusterOf.get(id);
    const node = model.node(id);
    if (clusterId === undefined || node === undefined) return;
    const previousShutdown = this.losses.shutdownOf(id);
    const hasMembershipChanged = this.losses.observe(id, node, this.#clock.now(), () =>
      leftOn(model, clusterId, node.name),
    );
    if (this.losses.shutdownOf(id) !== previousShutdown) touched.membersOn(model, id, clusterId);
    const health = verdictOnNode(model, id, clusterId, node, this.losses.get(id));
    if (this.index(clusterId).setHealth(id, health)) change.changed.add(id);
    if (!hasMembershipChanged) return;
    if (this.losses.has(id)) this.#notes.withdrawPromise(clusterId);
    else this.#notes.setFailureTolerance(clusterId, null);
    touched.membersOn(model, id, clusterId);
  }

  /** Adds or updates a record in its cluster's index, and collects the records that depend on it. */
  #indexRecord(id: string, touched: Touched): void {
    const model = this.#model;
    if (id.startsWith('cluster:')) {
      touched.clusters.add(id);
      for (const nodeId of this.index(id).ids.node) touched.nodes.add(nodeId);
      this.#updateStoppedGuests(id, touched);
      return;
    }
    const record = model.record(id);
    if (record === undefined || !('cluster' in record)) return;
    const parsed = parseConsoleId(id);
    if (parsed === null) return;
    const clusterId =
      this.#clusterOf.get(id) ?? toConsoleId(parsed.connectionId, `cluster:${record.cluster}`);
    const index = this.#indexes.get(clusterId) ?? new ClusterIndex();
    this.#indexes.set(clusterId, index);
    const before = index.link(id);
    const after = linkOf(parsed.kind as MemberKind, record);
    index.put(id, after);
    this.#clusterOf.set(id, clusterId);
    touched.clusters.add(clusterId);
    if (after.kind === 'guest' && after.node !== null && model.guest(id)?.status === 'running')
      this.losses.noteRunning(model.nodeId(clusterId, after.node), id);
    if (before === undefined && after.kind === 'node') touched.membersOn(model, id, clusterId);
    touched.neighbours(model, id, clusterId, before, after);
  }

  /** The cluster's record lists the unexpectedly stopped guests, so guests that are or were listed must be reevaluated. */
  #updateStoppedGuests(clusterId: string, touched: Touched): void {
    const { unaskedStops = [], missedStarts = [] } = this.#model.cluster(clusterId) ?? {};
    const previous = this.#stoppedGuests.get(clusterId) ?? [];
    const current = [...unaskedStops.map(({ vmid }) => vmid), ...missedStarts];
    if (previous.length === 0 && current.length === 0) return;
    this.#stoppedGuests.set(clusterId, current);
    for (const vmid of new Set([...previous, ...current]))
      touched.others.add(this.#model.guestId(clusterId, vmid));
  }

  #removeRecord(id: string, touched: Touched): void {
    if (id.startsWith('cluster:')) {
      touched.clusters.add(id);
      this.#lastKnown.delete(id);
      this.#signatures.delete(id);
      this.#stoppedGuests.delete(id);
      this.#notes.forget(id);
      return;
    }
    const clusterId = this.#clusterOf.get(id);
    if (clusterId === undefined) return;
    touched.clusters.add(clusterId);
    const index = this.index(clusterId);
    const before = index.link(id);
    index.remove(id);
    this.#clusterOf.delete(id);
    if (before === undefined) return;
    this.#notes.forget(id);
    this.losses.forget(id);
    if (before.kind === 'node') touched.membersOn(this.#model, id, clusterId);
    touched.neighbours(this.#model, id, clusterId, before, undefined);
    touched.forget(id);
    if (index.isEmpty) this.#indexes.delete(clusterId);
  }
}
