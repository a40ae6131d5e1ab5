import type { Clock } from '../../base/clock.ts';
import type { Event } from '../../base/event.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { compareNatural } from '../../base/text.ts';
import { fleetListNames } from '../../contract/model/fleetLists.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { HaRule } from '../../contract/model/placement.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { Finding } from '../../ha/checks/finding.ts';
import { AlarmRegistry } from '../alarms/alarmRegistry.ts';
import { AffectedRecords } from '../model/affectedRecords.ts';
import { BackgroundQueue, type TimeBudget } from '../model/backgroundQueue.ts';
import { BackgroundResults } from '../model/backgroundResults.ts';
import { ChangeEvents } from '../model/changeEvents.ts';
import { type ClusterContext, clusterContext, type LastKnownReason } from '../model/clusterContext.ts';
import type { ClusterIndex } from '../model/clusterIndex.ts';
import {
  type ClusterEntry,
  ConnectedRecords,
  type ModelConnection,
  type OpenConnection,
} from '../model/connectedRecords.ts';
import { EvaluationErrors } from '../model/evaluationErrors.ts';
import { parseFleetId, toFleetId } from '../model/fleetIds.ts';
import { FleetIndexer } from '../model/fleetIndexer.ts';
import type { GuestTransition } from '../model/guestTransitions.ts';
import type { Health, MemberKind } from '../model/health.ts';
import { differsOnlyInLoad } from '../model/indexedFields.ts';
import type { JoinedRecords } from '../model/joinedRecords.ts';
import { staleRecordsOf } from '../model/missingSections.ts';
import { type ModelChange, type MutableChange, newChange } from '../model/modelChange.ts';
import type { NetBoxStatus } from '../model/netboxStatus.ts';
import type { NodeDepartures } from '../model/nodeDepartures.ts';
import type { NodeOutage, NodeShutdown } from '../model/nodeOutages.ts';
import type { NodeReturn } from '../model/nodeReturn.ts';
import type { RecoveryPrediction } from '../model/recoveryPrediction.ts';
import { type RestoredNodeState, type SavedNodeState, saveNodeState } from '../model/savedNodeState.ts';
import type { WritePermissions } from '../model/writePermissions.ts';
import type { FailureTolerance } from '../states/failureTolerance.ts';
import { nodeStateWithoutQuorum, type ShutdownMode } from '../states/nodeStates.ts';
import { isProblemTone, lastKnownState } from '../states/states.ts';
import type { StoreChange } from '../store/fleetStore.ts';

export type { ClusterEntry, ConnectionKind, ModelConnection } from '../model/connectedRecords.ts';
export { parseFleetId, toFleetId } from '../model/fleetIds.ts';
export type { ModelChange } from '../model/modelChange.ts';

const tickMs = 5_000;
/**
 * Latency makes the clock offset vary slightly between messages. Smaller changes are ignored, so elapsed times do not
 * jitter.
 */
const offsetToleranceMs = 1_000;

/** The records of all connections with their health, alarms and background results. Every view reads from this model. */
export class FleetModel extends ConnectedRecords implements JoinedRecords, Disposable {
  readonly #clock: Clock;
  readonly #events: ChangeEvents;
  readonly #results = new BackgroundResults();
  readonly #indexer: FleetIndexer;
  /** The exceptions in the evaluation of each cluster. They are reported as alarms. */
  readonly errors = new EvaluationErrors();
  /** The active alarms. */
  readonly alarms: AlarmRegistry;
  /** The queue for computations that must not block the editor. */
  readonly background: BackgroundQueue;
  #tickTimer: Disposable | null = null;
  #disposed = false;

  /** Fires at most once per 250 ms. Views use this event. */
  readonly onDidChange: Event<ModelChange>;
  /** Fires synchronously, for listeners that must not miss a transition. */
  readonly onDidChangeNow: Event<ModelChange>;

  /** @param backgroundBudget limits predictions and checks. Default: no limit. */
  constructor(clock: Clock, backgroundBudget: TimeBudget | null = null) {
    super();
    this.#clock = clock;
    this.#events = new ChangeEvents(clock);
    this.#indexer = new FleetIndexer(this, this.#results, clock);
    this.background = new BackgroundQueue(clock, backgroundBudget);
    this.alarms = new AlarmRegistry(this, clock);
    this.#events.immediate((change) => this.alarms.invalidate(change));
    this.alarms.acknowledgements.onDidChange(() => {
      const change = newChange();
      for (const id of this.clusterIds()) change.changed.add(id);
      for (const { id } of this.connections) change.connections.add(id);
      this.#events.publish(change);
    });
    this.onDidChange = this.#events.batched;
    this.onDidChangeNow = this.#events.immediate;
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

  /** Fires {@link onDidChange} for the pending changes now, so that the monitors see them. */
  flushChanges(): void {
    this.#events.flush();
  }

  /** Returns all clusters: those with alarms first, simulated ones last, and otherwise by name. */
  override clusters(): readonly ClusterEntry[] {
    return this.alarms.sortForDisplay(super.clusters());
  }

  /** Returns the cluster that a record belongs to. It also accepts the id of a cluster. */
  entryOf(id: string): ClusterEntry | undefined {
    return this.clusterEntry(this.clusterIdOf(id) ?? '');
  }

  /** Returns the fleet id of the cluster that a record belongs to. It also accepts the id of a cluster. */
  clusterIdOf(id: string): string | undefined {
    return id.startsWith('cluster:') ? id : this.#indexer.clusterOf(id);
  }

  /** Returns the indexes and counts of a cluster. */
  index(clusterId: string): ClusterIndex {
    return this.#indexer.index(clusterId);
  }

  /** Returns the cluster-level states as of `nowMs`. */
  context(clusterId: string, nowMs: number = this.#clock.now()): ClusterContext | undefined {
    const entry = this.clusterEntry(clusterId);
    return entry === undefined ? undefined : this.#contextOf(entry, nowMs);
  }

  /** Returns why a cluster's data is not current, as of the last change or tick. */
  lastKnown(clusterId: string): LastKnownReason {
    return this.#indexer.lastKnown(clusterId);
  }

  /**
   * Returns the predicted outcomes for the nodes that are offline now; `undefined` if there are none or the
   * prediction is pending.
   */
  recoveryPrediction(clusterId: string): RecoveryPrediction | undefined {
    const offline = this.offlineNodes(clusterId);
    const reported = this.#results.recoveryPrediction(clusterId);
    return reported !== undefined && reported.offlineNodes.join('\n') === offline.join('\n')
      ? reported
      : undefined;
  }

  /** Stores the predicted outcomes for the offline nodes; `null` if no node is offline. */
  setRecoveryPrediction(clusterId: string, reported: RecoveryPrediction | null): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    const before = this.#results.recoveryPrediction(clusterId);
    if (!this.#results.setRecoveryPrediction(clusterId, reported)) return;
    const affected = new AffectedRecords();
    for (const outcomes of [before?.outcomes, reported?.outcomes])
      for (const sid of outcomes?.keys() ?? []) affected.others.add(this.resourceId(clusterId, sid));
    const change = newChange();
    change.changed.add(clusterId);
    this.#indexer.reevaluate(affected, change);
    this.#events.publish(change);
  }

  /** Returns the sorted names of a cluster's offline nodes. */
  offlineNodes(clusterId: string): string[] {
    return [...this.index(clusterId).ids.node]
      .filter((id) => this.#indexer.outages.has(id))
      .flatMap((id) => this.node(id)?.name ?? [])
      .sort();
  }

  /**
   * Returns whether the cluster tolerates the failure of any one node; `undefined` until computed, and for a
   * standalone node.
   */
  failureTolerance(clusterId: string): FailureTolerance | undefined {
    return this.#results.failureTolerance(clusterId, this.lastKnown(clusterId));
  }

  /** Stores the failure tolerance of a cluster; `null` if it does not apply. */
  setFailureTolerance(clusterId: string, state: FailureTolerance | null): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    if (this.#results.setFailureTolerance(clusterId, state)) this.#publishChanged([clusterId]);
  }

  /** Returns the drain progress of a node in maintenance mode; `undefined` for other nodes and until computed. */
  drain(nodeId: string): DrainProgress | undefined {
    return this.#results.drain(nodeId);
  }

  /** Stores the progress of a cluster's drains, by node name. */
  setDrains(clusterId: string, drains: ReadonlyMap<string, DrainProgress>): void {
    const affected = new AffectedRecords();
    for (const id of this.index(clusterId).ids.node)
      if (this.#results.setDrain(id, drains.get(this.node(id)?.name ?? ''))) affected.nodes.add(id);
    if (affected.nodes.size === 0) return;
    const change = newChange();
    this.#indexer.reevaluate(affected, change);
    this.#events.publish(change);
  }

  /** Returns the findings of a cluster's HA configuration checks; `undefined` while a check is pending. */
  findings(clusterId: string): readonly Finding[] | undefined {
    return this.#results.findings(clusterId, this.lastKnown(clusterId));
  }

  /** Stores the findings of a cluster. They are valid until {@link lastKnown} changes. */
  setFindings(clusterId: string, reported: readonly Finding[]): void {
    if (this.clusterEntry(clusterId) === undefined) return;
    if (this.#results.setFindings(clusterId, reported, this.lastKnown(clusterId)))
      this.#publishChanged([clusterId]);
  }

  /** Returns the NetBox data of a cluster, node or guest, if any was reported. */
  netbox(id: string): NetBoxStatus | undefined {
    return this.#results.netbox(id);
  }

  /** Stores the NetBox data reported by a connection's server, by fleet id. */
  setNetBox(connectionId: string, statuses: ReadonlyMap<string, NetBoxStatus>): void {
    this.#publishChanged(this.#results.setNetBox(connectionId, statuses));
  }

  /** Returns the user's permissions on a connection's server; `undefined` until they are reported. */
  permissions(connectionId: string): WritePermissions | undefined {
    return this.#results.permissions(connectionId);
  }

  /** Stores the user's permissions. All rows of the connection are redrawn, because their menus depend on them. */
  setPermissions(connectionId: string, permissions: WritePermissions): void {
    if (
      this.connection(connectionId) === undefined ||
      !this.#results.setPermissions(connectionId, permissions)
    )
      return;
    const change = newChange();
    for (const id of this.clusterIdsOf(connectionId)) change.contexts.add(id);
    this.#events.publish(change);
  }

  /** Runs a background computation for a cluster, and returns whether it succeeded. A failure raises an alarm. */
  attempt(clusterId: string, part: string, work: () => void): boolean {
    const before = this.errors.firstOf(clusterId);
    const hasSucceeded = this.errors.attempt(clusterId, part, () => {
      work();
      return true;
    });
    if (this.errors.firstOf(clusterId) !== before) this.#publishChanged([clusterId]);
    return hasSucceeded === true;
  }

  /** Reports records as changed after a background result for them was stored. */
  #publishChanged(ids: readonly string[]): void {
    const change = newChange();
    for (const id of ids) change.changed.add(id);
    this.#events.publish(change);
  }

  /** Whether the server sent a newer version of a record that could not be parsed. */
  #isOutdated(id: string): boolean {
    const parsed = parseFleetId(id);
    return (
      parsed !== null &&
      this.connection(parsed.connectionId)?.connection.store.isOutdated(parsed.recordId) === true
    );
  }

  /** Returns the health of a record, regardless of the cluster's quorum and the age of the data. */
  health(id: string): Health | undefined {
    const clusterId = this.#indexer.clusterOf(id);
    return clusterId === undefined ? undefined : this.index(clusterId).health(id);
  }

  /** Returns the state of a record for display. It is marked as last known while the record is stale. */
  state(id: string): StateView | undefined {
    const health = this.health(id);
    const clusterId = this.#indexer.clusterOf(id);
    if (health === undefined || clusterId === undefined) return undefined;
    if (!this.isStale(id)) return health.state;
    const node = this.node(id);
    const isMembershipKnown =
      this.lastKnown(clusterId) === 'noQuorum' && this.cluster(clusterId)?.sections.status.state === 'read';
    return (
      (node !== undefined && isMembershipKnown ? nodeStateWithoutQuorum(node) : null) ??
      lastKnownState(health.state)
    );
  }

  /** Whether a record's state is stale, because its cluster's data is not current or its section failed to load. */
  isStale(id: string): boolean {
    const clusterId = this.#indexer.clusterOf(id);
    const cluster = clusterId === undefined ? undefined : this.cluster(clusterId);
    if (clusterId === undefined || cluster === undefined) return false;
    if (this.lastKnown(clusterId) !== null || this.#isOutdated(id)) return true;
    const staleRecords = staleRecordsOf(parseFleetId(id)?.kind as MemberKind, cluster);
    return staleRecords === 'good'
      ? !isProblemTone(this.health(id)?.state.tone ?? 'unknown')
      : staleRecords === 'all';
  }

  /** Returns the guest of an HA resource. */
  guestOf(resourceId: string): Guest | undefined {
    const clusterId = this.#indexer.clusterOf(resourceId);
    const vmid = this.resource(resourceId)?.vmid;
    return clusterId === undefined || vmid === undefined || vmid === null
      ? undefined
      : this.guest(this.guestId(clusterId, vmid));
  }

  /** Returns the id of a guest's HA resource, if it has one. */
  resourceIdOf(guestId: string): string | undefined {
    const clusterId = this.#indexer.clusterOf(guestId);
    const guest = this.guest(guestId);
    if (clusterId === undefined || guest === undefined) return undefined;
    const kinds = guest.kind === 'lxc' ? ['ct', 'vm'] : ['vm', 'ct'];
    return kinds
      .map((kind) => this.resourceId(clusterId, `${kind}:${guest.vmid}`))
      .find((id) => this.#indexer.clusterOf(id) !== undefined);
  }

  /** Returns the rules that refer to a resource, sorted by name. */
  rulesReferencing(clusterId: string, sid: string): readonly HaRule[] {
    return [...this.index(clusterId).rulesReferencing(sid)]
      .flatMap((id) => this.rule(id) ?? [])
      .sort((a, b) => compareNatural(a.name, b.name));
  }

  /** Returns the state of an offline node at the time it went offline; `undefined` for other nodes. */
  outageOf(nodeId: string): NodeOutage | undefined {
    return this.#indexer.outages.get(nodeId);
  }

  /** Whether a node is offline or missing from the member list, which makes the states of its guests unreliable. */
  isOffline(clusterId: string, node: string | null): boolean {
    if (node === null) return false;
    const id = this.nodeId(clusterId, node);
    const members = this.index(clusterId).ids.node;
    return this.#indexer.outages.has(id) || (members.size > 0 && !members.has(id));
  }

  /** Returns the mode of a node's clean shutdown or reboot, from its start until its time limit; else `null`. */
  shutdownOf(clusterId: string, node: string | null): ShutdownMode | null {
    return node === null ? null : (this.nodeShutdown(this.nodeId(clusterId, node))?.mode ?? null);
  }

  /** Returns a node's clean shutdown or reboot, from its start until its time limit. */
  nodeShutdown(nodeId: string): NodeShutdown | undefined {
    return this.#indexer.outages.shutdownOf(nodeId);
  }

  /** Returns a node's recent return from a reboot or an outage. */
  returnOf(nodeId: string, asOfMs = this.#clock.now()): NodeReturn | undefined {
    return this.#indexer.outages.returnOf(nodeId, asOfMs);
  }

  /** Returns a node's recent unplanned departures from its cluster. */
  departuresOf(nodeId: string): NodeDepartures | undefined {
    return this.#indexer.departures.get(nodeId, this.#clock.now());
  }

  /** Returns since when a guest is not running; `undefined` while it is. */
  transitionOf(guestId: string): GuestTransition | undefined {
    return this.#indexer.transitions.get(guestId);
  }

  /** Returns what has been observed about a cluster's nodes and cannot be read again, by node id. */
  saveNodeStates(clusterId: string): Record<string, SavedNodeState> {
    const nowMs = this.#clock.now();
    const ids = [...this.index(clusterId).ids.node];
    return Object.fromEntries(ids.map((id) => [id, saveNodeState(this.#indexer, id, nowMs)]));
  }

  /** Restores a saved state. Call it before the node is first reported. */
  restoreNodeState(nodeId: string, state: RestoredNodeState): void {
    this.#indexer.restoredNodes.set(nodeId, state);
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
    this.#results.delete(entry.id);
    change.connections.add(entry.id);
    for (const id of this.byId.keys())
      if (id.startsWith(`${entry.id}.`, id.indexOf(':') + 1)) this.byId.delete(id);
    this.#indexer.removeConnection(entry.id, change);
  }

  #connectionChanged(connectionId: string): void {
    const change = newChange();
    change.connections.add(connectionId);
    for (const id of this.clusterIdsOf(connectionId)) {
      change.changed.add(id);
      this.#indexer.refreshContext(id, change);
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
    const change = newChange();
    this.invalidateOrder();
    this.#apply(openConnection, update, change);
    this.#events.publish(change);
  }

  #apply(openConnection: OpenConnection, update: StoreChange, change: MutableChange): void {
    const connectionId = openConnection.entry.id;
    // Cache all records before indexing any, because a record can refer to others of the same update.
    const removed = [...update.removed].map((recordId) => toFleetId(connectionId, recordId));
    for (const id of removed) this.byId.delete(id);
    const changed: string[] = [];
    for (const recordId of update.changed) {
      const id = toFleetId(connectionId, recordId);
      const record = openConnection.entry.connection.store.get(recordId);
      if (record === undefined) continue;
      if (differsOnlyInLoad(this.byId.get(id), record)) change.changed.add(id);
      else changed.push(id);
      this.byId.set(id, record);
    }
    this.#indexer.update({ removed, changed }, change);
  }

  #contextOf(entry: ClusterEntry, nowMs: number): ClusterContext {
    return clusterContext(entry.record, {
      connection: {
        state: entry.connection.connection.state,
        clockOffsetMs: this.clockOffsetMs(entry.connection.id),
      },
      resources: this.index(entry.id).tallies.ha.total,
      isOutdated: this.#isOutdated(entry.id),
      nowMs,
    });
  }

  #scheduleTick(): void {
    if (this.openConnections.size === 0) {
      this.#tickTimer?.dispose();
      this.#tickTimer = null;
    } else if (this.#tickTimer === null && !this.#disposed) {
      this.#tickTimer = this.#clock.setTimeout(() => {
        this.#tickTimer = null;
        this.#tick();
        this.#scheduleTick();
      }, tickMs);
    }
  }

  #tick(): void {
    const change = newChange();
    change.ticked = true;
    this.#indexer.reevaluateTimed(change);
    for (const id of this.clusterIds()) this.#indexer.refreshContext(id, change);
    this.#events.publish(change);
  }
}
