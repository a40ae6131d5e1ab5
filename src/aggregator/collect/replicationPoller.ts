import type { Clock } from '../../base/clock.ts';
import { forEachBounded } from '../../base/forEachBounded.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { Poller } from '../../base/poller.ts';
import type { FailedReplication } from '../../contract/model/failedReplication.ts';
import { type ReplicationState, readReplicationStates, readReplications } from '../../pve/clusterRecords.ts';

/** Replication jobs rarely change. */
const intervalMs = 5 * 60_000;

/** How many nodes are queried for job states concurrently. */
const maxConcurrency = 4;

export interface ReplicationPollerOptions {
  /** Sends a GET request and returns `data`. A failure does not trigger endpoint failover. */
  readonly get: (path: string) => Promise<unknown>;
  readonly clock: Clock;
  readonly changed: () => void;
  /** Returns the current nodes of these guests, omitting offline nodes. */
  readonly nodesOf: (vmids: ReadonlySet<number>) => ReadonlyMap<number, string>;
}

/** Polls the replication jobs of a cluster: their target nodes and their failures. */
export class ReplicationPoller implements Disposable {
  readonly #get: (path: string) => Promise<unknown>;
  readonly #changed: () => void;
  readonly #nodesOf: ReplicationPollerOptions['nodesOf'];
  #replicas: ReadonlyMap<number, readonly string[]> | null = null;
  #failed: readonly FailedReplication[] | null = null;
  /** The jobs that were failing at their node's last report, and the guests that have ever had a report. */
  #knownFailures: readonly FailedReplication[] = [];
  #reported: ReadonlySet<number> = new Set();
  #isEnabled = false;
  #isReadable = false;
  readonly #poller: Poller;

  constructor({ get, clock, changed, nodesOf }: ReplicationPollerOptions) {
    this.#get = get;
    this.#changed = changed;
    this.#nodesOf = nodesOf;
    this.#poller = new Poller(clock, async () => {
      const startedMs = clock.monotonicMs();
      await this.#read();
      return intervalMs - (clock.monotonicMs() - startedMs);
    });
  }

  /** The target nodes by VMID. `null` until the jobs have been read. */
  get replicas(): ReadonlyMap<number, readonly string[]> | null {
    return this.#replicas;
  }

  /** The jobs whose last attempt failed. `null` if none is known to fail but some have no report yet. */
  get failed(): readonly FailedReplication[] | null {
    return this.#failed;
  }

  setEnabled(isEnabled: boolean): void {
    this.#isEnabled = isEnabled;
    this.#startOrStop();
  }

  /** Sets whether the cluster is reachable. */
  setReadable(isReadable: boolean): void {
    if (this.#isReadable === isReadable) return;
    this.#isReadable = isReadable;
    this.#startOrStop();
  }

  /** Reads the jobs unless they are fresh. Never rejects. */
  ensure(): Promise<void> {
    return this.#isReadable ? this.#poller.pollIfDue() : (this.#poller.inFlight ?? Promise.resolve());
  }

  dispose(): void {
    this.#poller.dispose();
  }

  #startOrStop(): void {
    if (this.#isEnabled && this.#isReadable) this.#poller.start();
    else this.#poller.stop();
  }

  /** Never rejects. On failure, the previous values are kept. */
  async #read(): Promise<void> {
    try {
      const jobs = readReplications(await this.#get('/cluster/replication'));
      if (jobs === null) return;
      const replicas = new Map<number, string[]>();
      for (const { guest, target, disable, remove_job } of jobs) {
        if (disable === true || remove_job !== null) continue;
        replicas.set(guest, [...new Set([...(replicas.get(guest) ?? []), target])].sort());
      }
      this.#replicas = replicas;
      this.#changed();
      // Callers do not wait for the job states, because some nodes may be slow.
      void this.#readStates(replicas);
    } catch {
      // If the jobs were never read, `replicas` stays `null`, which consumers treat as unknown.
    }
  }

  /**
   * Reads the job states from the nodes of replicated guests. An unresponsive node keeps its previous states. Never
   * rejects.
   */
  async #readStates(replicas: ReadonlyMap<number, readonly string[]>): Promise<void> {
    const nodeByVmid = this.#nodesOf(new Set(replicas.keys()));
    const responses = new Map<string, readonly ReplicationState[]>();
    await forEachBounded(new Set(nodeByVmid.values()), maxConcurrency, async (node) => {
      const path = `/nodes/${encodeURIComponent(node)}/replication`;
      const states = await this.#get(path).then(readReplicationStates, () => null);
      if (states !== null) responses.set(node, states);
    });
    // A later read may have finished first.
    if (this.#poller.isDisposed || this.#replicas !== replicas) return;
    const hasResponse = (vmid: number): boolean => responses.has(nodeByVmid.get(vmid) ?? '');
    const reported = [...replicas.keys()].filter((vmid) => hasResponse(vmid) || this.#reported.has(vmid));
    this.#reported = new Set(reported);
    this.#knownFailures = [
      ...this.#knownFailures.filter(({ vmid }) => replicas.has(vmid) && !hasResponse(vmid)),
      ...[...responses.values()].flat().filter(isFailing).map(toFailedReplication),
    ];
    // Failures are reported at once. "No failures" is reported only when every job has a state.
    this.#failed =
      this.#knownFailures.length > 0 || reported.length === replicas.size ? this.#knownFailures : null;
    this.#changed();
  }
}

function isFailing({ fail_count, disable }: ReplicationState): boolean {
  return (fail_count ?? 0) > 0 && disable !== true;
}

function toFailedReplication({ id, guest, target, error, last_sync }: ReplicationState): FailedReplication {
  // Proxmox uses zero for "never".
  return { id, vmid: guest, target, error, lastSyncMs: last_sync ? last_sync * 1000 : null };
}
