import { deepEqual } from '../../base/deepEqual.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { AlarmUpdate } from '../../contract/model/alarms/alarmUpdate.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import {
  emptyRecords,
  type FleetBegin,
  type FleetDelta,
  type FleetPart,
  type FleetRecord,
  type FleetRecords,
  type FleetSnapshot,
} from '../../contract/model/fleet.ts';
import { type FleetListName, fleetListNames, type MemberListName } from '../../contract/model/fleetLists.ts';
import { hasBeenLoaded, RetainedRecords, withRetainedData } from './retainedRecords.ts';

/** Holds the last known records of one server, and applies its snapshots and deltas. */

/** The ids that were added or changed, and those that were removed, in one update of the store. */
export interface StoreChange {
  readonly changed: ReadonlySet<string>;
  readonly removed: ReadonlySet<string>;
}

type RecordMaps = { readonly [List in FleetListName]: Map<string, FleetRecords[List][number]> };

/**
 * The last known records of one server's fleet, by record id. Only newer data from the server removes a record. A
 * lost connection does not, and neither does a restarted server that has not loaded anything yet.
 */
export class FleetStore {
  readonly #maps: RecordMaps = {
    clusters: new Map(),
    nodes: new Map(),
    groups: new Map(),
    rules: new Map(),
    resources: new Map(),
    storages: new Map(),
    guests: new Map(),
  };
  readonly #byCluster = new Map<string, Record<MemberListName, Set<string>>>();
  readonly #retained = new RetainedRecords();
  /** Records whose latest version could not be parsed, so the stored one is outdated. */
  readonly #unparsedIds = new Set<string>();
  readonly #changed = new Emitter<StoreChange>();
  /** The alarms that the server has reported, by cluster key. `null` is the key of its own alarms. */
  readonly #alarms = new Map<string | null, AlarmUpdate>();
  readonly #alarmsChanged = new Emitter<string | null>();
  #position: { readonly epoch: string; readonly seq: number } | null = null;
  #clockOffsetMs = 0;
  /** During a snapshot in parts: the incomplete clusters by key, with the ids received so far. */
  readonly #pendingClusters = new Map<string, Set<string>>();

  /** Fires once for each snapshot or delta that changes anything. */
  readonly onDidChange: Event<StoreChange> = this.#changed.event;

  /** Fires with the key of a cluster whose reported alarms have changed, or `null` for the server's own alarms. */
  readonly onDidChangeAlarms: Event<string | null> = this.#alarmsChanged.event;

  /** The store's position in the server's stream; `null` before the first snapshot. */
  get position(): { readonly epoch: string; readonly seq: number } | null {
    return this.#position;
  }

  /** Add this to a server time to get the local time. */
  get clockOffsetMs(): number {
    return this.#clockOffsetMs;
  }

  /** Whether all clusters of the last snapshot have been received. */
  get isComplete(): boolean {
    return this.#pendingClusters.size === 0;
  }

  /** The number of clusters that the snapshot still has to deliver, and that the store has never held. */
  get missingClusterCount(): number {
    return [...this.#pendingClusters.keys()].filter((key) => !this.#maps.clusters.has(`cluster:${key}`))
      .length;
  }

  list<List extends FleetListName>(name: List): ReadonlyMap<string, FleetRecords[List][number]> {
    return this.#maps[name];
  }

  get(id: string): FleetRecord | undefined {
    for (const name of fleetListNames) {
      const record = this.#maps[name].get(id);
      if (record !== undefined) return record;
    }
    return undefined;
  }

  /** Whether the server sent a newer version of a record that could not be parsed. */
  isOutdated(id: string): boolean {
    return this.#unparsedIds.has(id);
  }

  /** Whether {@link isOutdated} is true for any record. */
  get hasOutdatedRecords(): boolean {
    return this.#unparsedIds.size > 0;
  }

  /** Returns the ids of one list that belong to a cluster, in no particular order. */
  idsOf(clusterKey: string, name: MemberListName): ReadonlySet<string> {
    return this.#byCluster.get(clusterKey)?.[name] ?? noIds;
  }

  /** Returns the records of one list that belong to a cluster, in time proportional to their number. */
  recordsOf<List extends MemberListName>(clusterKey: string, name: List): FleetRecords[List][number][] {
    const map = this.#maps[name];
    const records: FleetRecords[List][number][] = [];
    for (const id of this.idsOf(clusterKey, name)) {
      const record = map.get(id);
      if (record !== undefined) records.push(record);
    }
    return records;
  }

  /**
   * Replaces all records. Records that are equal to the stored ones are not reported as changed.
   *
   * @param unparsedIds the ids of records that could not be parsed. Their stored versions are kept and marked as
   * outdated.
   */
  applySnapshot(snapshot: FleetSnapshot, nowMs: number, unparsedIds: readonly string[] = []): void {
    this.#reset(snapshot, nowMs);
    const received = new Set<string>(unparsedIds);
    for (const name of fleetListNames) for (const record of snapshot[name]) received.add(record.id);
    const staleIds: string[] = [];
    for (const name of fleetListNames)
      for (const [id, record] of this.#maps[name])
        if (!received.has(id) && !('cluster' in record && this.#retained.has(record.cluster)))
          staleIds.push(id);
    this.#apply(snapshot, staleIds, unparsedIds);
  }

  /**
   * Starts a snapshot that arrives cluster by cluster. Clusters that it does not list are removed immediately. The
   * others keep their records until their parts arrive.
   *
   * @param unparsedIds the ids of clusters that could not be parsed. They still count as listed.
   */
  beginParts(begin: FleetBegin, nowMs: number, unparsedIds: readonly string[] = []): void {
    this.#reset(begin, nowMs);
    for (const { key } of begin.clusters) this.#pendingClusters.set(key, new Set());
    for (const id of unparsedIds) this.#pendingClusters.set(id.slice(id.indexOf(':') + 1), new Set());
    const staleIds: string[] = [];
    for (const [id, { key }] of this.#maps.clusters) if (!this.#pendingClusters.has(key)) staleIds.push(id);
    for (const [key, lists] of this.#byCluster)
      if (!this.#pendingClusters.has(key)) for (const list of memberLists) staleIds.push(...lists[list]);
    this.#apply(emptyRecords(), staleIds, []);
  }

  /** Applies the next part of a cluster. With the last part, records that were in none of the parts are removed. */
  applyPart({ cluster, isLast, records }: FleetPart, unparsedIds: readonly string[] = []): void {
    const received = this.#pendingClusters.get(cluster);
    if (received === undefined) return;
    for (const list of memberLists) for (const { id } of records[list]) received.add(id);
    for (const id of unparsedIds) received.add(id);
    const staleIds: string[] = [];
    if (isLast) {
      this.#pendingClusters.delete(cluster);
      if (!this.#retained.has(cluster))
        for (const list of memberLists)
          for (const id of this.idsOf(cluster, list)) if (!received.has(id)) staleIds.push(id);
    }
    this.#apply(records, staleIds, unparsedIds);
  }

  /**
   * Applies the next delta. If it does not follow the current position, nothing is applied, the result is `false`, and the
   * caller must request a snapshot.
   *
   * @param nowMs `null` for a replayed delta, whose old timestamp must not affect the clock offset.
   */
  applyDelta(delta: FleetDelta, nowMs: number | null, unparsedIds: readonly string[] = []): boolean {
    const position = this.#position;
    if (position === null || position.epoch !== delta.epoch || delta.seq !== position.seq + 1) return false;
    this.#position = { epoch: delta.epoch, seq: delta.seq };
    if (nowMs !== null) this.#clockOffsetMs = nowMs - delta.serverTimeMs;
    if (this.#pendingClusters.size === 0) this.#apply(delta.upserted, delta.removed, unparsedIds);
    else this.#applyToCompleteClusters(delta, unparsedIds);
    return true;
  }

  /** Applies a delta only to complete clusters. The pending parts of the others already include it. */
  #applyToCompleteClusters({ upserted, removed }: FleetDelta, unparsedIds: readonly string[]): void {
    const staleIds = [...removed];
    for (const id of removed) {
      const key = clusterKeyOf(id);
      // A removed cluster will receive no more parts.
      if (id !== `cluster:${key}` || !this.#pendingClusters.delete(key)) continue;
      for (const list of memberLists) staleIds.push(...this.idsOf(key, list));
    }
    const isReceived = (id: string): boolean => !this.#pendingClusters.has(clusterKeyOf(id));
    const records = emptyRecords();
    for (const name of fleetListNames) {
      const list: FleetRecord[] = records[name];
      for (const record of upserted[name]) if (isReceived(record.id)) list.push(record);
    }
    this.#apply(records, staleIds.filter(isReceived), unparsedIds.filter(isReceived));
  }

  /**
   * Returns the reported alarms of a cluster, or of the server itself for `null`; `undefined` if there is no report.
   */
  alarmsOf(clusterKey: string | null): AlarmUpdate | undefined {
    return this.#alarms.get(clusterKey);
  }

  /** Replaces the reported alarms of a cluster, or of the server itself. `undefined` discards them. */
  setAlarms(clusterKey: string | null, update: AlarmUpdate | undefined): void {
    if (clusterKey !== null && !this.#maps.clusters.has(`cluster:${clusterKey}`)) return;
    if (update === undefined) this.#alarms.delete(clusterKey);
    else this.#alarms.set(clusterKey, update);
    this.#alarmsChanged.fire(clusterKey);
  }

  /** Updates the clock offset from a message that contains no changes. */
  updateServerTime(serverTimeMs: number, nowMs: number): void {
    const before = this.#clockOffsetMs;
    this.#clockOffsetMs = nowMs - serverTimeMs;
    if (Math.abs(this.#clockOffsetMs - before) < offsetToleranceMs) return;
    // All elapsed times are affected.
    this.#changed.fire({ changed: new Set(this.#maps.clusters.keys()), removed: noIds });
  }

  #apply(records: FleetRecords, removedIds: readonly string[], unparsedIds: readonly string[]): void {
    const changed = new Set<string>();
    const removed = new Set<string>();
    for (const id of removedIds) if (this.#remove(id)) removed.add(id);
    for (const name of fleetListNames) {
      for (const record of records[name]) {
        if ('cluster' in record) this.#retained.confirm(record.cluster, record.id);
        const wasOutdated = this.#unparsedIds.delete(record.id);
        if (this.#put(name, record) || wasOutdated) changed.add(record.id);
      }
    }
    for (const cluster of records.clusters)
      for (const id of this.#retained.release(cluster)) if (this.#remove(id)) removed.add(id);
    for (const id of unparsedIds) {
      if (this.get(id) === undefined) continue;
      this.#unparsedIds.add(id);
      changed.add(id);
    }
    if (changed.size > 0 || removed.size > 0) this.#changed.fire({ changed, removed });
  }

  #reset(
    {
      epoch,
      seq,
      serverTimeMs,
      clusters,
    }: Pick<FleetSnapshot, 'epoch' | 'seq' | 'serverTimeMs' | 'clusters'>,
    nowMs: number,
  ): void {
    const hasServerRestarted = this.#position !== null && this.#position.epoch !== epoch;
    this.#position = { epoch, seq };
    this.#clockOffsetMs = nowMs - serverTimeMs;
    this.#pendingClusters.clear();
    if (hasServerRestarted) this.#retain(clusters);
    else this.#retained.clear();
    // The new process may be a version that reports no alarms.
    if (hasServerRestarted) for (const key of [...this.#alarms.keys()]) this.setAlarms(key, undefined);
  }

  /** Retains the records of clusters that the restarted server has not loaded yet. */
  #retain(clusters: readonly Cluster[]): void {
    this.#retained.clear();
    for (const cluster of clusters) {
      const stored = this.#maps.clusters.get(cluster.id);
      if (hasBeenLoaded(cluster) || stored === undefined || !hasBeenLoaded(stored)) continue;
      const lists = this.#byCluster.get(cluster.key);
      const members = memberLists.flatMap((list) =>
        [...(lists?.[list] ?? [])].map((id): [string, MemberListName] => [id, list]),
      );
      this.#retained.retain(cluster.key, members);
    }
  }

  #put<List extends FleetListName>(name: List, reported: FleetRecords[List][number]): boolean {
    const map: Map<string, FleetRecords[List][number]> = this.#maps[name];
    const stored = map.get(reported.id);
    const record = this.#isRetainedCluster(reported)
      ? withRetainedData(this.#maps.clusters.get(reported.id) ?? reported, reported)
      : reported;
    if (stored !== undefined && deepEqual(stored, record)) return false;
    map.set(record.id, record);
    if (stored === undefined && 'cluster' in record)
      this.#idsFor(record.cluster)[name as MemberListName].add(record.id);
    return true;
  }

  #isRetainedCluster(reported: FleetRecord): reported is Cluster {
    return 'freshness' in reported && !hasBeenLoaded(reported) && this.#retained.has(reported.key);
  }

  #remove(id: string): boolean {
    this.#unparsedIds.delete(id);
    for (const name of fleetListNames) {
      const record = this.#maps[name].get(id);
      if (record === undefined) continue;
      this.#maps[name].delete(id);
      if ('cluster' in record) this.#byCluster.get(record.cluster)?.[name as MemberListName].delete(id);
      else this.#alarms.delete(record.key);
      return true;
    }
    return false;
  }

  #idsFor(clusterKey: string): Record<MemberListName, Set<string>> {
    const stored = this.#byCluster.get(clusterKey);
    if (stored !== undefined) return stored;
    const created = {
      nodes: new Set<string>(),
      groups: new Set<string>(),
      rules: new Set<string>(),
      resources: new Set<string>(),
      storages: new Set<string>(),
      guests: new Set<string>(),
    };
    this.#byCluster.set(clusterKey, created);
    return created;
  }
}

const noIds: ReadonlySet<string> = new Set();
/** Smaller changes of the clock offset are caused by latency and do not trigger an event. */
const offsetToleranceMs = 1_000;
const memberLists = [
  'nodes',
  'groups',
  'rules',
  'resources',
  'storages',
  'guests',
] as const satisfies readonly MemberListName[];

/** Record ids are `cluster:KEY` or `kind:KEY/name`, and a key has no slash. */
function clusterKeyOf(id: string): string {
  const rest = id.slice(id.indexOf(':') + 1);
  const slash = rest.indexOf('/');
  return slash === -1 ? rest : rest.slice(0, slash);
}
