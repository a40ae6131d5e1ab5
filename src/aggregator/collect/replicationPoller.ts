import { forEachBounded } from '../../base/boundedWork.ts';
import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { FailedReplication } from '../../contract/model/failedReplication.ts';
import { type ReplicationState, readReplicationStates, readReplications } from '../../pve/clusterRecords.ts';

/** How often the jobs are read, milliseconds; they change rarely. */
const everyMs = 5 * 60_000;

/** How many nodes are asked at once how the jobs go. */
const atOnce = 4;

export interface ReplicationPollerOptions {
  /** `data` of a GET; its failure says nothing about the endpoint. */
  readonly get: (path: string) => Promise<unknown>;
  readonly clock: Clock;
  readonly changed: () => void;
  /** Where these guests are now, as far as their nodes can be asked. */
  readonly nodesOf: (vmids: ReadonlySet<number>) => ReadonlyMap<number, string>;
}

/** Polls the replication jobs of a cluster: their target nodes and their failures. */
export class ReplicationPoller implements Disposable {
  readonly #get: (path: string) => Promise<unknown>;
  readonly #clock: Clock;
  readonly #changed: () => void;
  readonly #nodesOf: ReplicationPollerOptions['nodesOf'];
  #replicas: ReadonlyMap<number, readonly string[]> | null = null;
  #failed: readonly FailedReplication[] | null = null;
  /** Jobs that were failing when their nodes last reported, and the guests of which anybody ever reported. */
  #known: readonly FailedReplication[] = [];
  #reported: ReadonlySet<number> = new Set();
  #on = false;
  #isReadable = false;
  #nextMs = 0;
  #running: Promise<void> | null = null;
  #timer: Disposable | null = null;
  #disposed = false;

  constructor({ get, clock, changed, nodesOf }: ReplicationPollerOptions) {
    this.#get = get;
    this.#clock = clock;
    this.#changed = changed;
    this.#nodesOf = nodesOf;
  }

  /** Nodes by VMID; `null` when the jobs were never read. */
  get replicas(): ReadonlyMap<number, readonly string[]> | null {
    return this.#replicas;
  }

  /** Jobs whose last tries failed; `null` while none is known to and some were never reported on. */
  get failed(): readonly FailedReplication[] | null {
    return this.#failed;
  }

  setOn(on: boolean): void {
    this.#on = on;
    this.#wait();
  }

  /** Whether the cluster can be read at all. */
  setReadable(isReadable: boolean): void {
    if (this.#isReadable === isReadable) return;
    this.#isReadable = isReadable;
    this.#wait();
  }

  /** Reads them unless that was done lately; resolves when it ended, however it did. */
  ensure(): Promise<void> {
    if (this.#running !== null) return this.#running;
    if (this.#disposed || !this.#isReadable || this.#clock.monotonicMs() < this.#nextMs)
      return Promise.resolve();
    this.#running = this.#read().finally(() => {
      this.#running = null;
      this.#wait();
    });
    return this.#running;
  }

  dispose(): void {
    this.#disposed = true;
    this.#timer?.dispose();
  }

  #wait(): void {
    this.#timer?.dispose();
    this.#timer = null;
    if (!this.#on || !this.#isReadable || this.#disposed || this.#running !== null) return;
    const leftMs = this.#nextMs - this.#clock.monotonicMs();
    if (leftMs <= 0) void this.ensure();
    else this.#timer = this.#clock.setTimeout(() => void this.ensure(), leftMs);
  }

  /** Never rejects: what was read before stands. */
  async #read(): Promise<void> {
    this.#nextMs = this.#clock.monotonicMs() + everyMs;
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
      // Whoever waits for the jobs does not wait for how they go, which nodes report that may be slow.
      void this.#readStates(replicas);
    } catch {
      // Without the jobs nothing is called replicated, which is what "not read" means to whoever looks.
    }
  }

  /** Asks the nodes of replicated guests how the jobs go. What a node does not report stays as it was known. Never rejects. */
  async #readStates(replicas: ReadonlyMap<number, readonly string[]>): Promise<void> {
    const places = this.#nodesOf(new Set(replicas.keys()));
    const answers = new Map<string, readonly ReplicationState[]>();
    await forEachBounded(new Set(places.values()), atOnce, async (node) => {
      const path = `/nodes/${encodeURIComponent(node)}/replication`;
      const states = await this.#get(path).then(readReplicationStates, () => null);
      if (states !== null) answers.set(node, states);
    });
    // A later reading may have been quicker.
    if (this.#disposed || this.#replicas !== replicas) return;
    const isAnswered = (vmid: number): boolean => answers.has(places.get(vmid) ?? '');
    const reported = [...replicas.keys()].filter((vmid) => isAnswered(vmid) || this.#reported.has(vmid));
    this.#reported = new Set(reported);
    this.#known = [
      ...this.#known.filter(({ vmid }) => replicas.has(vmid) && !isAnswered(vmid)),
      ...[...answers.values()].flat().filter(isFailing).map(toFailed),
    ];
    // That some fail is worth telling at any time; that none does only when each was reported.
    this.#failed = this.#known.length > 0 || reported.length === replicas.size ? this.#known : null;
    this.#changed();
  }
}

function isFailing({ fail_count, disable }: ReplicationState): boolean {
  return (fail_count ?? 0) > 0 && disable !== true;
}

function toFailed({ id, guest, target, error, last_sync }: ReplicationState): FailedReplication {
  // Proxmox says zero for "never".
  return { id, vmid: guest, target, error, lastSyncMs: last_sync ? last_sync * 1000 : null };
}
