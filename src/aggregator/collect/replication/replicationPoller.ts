import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import { groupBy } from '../../../base/groupBy.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { Poller } from '../../../base/poller.ts';
import type { FailedReplication } from '../../../contract/model/storage/failedReplication.ts';
import type {
  DelayedReplication,
  DisabledReplication,
  Replica,
  ReplicationTarget,
} from '../../../contract/model/storage/replication.ts';
import { orNull } from '../../../http/orNull.ts';
import { holdsPrivilege } from '../../../pve/api/holdsPrivilege.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveReplicationJob, ReplicationState } from '../../../pve/clusterRecords.ts';
import { collectMessages } from '../collectMessages.ts';
import { toFleetError } from '../toFleetError.ts';
import {
  detectReplicationDelay,
  isFailing,
  summarizeTargets,
  toReplica,
  toSyncMs,
} from './replicationState.ts';
import { listReplicaVolumes, type ReplicaVolumes } from './replicaVolumes.ts';

/** Polls the replication jobs of a cluster and their states. */

/** Replication jobs rarely change. */
const intervalMs = 5 * 60_000;
const retryMs = 60_000;
/** The delay after a node first fails to report its states. It doubles up to the interval. */
const statesRetryMs = 15_000;

/** How many nodes are queried for job states concurrently. */
const maxConcurrency = 4;

export interface ReplicationPollerOptions {
  /** Sends a GET request and returns `data`. A failure does not trigger endpoint failover. */
  readonly get: (path: string) => Promise<unknown>;
  readonly clock: Clock;
  readonly changed: () => void;
  /** Returns the current nodes of these guests, omitting offline nodes. */
  readonly nodesOf: (vmids: ReadonlySet<number>) => ReadonlyMap<number, string>;
  /** Returns the responding storages of a node that can hold replicas. */
  readonly storagesOn: (node: string) => readonly string[];
}

/** The time of a job's last completed sync. */
export interface LastSync {
  readonly vmid: number;
  readonly target: string;
  readonly lastSyncMs: number;
}

/** The last known state of a cluster's replication jobs. */
export interface KnownReplication {
  /** The jobs by VMID. `null` until they have been read. */
  readonly replicas: ReadonlyMap<number, readonly Replica[]> | null;
  /** The jobs whose last attempt failed. `null` if none is known to fail but some have no report yet. */
  readonly failed: readonly FailedReplication[] | null;
  /** The stale, stalled and never completed jobs. `null` if there are none but some jobs have no report yet. */
  readonly late: readonly DelayedReplication[] | null;
  readonly disabled: readonly DisabledReplication[];
  readonly targets: readonly ReplicationTarget[];
  /** Why the jobs, or the states on an online node, could not be read. */
  readonly error: string | null;
}

/** A job's state in the last report of its source node. `state` is `null` if the report omitted the job. */
interface Report {
  readonly state: ReplicationState | null;
  readonly readAtMs: number;
}

/** The disks on a job's target, and the job's `last_sync` at that time. */
interface Listing {
  readonly volumes: ReplicaVolumes;
  readonly lastSync: number | null;
}

/**
 * Returns the key of a replica. The job ID is unsuitable, because a job's target changes when the guest migrates there.
 */
function replicaKey(vmid: number, target: string): string {
  return `${vmid} ${target}`;
}

/** Polls the replication jobs of a cluster and their states. A state is kept while its source node is unreachable. */
export class ReplicationPoller implements Disposable {
  readonly #options: ReplicationPollerOptions;
  readonly #poller: Poller;
  #jobs: readonly PveReplicationJob[] | null = null;
  #reports = new Map<string, Report>();
  #listings = new Map<string, Listing>();
  #restored: ReadonlyMap<string, LastSync> = new Map();
  /** The nodes of the replicated guests when the states were last requested. */
  #sources: ReadonlyMap<number, string> = new Map();
  #known: KnownReplication = {
    replicas: null,
    failed: null,
    late: null,
    disabled: [],
    targets: [],
    error: null,
  };
  #isEnabled = false;
  #isReadable = false;
  #requestedAtMs = Number.NEGATIVE_INFINITY;
  /** The number of consecutive polls in which a node did not report its states. */
  #statesFailures = 0;

  constructor(options: ReplicationPollerOptions) {
    this.#options = options;
    const { clock } = options;
    this.#poller = new Poller(clock, async () => {
      this.#requestedAtMs = clock.monotonicMs();
      if (!(await this.#read())) return retryMs;
      this.#statesFailures = this.#known.error === null ? 0 : this.#statesFailures + 1;
      return this.#statesFailures === 0
        ? intervalMs - (clock.monotonicMs() - this.#requestedAtMs)
        : Math.min(intervalMs, statesRetryMs * 2 ** (this.#statesFailures - 1));
    });
  }

  get known(): KnownReplication {
    return this.#known;
  }

  /** Returns the disks that a job's target had when it was last listed. */
  volumesOf(vmid: number, target: string): ReplicaVolumes {
    return this.#listings.get(replicaKey(vmid, target))?.volumes ?? new Map();
  }

  /** The times to pass to {@link restore} after a restart. */
  get lastSyncs(): readonly LastSync[] {
    const { replicas } = this.#known;
    if (replicas === null) return [...this.#restored.values()];
    return [...replicas].flatMap(([vmid, jobs]) =>
      jobs.flatMap(({ target, lastSyncMs }) => (lastSyncMs === null ? [] : [{ vmid, target, lastSyncMs }])),
    );
  }

  /** Sets the sync times from before a restart. They apply to jobs whose source node has not responded since. */
  restore(syncs: readonly LastSync[]): void {
    this.#restored = new Map(syncs.map((sync) => [replicaKey(sync.vmid, sync.target), sync]));
    if (this.#jobs !== null) this.#publish(this.#known.error);
  }

  setEnabled(isEnabled: boolean): void {
    this.#isEnabled = isEnabled;
    this.#startOrStop();
  }

  /** Sets whether the cluster is reachable. Reads the jobs again if a guest has moved, which reverses its job. */
  update(isReadable: boolean): void {
    if (this.#isReadable !== isReadable) {
      this.#isReadable = isReadable;
      this.#startOrStop();
    }
    if (this.#poller.isStarted && this.#poller.inFlight === null && this.#hasNewSource())
      void this.#poller.pollNow();
  }

  /** Reads the jobs and their states if they are older than `maxAgeMs`, or if a guest has moved. Never rejects. */
  async ensure(maxAgeMs: number): Promise<void> {
    const poller = this.#poller;
    if (!this.#isReadable) return poller.inFlight ?? undefined;
    const isOld = this.#options.clock.monotonicMs() - this.#requestedAtMs > maxAgeMs;
    await (isOld && poller.inFlight === null ? poller.pollNow() : poller.pollIfDue());
    if (this.#hasNewSource()) await (poller.inFlight ?? poller.pollNow());
  }

  /** Reads the jobs and their states now, if they are being polled. */
  refresh(): void {
    if (this.#poller.isStarted) void this.#poller.pollNow();
  }

  dispose(): void {
    this.#poller.dispose();
  }

  #startOrStop(): void {
    if (this.#isEnabled && this.#isReadable) this.#poller.start();
    else this.#poller.stop();
  }

  /** Returns whether a replicated guest is on a node that has not been asked for its state. */
  #hasNewSource(): boolean {
    if (!this.#jobs?.length) return false;
    return [...this.#currentSources()].some(([vmid, node]) => this.#sources.get(vmid) !== node);
  }

  #currentSources(): ReadonlyMap<number, string> {
    return this.#options.nodesOf(new Set(this.#jobs?.map(({ guest }) => guest)));
  }

  /** Resolves to whether the jobs were read. Never rejects. On failure, the previous values are kept. */
  async #read(): Promise<boolean> {
    const jobs = await this.#orReason(this.#readJobs());
    if (typeof jobs !== 'string') this.#jobs = jobs.filter(({ remove_job }) => remove_job === null);
    this.#sources = this.#currentSources();
    this.#publish(typeof jobs === 'string' ? jobs : null);
    if (typeof jobs === 'string') return false;
    await forEachBounded(new Set(this.#sources.values()), maxConcurrency, (node) => this.#readStates(node));
    await this.#listTargets();
    return true;
  }

  async #listTargets(): Promise<void> {
    const { get, storagesOn } = this.#options;
    if (!this.#jobs?.length) return;
    const listings = new Map<string, Listing>();
    await forEachBounded(
      [...groupBy(this.#jobs, ({ target }) => target)],
      maxConcurrency,
      async ([target, jobs]) => {
        const vmids = jobs.map(({ guest }) => guest);
        for (const [vmid, own] of await listReplicaVolumes(get, target, storagesOn(target), vmids))
          listings.set(replicaKey(vmid, target), this.#toListing(replicaKey(vmid, target), own));
      },
    );
    this.#listings = listings;
    this.#publish(this.#known.error);
  }

  /** A replica that was missing stays so while its storage cannot be listed, until the job has synced again. */
  #toListing(key: string, listed: ReplicaVolumes): Listing {
    const lastSync = this.#reports.get(key)?.state?.last_sync ?? null;
    const before = this.#listings.get(key);
    const missing =
      before?.lastSync === lastSync ? [...before.volumes].filter(([, { size }]) => size === 0) : [];
    return { lastSync, volumes: new Map([...missing, ...listed]) };
  }

  /** A known job stays while it may be in a malformed row, or hidden along with its guest. */
  async #readJobs(): Promise<readonly PveReplicationJob[]> {
    const { get } = this.#options;
    const { rows, dropped } = await pveApi.replicationJobs.read(get);
    const listed = new Set(rows.map(({ id }) => id));
    const vanished = this.#jobs?.filter(({ id }) => !listed.has(id)) ?? [];
    if (vanished.length === 0 || dropped > 0) return [...rows, ...vanished];

    const jobs = [...rows];
    for (const job of vanished) {
      const isVisible = await holdsPrivilege(get, `/vms/${job.guest}`, 'VM.Audit');
      if (!isVisible && (await orNull(pveApi.nextVmid.read(get, { vmid: job.guest }))) === null)
        jobs.push(job);
    }
    return jobs;
  }

  async #readStates(node: string): Promise<void> {
    const states = await this.#orReason(pveApi.replicationStates.readAll(this.#options.get, { node }));
    if (typeof states === 'string')
      return this.#publish(collectMessages.nodeFailed({ node, reason: states }));
    const statesByReplica = new Map(states.map((state) => [replicaKey(state.guest, state.target), state]));
    const readAtMs = this.#options.clock.now();
    for (const { guest, target } of this.#jobs ?? []) {
      const key = replicaKey(guest, target);
      const state = statesByReplica.get(key) ?? null;
      const last = this.#reports.get(key)?.state;
      // A report that omits a failing job, or its result, does not show that the job has recovered.
      const isInconclusive = state?.fail_count == null && last != null && isFailing(last);
      if (this.#sources.get(guest) === node && !isInconclusive) this.#reports.set(key, { state, readAtMs });
    }
    this.#publish(this.#known.error);
  }

  /** Resolves to the rows, or to the reason why they could not be read. */
  #orReason<T>(rows: Promise<readonly T[]>): Promise<readonly T[] | string> {
    return rows.catch((error: unknown) => toFleetError(error, this.#options.clock.now(), null).message);
  }

  #publish(error: string | null): void {
    if (this.#poller.isDisposed) return;
    this.#known = this.#jobs === null ? { ...this.#known, error } : { ...this.#evaluate(this.#jobs), error };
    this.#options.changed();
  }

  #evaluate(jobs: readonly PveReplicationJob[]): Omit<KnownReplication, 'error'> {
    const replicas = new Map<number, Replica[]>();
    const reports = new Map<string, Report>();
    const failed: FailedReplication[] = [];
    const late: DelayedReplication[] = [];
    let isComplete = true;
    for (const { id, guest: vmid, target, disable } of jobs) {
      const key = replicaKey(vmid, target);
      const report = this.#reports.get(key);
      const state = report?.state ?? null;
      const restoredMs = report === undefined ? (this.#restored.get(key)?.lastSyncMs ?? null) : null;
      const lastSyncMs = toSyncMs(state?.last_sync ?? null) ?? restoredMs;
      const isEnabled = disable !== true;
      const isReported = state?.last_sync != null || restoredMs !== null;
      const replica: Replica = {
        ...(report?.state && toReplica(report.state, report.readAtMs)),
        jobId: id,
        target,
        isEnabled,
        isReported,
        lastSyncMs,
        failCount: state?.fail_count ?? null,
      };
      const volumes = [...this.volumesOf(vmid, target)];
      if (volumes.length > 0)
        replica.hasVolumes = Object.fromEntries(volumes.map(([storage, { size }]) => [storage, size > 0]));
      replicas.set(vmid, [...(replicas.get(vmid) ?? []), replica]);
      if (report !== undefined) reports.set(key, report);
      else if (isEnabled) isComplete = false;
      if (report === undefined || state === null || !isEnabled) continue;
      if (state.last_sync === null || state.fail_count === null) isComplete = false;
      if (isFailing(state)) failed.push({ id, vmid, target, error: state.error, lastSyncMs });
      const problem = detectReplicationDelay(state, report.readAtMs);
      if (problem !== null) late.push(problem);
    }
    this.#reports = reports;
    const previous = this.#known.replicas;
    return {
      // Reuse the previous map if it is unchanged, because a new one causes every guest's record to be rebuilt.
      replicas: previous !== null && deepEqual([...previous], [...replicas]) ? previous : replicas,
      disabled: jobs.flatMap(({ guest: vmid, target, disable }) =>
        disable === true ? { vmid, target } : [],
      ),
      targets: summarizeTargets([...replicas.values()].flat()),
      // Problems are reported at once. "No problems" is reported only when every job has a report.
      failed: failed.length > 0 || isComplete ? failed : null,
      late: late.length > 0 || isComplete ? late : null,
    };
  }
}
