import type { Clock } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import type { Event } from '../../base/event.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { loadNaturalCollator } from '../../base/text.ts';
import { fleetListNames } from '../../contract/model/fleetLists.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { Finding } from '../../ha/checks/finding.ts';
import type { AdvisoryChecks } from '../alarms/advisories/advisory.ts';
import { AlarmRegistry } from '../alarms/alarmRegistry.ts';
import { AffectedRecords } from '../model/affectedRecords.ts';
import { BackgroundQueue, type TimeBudget } from '../model/backgroundQueue.ts';
import { ChangeEvents } from '../model/changeEvents.ts';
import { EvaluatedRecords } from '../model/evaluatedRecords.ts';
import { toFleetId } from '../model/fleetIds.ts';
import type { ClusterEntry, ModelConnection, OpenConnection } from '../model/fleetRecordLookup.ts';
import { hasSameIndexedFields, isRenamedGuest } from '../model/indexedFields.ts';
import { type ModelChange, type MutableChange, newChange } from '../model/modelChange.ts';
import type { NetBoxStatus } from '../model/netboxStatus.ts';
import { prepareForOneTurn } from '../model/preparation.ts';
import { QuietRounds, type RecordUpdate } from '../model/quietRounds.ts';
import type { FailoverTarget, RecoveryPrediction } from '../model/recoveryPrediction.ts';
import type { WritePermissions } from '../model/writePermissions.ts';
import type { FailureTolerance } from '../states/failureTolerance.ts';
import type { StoreChange } from '../store/fleetStore.ts';

/**
 * The fleet model: the records of all connections with their health, alarms and background results.
 *
 * A record's state is evaluated once, when it or its cluster changes. Alarm rules are stateless; `model/` tracks the
 * history that they need. An exception in a rule affects only its cluster.
 */

export { parseFleetId, toFleetId } from '../model/fleetIds.ts';
export type { ClusterEntry, ConnectionKind, ModelConnection } from '../model/fleetRecordLookup.ts';
export type { ModelChange } from '../model/modelChange.ts';

const tickMs = 5_000;
/** A quiet model evaluates every cluster at least this often, so that an undeclared due time hides no alarm. */
const maxQuietMs = 30_000;
/**
 * Latency makes the clock offset vary slightly between messages. Smaller changes are ignored, so elapsed times do not
 * jitter.
 */
const offsetToleranceMs = 1_000;

/** Above this number of clusters, alarms are evaluated over several event loop turns before views are notified. */
const maxClustersPerBatch = 20;

export interface FleetModelOptions {
  /** Limits predictions and checks. Default: no limit. */
  readonly backgroundBudget?: TimeBudget;
  /**
   * Whether a cluster is evaluated, and its change announced, only if it has news or a rule is due. Its records are
   * still current. This does not suit views, which show readings and elapsed times.
   */
  readonly isQuiet?: boolean;
}

/**
 * The records of all connections with their health, alarms and background results. Every view reads from this model.
 */
export class FleetModel extends EvaluatedRecords implements Disposable {
  #expectsFailureTolerance = false;
  readonly #events: ChangeEvents;
  /** The active alarms. */
  readonly alarms: AlarmRegistry;
  /** The queue for computations that must not block the editor. */
  readonly background: BackgroundQueue;
  readonly #advisoryChecks = new Map<string, AdvisoryChecks>();
  readonly #quietRounds: QuietRounds | null;
  #tickTimer: Disposable | null = null;
  #disposed = false;

  /** Fires at most once per 250 ms. Views use this event. */
  readonly onDidChange: Event<ModelChange>;
  /** Fires synchronously, for listeners that must not miss a transition. */
  readonly onDidChangeSync: Event<ModelChange>;

  constructor(clock: Clock, { backgroundBudget, isQuiet }: FleetModelOptions = {}) {
    super(clock);
    this.#quietRounds = isQuiet === true ? new QuietRounds(maxQuietMs - tickMs) : null;
    this.#events = new ChangeEvents(clock, () => prepareForOneTurn(clock, () => this.prepareAlarms()));
    this.background = new BackgroundQueue(clock, backgroundBudget ?? null);
    this.alarms = new AlarmRegistry(this, clock);
    this.#events.immediate((change) => {
      for (const id of change.removed) {
        this.#advisoryChecks.delete(id);
        this.#quietRounds?.delete(id);
      }
      this.alarms.invalidate(change);
    });
    this.alarms.acknowledgements.onDidChange(() => {
      const change = newChange();
      for (const id of this.clusterIds()) change.changed.add(id);
      for (const { id } of this.connections) change.connections.add(id);
      this.#events.publish(change);
    });
    this.onDidChange = this.#events.batched;
    this.onDidChangeSync = this.#events.immediate;
  }

  dispose(): void {
    this.#disposed = true;
    this.#tickTimer?.dispose();
    this.background.dispose();
    for (const { subscriptions } of this.openConnections.values()) subscriptions.dispose();
    this.openConnections.clear();
    this.byId.clear();
    this.#events.dispose();
  }

  /** Replaces the connections. Removed connections lose their records, and unchanged ones keep them. */
  setConnections(list: readonly ModelConnection[]): void {
    const desired = new Map(list.map((entry) => [entry.id, entry]));
    const change = newChange();
    for (const [id, openConnection] of [...this.openConnections]) {
      if (desired.get(id)?.connection !== openConnection.entry.connection)
        this.#remove(openConnection, change);
    }
    for (const entry of list) {
      const openConnection = this.openConnections.get(entry.id);
      if (openConnection === undefined) this.#add(entry, change);
      else if (openConnection.entry.name !== entry.name || openConnection.entry.tls !== entry.tls) {
        openConnection.entry = entry;
        change.connections.add(entry.id);
        for (const id of this.clusterIdsOf(entry.id)) change.contexts.add(id);
      }
    }
    this.invalidateOrder();
    this.#events.publish(change);
    this.#scheduleTick();
  }

  /** Fires {@link onDidChange} for the pending changes now, so that listeners need not wait for the next batch. */
  flushChanges(): void {
    this.#events.flush();
  }

  /** Returns all clusters: those with alarms first, simulated ones last, and otherwise by name. */
  override clusters(): readonly ClusterEntry[] {
    return this.alarms.sortForDisplay(super.clusters());
  }

  /** Stores the predicted outcomes for the offline nodes; `null` if no node is offline. */
  setRecoveryPrediction(clusterId: string, prediction: RecoveryPrediction | null): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    const before = this.results.recoveryPrediction(clusterId);
    if (!this.results.setRecoveryPrediction(clusterId, prediction)) return;
    const affected = new AffectedRecords();
    for (const outcomes of [before?.outcomes, prediction?.outcomes])
      for (const sid of outcomes?.keys() ?? []) {
        const id = this.resourceId(clusterId, sid);
        affected.others.add(id);
        // Its rows show the prediction even if its health stays the same.
        affected.related.add(id);
      }
    const change = newChange();
    change.changed.add(clusterId);
    this.indexer.reevaluate(affected, change);
    this.#events.publish(change);
  }

  /** Returns the predicted outcome of each HA resource if its node fails, by sid. The map is replaced on change. */
  failoverTargets(clusterId: string): ReadonlyMap<string, FailoverTarget> | undefined {
    return this.staleReason(clusterId) === null ? this.results.failoverTargets(clusterId) : undefined;
  }

  /** Stores the result of {@link failoverTargets}. */
  setFailoverTargets(clusterId: string, targets: ReadonlyMap<string, FailoverTarget>): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    if (this.results.setFailoverTargets(clusterId, targets)) this.#publishChanged([clusterId]);
  }

  /** Declares that the failure tolerance is computed for this model, so a missing result is pending. */
  expectFailureTolerance(): void {
    this.#expectsFailureTolerance = true;
  }

  /** Whether a cluster's failure tolerance has yet to be computed, as after connecting or after a node's return. */
  awaitsFailureTolerance(clusterId: string): boolean {
    return (
      this.#expectsFailureTolerance &&
      this.cluster(clusterId)?.mode === 'cluster' &&
      this.failureTolerance(clusterId) === undefined
    );
  }

  /** Stores the failure tolerance of a cluster; `null` if it does not apply. */
  setFailureTolerance(clusterId: string, state: FailureTolerance | null): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    if (this.results.setFailureTolerance(clusterId, state)) this.#publishChanged([clusterId]);
  }

  /** Returns the last result of the checks for advisories that need more than the records. */
  advisoryChecks(clusterId: string): AdvisoryChecks | undefined {
    return this.#advisoryChecks.get(clusterId);
  }

  /** Stores the result of those checks. The alarm rules turn its findings into alarms. */
  setAdvisoryChecks(clusterId: string, checks: AdvisoryChecks): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    const before = this.#advisoryChecks.get(clusterId);
    this.#advisoryChecks.set(clusterId, checks);
    if (!deepEqual(before?.items, checks.items)) this.#publishChanged([clusterId]);
  }

  /** Stores the progress of a cluster's drains, by node name. */
  setDrains(clusterId: string, drains: ReadonlyMap<string, DrainProgress>): void {
    const affected = new AffectedRecords();
    for (const id of this.index(clusterId).ids.node)
      if (this.results.setDrain(id, drains.get(this.node(id)?.name ?? ''))) affected.nodes.add(id);
    if (affected.nodes.size === 0) return;
    const change = newChange();
    this.indexer.reevaluate(affected, change);
    this.#events.publish(change);
  }

  /** Stores the findings of a cluster. They are valid until {@link staleReason} changes. */
  setFindings(clusterId: string, findings: readonly Finding[]): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    if (this.results.setFindings(clusterId, findings, this.staleReason(clusterId)))
      this.#publishChanged([clusterId]);
  }

  /** Stores the NetBox data reported by a connection's server, by fleet id. */
  setNetBox(connectionId: string, statuses: ReadonlyMap<string, NetBoxStatus>): void {
    this.#publishChanged(this.results.setNetBox(connectionId, statuses));
  }

  /** Stores the user's permissions. All rows of the connection are redrawn, because their menus depend on them. */
  setPermissions(connectionId: string, permissions: WritePermissions): void {
    if (
      this.connection(connectionId) === undefined ||
      !this.results.setPermissions(connectionId, permissions)
    )
      return;
    const change = newChange();
    for (const id of this.clusterIdsOf(connectionId)) change.contexts.add(id);
    this.#events.publish(change);
  }

  /** Runs a background computation for a cluster, and returns whether it succeeded. A failure raises an alarm. */
  attempt(clusterId: string, part: string, work: () => void): boolean {
    const before = this.errors.firstErrorMessage(clusterId);
    const hasSucceeded = this.errors.attempt(clusterId, part, () => {
      work();
      return true;
    });
    if (this.errors.firstErrorMessage(clusterId) !== before) this.#publishChanged([clusterId]);
    return hasSucceeded === true;
  }

  /**
   * Evaluates the outdated alarms of a large fleet, one cluster per step. Otherwise, the next call of {@link clusters}
   * evaluates them all at once.
   */
  *prepareAlarms(): Iterable<void> {
    // The rules sort by name.
    loadNaturalCollator();
    yield;
    if (!this.#isLargeFleet) return;
    for (const id of this.clusterIds()) {
      this.alarms.forCluster(id);
      yield;
    }
  }

  get #isLargeFleet(): boolean {
    return this.clusterIds().length > maxClustersPerBatch;
  }

  /** Reports records as changed after a background result for them was stored. */
  #publishChanged(ids: readonly string[]): void {
    const change = newChange();
    for (const id of ids) change.changed.add(id);
    this.#events.publish(change);
  }

  #add(entry: ModelConnection, change: MutableChange): void {
    const subscriptions = new DisposableStore();
    const { connection } = entry;
    const openConnection: OpenConnection = {
      entry,
      subscriptions,
      clockOffsetMs: connection.store.clockOffsetMs,
    };
    this.openConnections.set(entry.id, openConnection);
    subscriptions.add(connection.store.onDidChange((update) => this.#storeChanged(openConnection, update)));
    subscriptions.add(connection.store.onDidChangeAlarms((key) => this.#alarmsChanged(entry.id, key)));
    subscriptions.add(connection.onDidChangeState(() => this.#connectionChanged(entry.id)));
    change.connections.add(entry.id);
    const all = new Set<string>();
    for (const name of fleetListNames) for (const id of connection.store.list(name).keys()) all.add(id);
    this.#apply(openConnection, { changed: all, removed: new Set() }, change);
  }

  #remove(openConnection: OpenConnection, change: MutableChange): void {
    const { entry } = openConnection;
    openConnection.subscriptions.dispose();
    this.openConnections.delete(entry.id);
    this.results.delete(entry.id);
    change.connections.add(entry.id);
    for (const [id] of this.byId)
      if (id.startsWith(`${entry.id}.`, id.indexOf(':') + 1)) this.byId.delete(id);
    this.indexer.removeConnection(entry.id, change);
  }

  #connectionChanged(connectionId: string): void {
    const change = newChange();
    change.connections.add(connectionId);
    for (const id of this.clusterIdsOf(connectionId)) {
      change.changed.add(id);
      this.indexer.refreshContext(id, change);
    }
    this.#events.publish(change);
  }

  #alarmsChanged(connectionId: string, clusterKey: string | null): void {
    const change = newChange();
    if (clusterKey === null) change.connections.add(connectionId);
    else change.changed.add(toFleetId(connectionId, `cluster:${clusterKey}`));
    this.#events.publish(change);
  }

  #storeChanged(openConnection: OpenConnection, update: StoreChange): void {
    const offsetMs = openConnection.entry.connection.store.clockOffsetMs;
    if (Math.abs(offsetMs - openConnection.clockOffsetMs) > offsetToleranceMs)
      openConnection.clockOffsetMs = offsetMs;
    this.invalidateOrder();
    const change = newChange();
    if (!this.#applyQuietly(openConnection, update, change)) this.#apply(openConnection, update, change);
    this.#events.publish(change);
  }

  /** Replaces the records of one cluster without evaluating them if nothing calls for that. Returns whether it did. */
  #applyQuietly(
    { entry }: OpenConnection,
    { changed, removed }: StoreChange,
    change: MutableChange,
  ): boolean {
    const [first] = changed;
    if (this.#quietRounds === null || first === undefined || removed.size > 0) return false;
    const clusterId = this.clusterIdOf(toFleetId(entry.id, first)) ?? '';
    const thresholds = this.cluster(clusterId)?.thresholds;
    if (thresholds === undefined || this.#isDue(clusterId)) return false;
    const updates: RecordUpdate[] = [];
    for (const recordId of changed) {
      const id = toFleetId(entry.id, recordId);
      const before = this.byId.get(id);
      const after = entry.connection.store.get(recordId);
      if (before === undefined || after === undefined || this.clusterIdOf(id) !== clusterId) return false;
      updates.push({ id, before, after });
    }
    if (!this.#quietRounds.defer(clusterId, updates, thresholds)) return false;
    for (const { id, after } of updates) this.byId.set(id, after);
    if (updates.some(({ after }) => 'haManaged' in after)) this.index(clusterId).guestRevision += 1;
    this.indexer.noteGuestList(clusterId);
    // Some of these measure the time by a node's uptime.
    this.indexer.reevaluateTimeDependent(change, clusterId);
    return true;
  }

  #isDue(clusterId: string): boolean {
    return (
      this.alarms.isDue(clusterId) ||
      this.#quietRounds?.isOverdue(clusterId, this.clock.monotonicMs()) !== false
    );
  }

  /** Returns the records of a cluster that were replaced quietly. The caller must evaluate them. */
  #takeDeferred(clusterId: string): string[] {
    const ids = this.#quietRounds?.restart(clusterId, this.clock.monotonicMs()) ?? [];
    return ids.filter((id) => this.byId.has(id));
  }

  #apply(openConnection: OpenConnection, update: StoreChange, change: MutableChange): void {
    const connectionId = openConnection.entry.id;
    // Cache all records before indexing any, because a record can refer to others of the same update.
    const removed = [...update.removed].map((recordId) => toFleetId(connectionId, recordId));
    for (const id of removed) this.byId.delete(id);
    const changed: string[] = [];
    const renamed: string[] = [];
    const clusterKeys = new Set<string>();
    const clustersOfGuests = new Set<string>();
    for (const recordId of update.changed) {
      const id = toFleetId(connectionId, recordId);
      const record = openConnection.entry.connection.store.get(recordId);
      if (record === undefined) continue;
      const before = this.byId.get(id);
      if (hasSameIndexedFields(before, record) && !this.indexer.dependsOnDisks(id)) change.changed.add(id);
      else changed.push(id);
      if (isRenamedGuest(before, record)) renamed.push(id);
      clusterKeys.add('cluster' in record ? record.cluster : record.key);
      if ('haManaged' in record) clustersOfGuests.add(record.cluster);
      this.byId.set(id, record);
    }
    for (const key of clustersOfGuests)
      this.index(toFleetId(connectionId, `cluster:${key}`)).guestRevision += 1;
    const deferred = [...clusterKeys].flatMap((key) =>
      this.#takeDeferred(toFleetId(connectionId, `cluster:${key}`)),
    );
    this.indexer.update({ removed, changed: [...new Set([...changed, ...deferred])], renamed }, change);
  }

  #scheduleTick(): void {
    if (this.openConnections.size === 0) {
      this.#tickTimer?.dispose();
      this.#tickTimer = null;
    } else if (this.#tickTimer === null && !this.#disposed) {
      this.#tickTimer = this.clock.setTimeout(() => {
        this.#tickTimer = null;
        this.#tick();
        this.#scheduleTick();
      }, tickMs);
    }
  }

  #tick(): void {
    const change = newChange();
    this.indexer.reevaluateTimeDependent(change);
    if (this.#quietRounds === null) this.#tickViews(change);
    else
      for (const id of this.clusterIds().filter((id) => this.#isDue(id))) {
        this.indexer.update({ removed: [], changed: this.#takeDeferred(id), renamed: [] }, change);
        this.indexer.refreshContext(id, change);
      }
    this.#events.publish(change);
  }

  #tickViews(change: MutableChange): void {
    change.ticked = true;
    // Listing the clusters also evaluates their alarms, which starts the delays even if no view reads them. The alarms of
    // a large fleet are evaluated before each batch instead.
    const ids = this.#isLargeFleet ? this.clusterIds() : this.clusters().map(({ id }) => id);
    for (const id of ids) this.indexer.refreshContext(id, change);
  }
}
