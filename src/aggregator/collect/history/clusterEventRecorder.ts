import type { Disposable } from '../../../base/lifecycle.ts';
import type { Cluster } from '../../../contract/model/cluster.ts';
import { emptyRecords, type FleetRecords } from '../../../contract/model/fleet.ts';
import { type FleetListName, fleetListNames } from '../../../contract/model/fleetLists.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import {
  type HistoryStore,
  isSameState,
  type LastState,
  type StateChange,
} from '../../store/records/historyStore.ts';
import { computeCompleteness } from '../model/completeness.ts';
import { compareCluster, type LastReported } from './compareSnapshots.ts';
import { KnownStates } from './knownStates.ts';
import { pollingEvents } from './pollingEvents.ts';
import { TaskRecorder, type TaskRecorderOptions } from './taskRecorder.ts';

/** Records a cluster's timeline by comparing each snapshot with the last known states. */

export interface ClusterEventRecorderOptions extends TaskRecorderOptions {
  readonly store: HistoryStore;
}

/** How often a successful poll is recorded in the store when nothing changes. */
const heartbeatIntervalMs = 15_000;
/** The delay before retrying a failed store. */
const retryMs = 5_000;
/**
 * How many changes are queued while the store is failing. Beyond that, they are dropped and the next snapshot is
 * compared in full.
 */
const maxPending = 20_000;
const batchSize = 500;

type RecordMaps = { readonly [List in FleetListName]: Map<string, FleetRecords[List][number]> };

/** Records a cluster's timeline: compares each snapshot with the last known states and stores the differences. */
export class ClusterEventRecorder implements Disposable {
  readonly #options: ClusterEventRecorderOptions;
  readonly #tasks: TaskRecorder;
  readonly #records: RecordMaps = {
    clusters: new Map(),
    nodes: new Map(),
    groups: new Map(),
    rules: new Map(),
    resources: new Map(),
    storages: new Map(),
    guests: new Map(),
  };
  #cluster: Cluster | null = null;
  #lastStates: KnownStates | null = null;
  #pendingLoad: Promise<void> | null = null;
  /** Whether the next comparison must cover every record. */
  #needsFullComparison = true;
  #completenessKey = '';
  /** The names of the guests whose removal is not confirmed yet. */
  #unlistedNames: ReadonlyMap<number, string> = new Map();
  readonly #lastReported: LastReported = new Map();
  #lastSuccessMs: number | null = null;
  #lastHeartbeatMs = 0;
  #pending: StateChange[] = [];
  #pendingWrite: Promise<void> | null = null;
  #retry: Disposable | null = null;
  #isDisposed = false;

  constructor(options: ClusterEventRecorderOptions) {
    this.#options = options;
    this.#tasks = new TaskRecorder(options);
  }

  /** Applies the changed and removed records that the collector reports for this cluster. */
  update(changed: FleetRecords, removed: readonly string[]): void {
    const { guests, resources } = this.#records;
    const removedNames = new Map(this.#unlistedNames);
    for (const id of removed) {
      const record = guests.get(id) ?? resources.get(id);
      if (record?.vmid != null && record.name !== null) removedNames.set(record.vmid, record.name);
    }
    // Most guests change only in their load, which the timeline does not record.
    const changedGuests = changed.guests.filter(({ id, status, node }) => {
      const before = guests.get(id);
      return before?.status !== status || before.node !== node;
    });
    for (const name of fleetListNames) {
      const known: Map<string, { readonly id: string }> = this.#records[name];
      for (const record of changed[name]) known.set(record.id, record);
      for (const id of removed) known.delete(id);
    }
    this.#cluster = changed.clusters[0] ?? this.#cluster;
    if (this.#cluster === null || this.#isDisposed) return;
    const unlisted = unlistedVmids(this.#cluster);
    this.#unlistedNames = new Map([...removedNames].filter(([vmid]) => unlisted.has(vmid)));
    if (this.#lastStates === null) {
      this.#needsFullComparison = true;
      this.#startLoading();
      return;
    }
    this.#compare(
      this.#cluster,
      this.#lastStates,
      { ...changed, guests: changedGuests },
      removed,
      removedNames,
    );
  }

  /** Stores the latest tasks. Never rejects. */
  readTasks(): Promise<void> {
    return this.#tasks.readIfOlder();
  }

  /** Resolves when all queued changes were written or the write has failed. */
  async flush(): Promise<void> {
    await this.#pendingLoad;
    await this.#pendingWrite;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#retry?.dispose();
  }

  #startLoading(): void {
    if (this.#retry !== null) return;
    this.#pendingLoad ??= this.#load().finally(() => {
      this.#pendingLoad = null;
    });
  }

  async #load(): Promise<void> {
    try {
      this.#lastStates = new KnownStates(await this.#options.store.lastStates(this.#options.key));
      this.#lastSuccessMs = this.#lastStates.pollingState?.seenAtMs ?? this.#lastSuccessMs;
    } catch (error) {
      this.#handleFailure(error);
    }
    if (this.#lastStates !== null && this.#cluster !== null && !this.#isDisposed)
      this.#compare(this.#cluster, this.#lastStates, emptyRecords(), []);
  }

  #compare(
    cluster: Cluster,
    lastStates: KnownStates,
    changed: FleetRecords,
    removed: readonly string[],
    removedNames: ReadonlyMap<number, string> = new Map(),
  ): void {
    const { freshness } = cluster;
    // Use the time of the round, because the comparison may run later.
    const atMs = freshness.lastAttemptMs;
    if (atMs === null) return;
    const offlineNodes = this.#offlineNodes();
    const completenessKey = JSON.stringify([
      computeCompleteness(cluster),
      cluster.unlisted?.vmids,
      cluster.replication?.jobs.map(({ jobId }) => jobId),
      cluster.backups?.jobs?.map(({ id }) => id),
      ...offlineNodes,
    ]);
    const isFull = this.#needsFullComparison || completenessKey !== this.#completenessKey;
    this.#needsFullComparison = false;
    this.#completenessKey = completenessKey;
    const changes = [
      ...pollingEvents(lastStates.pollingState, cluster, this.#lastSuccessMs),
      ...compareCluster(lastStates, {
        cluster,
        offlineNodes,
        lastReported: this.#lastReported,
        records: isFull ? this.#allRecords() : changed,
        isFull,
        removed,
        removedNames,
        atMs,
        afterMs: this.#lastSuccessMs,
      }),
    ];
    for (const change of changes) lastStates.set(toLastState(change, lastStates));
    for (const change of changes) this.#pending.push(change);
    const isPollSuccessful = freshness.error === null && freshness.lastSuccessMs !== null;
    if (isPollSuccessful) this.#lastSuccessMs = freshness.lastSuccessMs;
    if (this.#retry !== null && this.#pending.length > maxPending) this.#discardPending();
    this.#pendingWrite ??= this.#write(isPollSuccessful, changes.length > 0).finally(() => {
      this.#pendingWrite = null;
      if (this.#pending.length > 0 && this.#retry === null && !this.#isDisposed) this.#recordPendingChanges();
    });
  }

  /** Writes the changes that arrived during the last write. */
  #recordPendingChanges(): void {
    if (this.#cluster !== null && this.#lastStates !== null)
      this.#compare(this.#cluster, this.#lastStates, emptyRecords(), []);
  }

  #offlineNodes(): Set<string> {
    const nodes = [...this.#records.nodes.values()];
    return new Set(
      nodes.filter(({ online, haState }) => online === false || haState === 'fence').map(({ name }) => name),
    );
  }

  #allRecords(): FleetRecords {
    const records = emptyRecords();
    for (const name of fleetListNames) {
      const list: unknown[] = records[name];
      for (const record of this.#records[name].values()) list.push(record);
    }
    return records;
  }

  async #write(isPollSuccessful: boolean, hasChanged: boolean): Promise<void> {
    const { store, key, clock } = this.#options;
    const nowMs = clock.now();
    if (this.#retry !== null) return;
    try {
      while (this.#pending.length > 0) {
        const pending = this.#pending;
        const batch = pending.slice(0, batchSize);
        const stored = await store.apply(key, batch);
        pending.splice(0, batch.length);
        this.#mergeStored(stored);
      }
      if (
        isPollSuccessful &&
        (hasChanged || Math.abs(nowMs - this.#lastHeartbeatMs) >= heartbeatIntervalMs)
      ) {
        this.#lastHeartbeatMs = nowMs;
        const pollState = await store.recordPoll(key, this.#lastSuccessMs ?? nowMs);
        if (pollState !== null) this.#mergeStored([pollState]);
      }
    } catch (error) {
      this.#handleFailure(error);
      return;
    }
    if (isPollSuccessful) this.#tasks.readIfDue(hasChanged);
  }

  /** Adopts the stored states. If another aggregator has changed one, the next comparison covers every record. */
  #mergeStored(lastStates: readonly LastState[]): void {
    const pendingSubjects = new Set(this.#pending.map(({ subject }) => subject));
    for (const stored of lastStates) {
      const local = this.#lastStates?.get(stored.subject);
      if (pendingSubjects.has(stored.subject)) continue;
      if (local === undefined || !isSameState(local, stored)) this.#needsFullComparison = true;
      this.#lastStates?.set(stored);
    }
  }

  #handleFailure(error: unknown): void {
    this.#options.logger.warn('could not write the timeline; retrying', {
      cluster: this.#options.key,
      error,
    });
    if (this.#isDisposed) return;
    this.#retry = this.#options.clock.setTimeout(() => {
      this.#retry = null;
      if (this.#lastStates === null) this.#startLoading();
      else this.#recordPendingChanges();
    }, retryMs);
  }

  #discardPending(): void {
    this.#options.logger.error('too many timeline changes are queued; dropping them', {
      cluster: this.#options.key,
      moves: this.#pending.length,
    });
    this.#pending = [];
    this.#lastStates = null;
    this.#needsFullComparison = true;
  }
}

function toLastState(change: StateChange, known: KnownStates): LastState {
  return {
    subject: change.subject,
    state: change.state,
    node: change.node ?? known.get(change.subject)?.node ?? null,
    atMs: change.atMs,
    seenAtMs: change.subject === known.pollingState?.subject ? known.pollingState.seenAtMs : null,
  };
}
