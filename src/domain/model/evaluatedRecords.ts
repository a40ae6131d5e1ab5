import type { Clock } from '../../base/clock.ts';
import { compareNatural } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { HaRule } from '../../contract/model/placement.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { Finding, StaleReason } from '../../ha/checks/finding.ts';
import type { FailureTolerance } from '../states/failureTolerance.ts';
import { cephStalledTolerance, failedFailoverTolerance } from '../states/failureTolerance.ts';
import { nodeStateWithoutQuorum, type ShutdownMode } from '../states/nodeStates.ts';
import { isProblemTone, lastKnownState } from '../states/states.ts';
import { BackgroundResults } from './backgroundResults.ts';
import { type ClusterContext, clusterContext } from './clusterContext.ts';
import type { ClusterIndex } from './clusterIndex.ts';
import { EvaluationErrors } from './evaluationErrors.ts';
import { parseFleetId } from './fleetIds.ts';
import { FleetIndexer } from './fleetIndexer.ts';
import { type ClusterEntry, FleetRecordLookup } from './fleetRecordLookup.ts';
import type { GuestTransition } from './guestTransitions.ts';
import type { Health, MemberKind } from './health.ts';
import { staleRecordScope } from './missingSections.ts';
import type { NetBoxStatus } from './netboxStatus.ts';
import type { TrackedDepartures } from './nodeDepartures.ts';
import type { NodeOutage, NodeShutdown } from './nodeOutages.ts';
import type { NodeRejoin } from './nodeRejoin.ts';
import type { RecoveryPrediction } from './recoveryPrediction.ts';
import type { RelatedRecordLookup } from './relatedRecordLookup.ts';
import { type RestoredNodeState, type SavedNodeState, saveNodeState } from './savedNodeState.ts';
import type { WritePermissions } from './writePermissions.ts';

/** Provides the records of all connections with their health, their relationships and the results computed for them. */
export class EvaluatedRecords extends FleetRecordLookup implements RelatedRecordLookup {
  /** The exceptions in the evaluation of each cluster. They are reported as alarms. */
  readonly errors = new EvaluationErrors();
  protected readonly clock: Clock;
  protected readonly results = new BackgroundResults();
  protected readonly indexer: FleetIndexer;

  constructor(clock: Clock) {
    super();
    this.clock = clock;
    this.indexer = new FleetIndexer(this, this.results, clock);
  }

  /** Returns the cluster that a record belongs to. It also accepts the id of a cluster. */
  entryOf(id: string): ClusterEntry | undefined {
    return this.clusterEntry(this.clusterIdOf(id) ?? '');
  }

  /** Returns the fleet id of the cluster that a record belongs to. It also accepts the id of a cluster. */
  clusterIdOf(id: string): string | undefined {
    return id.startsWith('cluster:') ? id : this.indexer.clusterOf(id);
  }

  /** Returns the indexes and counts of a cluster. */
  index(clusterId: string): ClusterIndex {
    return this.indexer.index(clusterId);
  }

  /** Returns the cluster-level states as of `nowMs`. */
  context(clusterId: string, nowMs: number = this.clock.now()): ClusterContext | undefined {
    const entry = this.clusterEntry(clusterId);
    return entry === undefined ? undefined : this.#contextOf(entry, nowMs);
  }

  /** Returns why a cluster's data is not current, as of the last change or tick. */
  staleReason(clusterId: string): StaleReason | null {
    return this.indexer.staleReason(clusterId);
  }

  /**
   * Returns the predicted outcomes for the nodes that are offline now; `undefined` if there are none or the
   * prediction is pending.
   */
  recoveryPrediction(clusterId: string): RecoveryPrediction | undefined {
    const offline = this.offlineNodes(clusterId);
    const prediction = this.results.recoveryPrediction(clusterId);
    return prediction !== undefined && prediction.offlineNodes.join('\n') === offline.join('\n')
      ? prediction
      : undefined;
  }

  /** Returns the sorted names of a cluster's offline nodes. */
  offlineNodes(clusterId: string): string[] {
    return [...this.index(clusterId).ids.node]
      .filter((id) => this.indexer.outages.has(id))
      .flatMap((id) => this.node(id)?.name ?? [])
      .sort();
  }

  /**
   * Returns whether the cluster tolerates the failure of any one node; `undefined` until computed, and for a
   * standalone node.
   */
  failureTolerance(clusterId: string): FailureTolerance | undefined {
    const predicted = this.results.failureTolerance(clusterId, this.staleReason(clusterId));
    if (predicted === undefined || this.staleReason(clusterId) !== null) return predicted;
    if (this.index(clusterId).conditions.blockedStorages.length > 0) return cephStalledTolerance;
    return !isProblemTone(predicted.tone) && this.#hasFailoverFailed(clusterId)
      ? failedFailoverTolerance
      : predicted;
  }

  #hasFailoverFailed(clusterId: string): boolean {
    const { ids, problems } = this.index(clusterId);
    const outages = [...ids.node].flatMap((id) => this.outageOf(id) ?? []);
    return (
      outages.length > 0 &&
      [...problems].some((id) => {
        const resource = this.resource(id);
        return (
          resource?.state === 'error' &&
          outages.some(({ runningGuests }) => runningGuests.has(this.guestId(clusterId, resource.vmid ?? 0)))
        );
      })
    );
  }

  /** Returns the drain progress of a node in maintenance mode; `undefined` for other nodes and until computed. */
  drain(nodeId: string): DrainProgress | undefined {
    return this.results.drain(nodeId);
  }

  /** Returns the findings of a cluster's HA configuration checks; `undefined` while a check is pending. */
  findings(clusterId: string): readonly Finding[] | undefined {
    return this.results.findings(clusterId, this.staleReason(clusterId));
  }

  /** Returns the NetBox data of a cluster, node or guest, if any was reported. */
  netbox(id: string): NetBoxStatus | undefined {
    return this.results.netbox(id);
  }

  /** Returns the user's permissions on a connection's server; `undefined` until they are reported. */
  permissions(connectionId: string): WritePermissions | undefined {
    return this.results.permissions(connectionId);
  }

  /** Whether the server sent a newer version of a record that could not be parsed. */
  #isOutdated(id: string): boolean {
    for (const { entry } of this.openConnections.values()) {
      const { store } = entry.connection;
      // Parsing the id is slow, and every row asks.
      const parsed = store.hasOutdatedRecords ? parseFleetId(id) : null;
      if (parsed?.connectionId === entry.id) return store.isOutdated(parsed.recordId);
    }
    return false;
  }

  /** Returns the health of a record, regardless of the cluster's quorum and the age of the data. */
  health(id: string): Health | undefined {
    const clusterId = this.indexer.clusterOf(id);
    return clusterId === undefined ? undefined : this.index(clusterId).health(id);
  }

  /** Returns the state of a record for display. It is marked as last known while the record is stale. */
  state(id: string): StateView | undefined {
    const clusterId = this.indexer.clusterOf(id);
    const health = clusterId === undefined ? undefined : this.index(clusterId).health(id);
    if (health === undefined || clusterId === undefined) return undefined;
    if (!this.#isStaleIn(clusterId, id)) return health.state;
    const node = id.startsWith('node:') ? this.node(id) : undefined;
    const isMembershipKnown =
      node !== undefined &&
      this.staleReason(clusterId) === 'noQuorum' &&
      this.cluster(clusterId)?.sections.status.state === 'read';
    return (isMembershipKnown ? nodeStateWithoutQuorum(node) : null) ?? lastKnownState(health.state);
  }

  /** Whether a record's state is stale, because its cluster's data is not current or its section failed to load. */
  isStale(id: string): boolean {
    const clusterId = this.indexer.clusterOf(id);
    return clusterId !== undefined && this.#isStaleIn(clusterId, id);
  }

  #isStaleIn(clusterId: string, id: string): boolean {
    const cluster = this.cluster(clusterId);
    if (cluster === undefined) return false;
    if (this.staleReason(clusterId) === 'noQuorum' && this.health(id)?.isFromOwnReport) return false;
    if (this.staleReason(clusterId) !== null || this.#isOutdated(id)) return true;
    const staleRecords = staleRecordScope(id.slice(0, id.indexOf(':')) as MemberKind, cluster);
    return staleRecords === 'healthy'
      ? !isProblemTone(this.health(id)?.state.tone ?? 'unknown')
      : staleRecords === 'all';
  }

  /** Returns the guest of an HA resource. */
  guestOf(resourceId: string): Guest | undefined {
    const clusterId = this.indexer.clusterOf(resourceId);
    const vmid = this.resource(resourceId)?.vmid;
    return clusterId === undefined || vmid === undefined || vmid === null
      ? undefined
      : this.guest(this.guestId(clusterId, vmid));
  }

  /** Returns the id of a guest's HA resource, if it has one. */
  resourceIdOf(guestId: string): string | undefined {
    const clusterId = this.indexer.clusterOf(guestId);
    const guest = this.guest(guestId);
    if (clusterId === undefined || guest === undefined) return undefined;
    for (const kind of guest.kind === 'lxc' ? ['ct', 'vm'] : ['vm', 'ct']) {
      const id = this.resourceId(clusterId, `${kind}:${guest.vmid}`);
      if (this.indexer.clusterOf(id) !== undefined) return id;
    }
    return undefined;
  }

  /** Returns the rules that refer to a resource, sorted by name. */
  rulesReferencing(clusterId: string, sid: string): readonly HaRule[] {
    return [...this.index(clusterId).rulesReferencing(sid)]
      .flatMap((id) => this.rule(id) ?? [])
      .sort((a, b) => compareNatural(a.name, b.name));
  }

  /** Returns the state of an offline node at the time it went offline; `undefined` for other nodes. */
  outageOf(nodeId: string): NodeOutage | undefined {
    return this.indexer.outages.get(nodeId);
  }

  /** Whether a node is offline or missing from the member list, which makes the states of its guests unreliable. */
  isOffline(clusterId: string, node: string | null): boolean {
    if (node === null) return false;
    const id = this.nodeId(clusterId, node);
    const members = this.index(clusterId).ids.node;
    return this.indexer.outages.has(id) || (members.size > 0 && !members.has(id));
  }

  /** Returns the mode of a node's clean shutdown or reboot; `null` if none is in progress or it has timed out. */
  shutdownMode(clusterId: string, node: string | null): ShutdownMode | null {
    return node === null ? null : (this.nodeShutdown(this.nodeId(clusterId, node))?.mode ?? null);
  }

  /** Returns a node's clean shutdown or reboot; `undefined` if none is in progress or it has timed out. */
  nodeShutdown(nodeId: string): NodeShutdown | undefined {
    return this.indexer.outages.shutdownOf(nodeId);
  }

  /** Returns when a node rejoined its cluster after a reboot or an outage, if that was recent. */
  recentRejoin(nodeId: string, asOfMs = this.clock.now()): NodeRejoin | undefined {
    return this.indexer.outages.recentRejoin(nodeId, asOfMs);
  }

  /** Returns a node's recent unplanned departures from its cluster. */
  departuresOf(nodeId: string): TrackedDepartures | undefined {
    return this.indexer.departures.get(nodeId, this.clock.now());
  }

  /** Returns the status of a guest that is not running and when it entered it; `undefined` if the guest is running. */
  transitionOf(guestId: string): GuestTransition | undefined {
    return this.indexer.transitions.get(guestId);
  }

  /** Returns the outage and flapping history of a cluster's nodes, by node id. Proxmox does not report this history. */
  saveNodeStates(clusterId: string): Record<string, SavedNodeState> {
    const nowMs = this.clock.now();
    const ids = [...this.index(clusterId).ids.node];
    return Object.fromEntries(ids.map((id) => [id, saveNodeState(this.indexer, id, nowMs)]));
  }

  /** Restores a saved state. Call it before the node is first reported. */
  restoreNodeState(nodeId: string, state: RestoredNodeState): void {
    this.indexer.restoredNodes.set(nodeId, state);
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
}
