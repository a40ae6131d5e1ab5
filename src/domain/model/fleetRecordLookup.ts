import type { DisposableStore } from '../../base/lifecycle.ts';
import { compareNatural } from '../../base/text.ts';
import type { Cluster, ClusterEndpoint } from '../../contract/model/cluster.ts';
import type { FleetRecord, FleetRecords } from '../../contract/model/fleet.ts';
import type { FleetListName } from '../../contract/model/fleetLists.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { HaGroup, HaResource, HaRule } from '../../contract/model/placement.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import type { FleetSource } from '../store/fleetSource.ts';
import { FleetIdMap } from './fleetIdMap.ts';
import { parseFleetId, type RecordKind, toFleetId } from './fleetIds.ts';
import { listNameByKind } from './indexedFields.ts';

/** Looks up the records of all connections by fleet id. */

/** The type of a connection. Every view marks the demo as such. */
export type ConnectionKind = 'demo' | 'proxmox' | 'aggregator';

/** One configured connection and its data source. */
export interface ModelConnection {
  /** Matches `/^[a-z0-9-]+$/`. */
  readonly id: string;
  readonly name: string;
  readonly kind: ConnectionKind;
  readonly connection: FleetSource;
  /** The TLS status of the connection; `null` for the built-in aggregator and the demo, which need none. */
  readonly tls: ClusterEndpoint['tls'] | null;
}

/** A cluster and the connection that reports it. */
export interface ClusterEntry {
  readonly id: string;
  readonly record: Cluster;
  readonly connection: ModelConnection;
}

/** A connection with its subscriptions and its clock offset. */
export interface OpenConnection {
  entry: ModelConnection;
  readonly subscriptions: DisposableStore;
  clockOffsetMs: number;
}

/**
 * Provides the records of all connections by fleet id, which includes the connection. The records stay in their
 * stores and are not copied.
 */
export class FleetRecordLookup {
  protected readonly openConnections = new Map<string, OpenConnection>();
  /** A cache by fleet id, because parsing an id is several times slower than this lookup. */
  protected readonly byId = new FleetIdMap<FleetRecord>();
  #ids: readonly string[] | null = null;
  #order: readonly ClusterEntry[] | null = null;

  get connections(): readonly ModelConnection[] {
    return [...this.openConnections.values()].map(({ entry }) => entry);
  }

  connection(connectionId: string): ModelConnection | undefined {
    return this.openConnections.get(connectionId)?.entry;
  }

  /** Returns all clusters, sorted by name and then by id. */
  clusters(): readonly ClusterEntry[] {
    this.#order ??= this.#listClusters();
    return this.#order;
  }

  /** Returns the ids of all clusters in no particular order, which is much cheaper than sorting them. */
  clusterIds(): readonly string[] {
    this.#ids ??= [...this.openConnections.keys()].flatMap((id) => this.clusterIdsOf(id));
    return this.#ids;
  }

  clustersOf(connectionId: string): readonly ClusterEntry[] {
    return this.clusters().filter(({ connection }) => connection.id === connectionId);
  }

  clusterEntry(clusterId: string): ClusterEntry | undefined {
    const record = this.cluster(clusterId);
    const connection = this.connection(clusterId.slice('cluster:'.length, clusterId.indexOf('.')));
    return record === undefined || connection === undefined
      ? undefined
      : { id: clusterId, record, connection };
  }

  cluster(id: string): Cluster | undefined {
    return this.#record(id, 'cluster', 'clusters');
  }

  node(id: string): ClusterNode | undefined {
    return this.#record(id, 'node', 'nodes');
  }

  group(id: string): HaGroup | undefined {
    return this.#record(id, 'group', 'groups');
  }

  rule(id: string): HaRule | undefined {
    return this.#record(id, 'rule', 'rules');
  }

  resource(id: string): HaResource | undefined {
    return this.#record(id, 'ha', 'resources');
  }

  guest(id: string): Guest | undefined {
    return this.#record(id, 'guest', 'guests');
  }

  storage(id: string): ClusterStorage | undefined {
    return this.#record(id, 'storage', 'storages');
  }

  /** Returns a record of any kind by its fleet id. */
  record(id: string): FleetRecord | undefined {
    const cached = this.byId.get(id);
    if (cached !== undefined) return cached;
    const parsed = parseFleetId(id);
    const list = parsed === null ? undefined : listNameByKind[parsed.kind];
    if (parsed === null || list === undefined) return undefined;
    return this.openConnections
      .get(parsed.connectionId)
      ?.entry.connection.store.list(list)
      .get(parsed.recordId);
  }

  /** Returns the fleet id for a node name. The node does not have to exist. */
  nodeId(clusterId: string, name: string): string {
    return `node:${clusterId.slice('cluster:'.length)}/${name}`;
  }

  resourceId(clusterId: string, sid: string): string {
    return `ha:${clusterId.slice('cluster:'.length)}/${sid}`;
  }

  guestId(clusterId: string, vmid: number): string {
    return `guest:${clusterId.slice('cluster:'.length)}/${vmid}`;
  }

  /** @param node the node of a local storage, or `null` for a shared one */
  storageId(clusterId: string, name: string, node: string | null): string {
    return `storage:${clusterId.slice('cluster:'.length)}/${name}${node === null ? '' : `@${node}`}`;
  }

  clockOffsetMs(connectionId: string): number {
    return this.openConnections.get(connectionId)?.clockOffsetMs ?? 0;
  }

  /** Converts a server time to the local clock. */
  toLocalTime(connectionId: string, serverMs: number): number {
    return serverMs + this.clockOffsetMs(connectionId);
  }

  #record<List extends FleetListName>(
    id: string,
    kind: RecordKind,
    list: List,
  ): FleetRecords[List][number] | undefined {
    if (!id.startsWith(kind)) return undefined;
    const cached = this.byId.get(id);
    if (cached !== undefined) return cached as FleetRecords[List][number];
    const parsed = parseFleetId(id);
    if (parsed === null || parsed.kind !== kind) return undefined;
    return this.openConnections
      .get(parsed.connectionId)
      ?.entry.connection.store.list(list)
      .get(parsed.recordId);
  }

  #listClusters(): ClusterEntry[] {
    return [...this.openConnections.values()]
      .flatMap(({ entry }) =>
        [...entry.connection.store.list('clusters').values()].map((record) => ({
          id: toFleetId(entry.id, record.id),
          record,
          connection: entry,
        })),
      )
      .sort((a, b) => compareNatural(a.record.name, b.record.name) || (a.id < b.id ? -1 : 1));
  }

  protected clusterIdsOf(connectionId: string): string[] {
    const clusters = this.openConnections.get(connectionId)?.entry.connection.store.list('clusters');
    return [...(clusters?.keys() ?? [])].map((id) => toFleetId(connectionId, id));
  }

  /** Invalidates the sorted cluster list. Call it when clusters may have been added, removed or renamed. */
  protected invalidateOrder(): void {
    this.#order = null;
    this.#ids = null;
  }
}
