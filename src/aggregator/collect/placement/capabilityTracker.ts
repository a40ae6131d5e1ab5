import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { MappingKind, NodeCapabilities } from '../../../contract/model/nodeCapabilities.ts';
import { mayHoldDisks } from '../../../contract/model/storage/storageRisk.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { KnownCapabilities } from '../model/knownCapabilities.ts';
import { unknownCapabilities } from '../model/knownCapabilities.ts';
import {
  readBridges,
  readMappings,
  readNewestMachineVersion,
  readPlatform,
  readStorageStatus,
} from './nodeReads.ts';

/** Polls and caches the bridges, CPUs, QEMU versions and device mappings of a cluster's nodes. */

const intervalMs = 5 * 60_000;
/** CPUs are polled rarely. They change only while a node is offline, and are reread when it comes back online. */
const cpuIntervalMs = 60 * 60_000;
const qemuIntervalMs = 15 * 60_000;
/** The delay after the first failure. It doubles up to the interval. */
const retryMs = 15_000;
const maxConcurrency = 4;

interface ScheduledRead {
  readonly key: string;
  readonly intervalMs: number;
  /** Resolves to whether the response was usable. */
  readonly run: () => Promise<boolean>;
}

interface Attempt {
  atMs: number;
  failures: number;
  inFlight: Promise<void> | null;
}

/** Caches the bridges, CPUs and mappings of a cluster's nodes. A failed read keeps the previous value. */
export class CapabilityTracker {
  readonly #get: PveGet;
  readonly #clock: Clock;
  readonly #onDidChange: () => void;
  readonly #byNode = new Map<string, NodeCapabilities>();
  readonly #inactiveStorages = new Set<string>();
  readonly #attempts = new Map<string, Attempt>();
  /** The keys that {@link poll} has yet to finish. */
  readonly #queued = new Set<string>();
  readonly #mappingKinds = new Set<MappingKind>();
  #isDisposed = false;

  constructor(get: PveGet, clock: Clock, onDidChange: () => void) {
    this.#get = get;
    this.#clock = clock;
    this.#onDidChange = onDidChange;
  }

  get known(): KnownCapabilities {
    return { byNode: this.#byNode, inactiveStorages: this.#inactiveStorages };
  }

  /** Starts polling the device mappings of this kind. Called when a guest uses one. */
  requireMappings(kind: MappingKind): void {
    this.#mappingKinds.add(kind);
  }

  /** Restores the values from before a restart, except those that have already been read again. */
  restore(node: string, stored: NodeCapabilities): void {
    const { bridges, inactiveBridges, cpu, keepsGuestUids, newestMachineVersion, mappings } =
      this.#byNode.get(node) ?? unknownCapabilities;
    this.#update(node, {
      ...stored,
      ...(bridges === null ? {} : { bridges, inactiveBridges }),
      cpu: cpu ?? stored.cpu,
      ...(keepsGuestUids !== undefined && { keepsGuestUids }),
      newestMachineVersion: newestMachineVersion ?? stored.newestMachineVersion ?? null,
      mappings: mappings ?? stored.mappings,
    });
  }

  /** Marks all cached values as due for a refresh. */
  invalidate(): void {
    for (const attempt of this.#attempts.values()) attempt.atMs = Number.NEGATIVE_INFINITY;
  }

  /** Starts the reads that are due. It waits for nothing, so that calls do not pile up behind a slow node. */
  poll(records: FleetRecords): void {
    const due = this.#selectReads(records).filter((read) => !this.#queued.has(read.key) && this.#isDue(read));
    if (due.length === 0) return;
    for (const { key } of due) this.#queued.add(key);
    // Routine refreshes share the connection that the polling rounds keep open.
    const isRoutine = due.every(({ key }) => this.#attempts.has(key));
    void forEachBounded(due, isRoutine ? 1 : maxConcurrency, async (read) => {
      await this.#readIfDue(read);
      this.#queued.delete(read.key);
    });
  }

  /** Refreshes the values that are due or older than `maxAgeMs`, and waits for requests in progress. Never rejects. */
  ensure(records: FleetRecords, maxAgeMs: number): Promise<void> {
    return forEachBounded(this.#selectReads(records), maxConcurrency, (read) =>
      this.#readIfDue(read, maxAgeMs),
    );
  }

  dispose(): void {
    this.#isDisposed = true;
  }

  /** Returns the reads that a cluster needs, and forgets the attempts of all others. */
  #selectReads(records: FleetRecords): ScheduledRead[] {
    const reads = [
      ...this.#nodeReads(records),
      ...this.#mappingReads(records),
      ...this.#storageReads(records),
    ];
    const keys = new Set(reads.map(({ key }) => key));
    for (const key of this.#attempts.keys()) if (!keys.has(key)) this.#attempts.delete(key);
    return reads;
  }

  #isDue(read: ScheduledRead, maxAgeMs = read.intervalMs): boolean {
    const attempt = this.#attempts.get(read.key);
    if (attempt === undefined) return true;
    const backoffMs = attempt.failures === 0 ? read.intervalMs : retryMs * 2 ** (attempt.failures - 1);
    return this.#clock.monotonicMs() - attempt.atMs >= Math.min(maxAgeMs, backoffMs);
  }

  async #readIfDue(read: ScheduledRead, maxAgeMs = read.intervalMs): Promise<void> {
    const attempt = this.#attempts.get(read.key) ?? {
      atMs: Number.NEGATIVE_INFINITY,
      failures: 0,
      inFlight: null,
    };
    this.#attempts.set(read.key, attempt);
    if (this.#isDue(read, maxAgeMs) && !this.#isDisposed)
      attempt.inFlight ??= read
        .run()
        .catch(() => false)
        .then((hasSucceeded) => {
          attempt.atMs = this.#clock.monotonicMs();
          attempt.failures = hasSucceeded ? 0 : attempt.failures + 1;
          attempt.inFlight = null;
        });
    await attempt.inFlight;
  }

  #nodeReads({ nodes }: FleetRecords): ScheduledRead[] {
    const keepsUids = (name: string) => this.#byNode.get(name)?.keepsGuestUids;
    const isUpgrading = nodes.some(({ name }) => keepsUids(name) === true);
    return nodes
      .filter(({ online }) => online === true)
      .flatMap(({ name }): ScheduledRead[] => [
        {
          key: `bridges ${name}`,
          intervalMs,
          run: async () => this.#update(name, await readBridges(this.#get, name)),
        },
        {
          key: `qemu ${name}`,
          intervalMs: qemuIntervalMs,
          run: async () => {
            const newestMachineVersion = await readNewestMachineVersion(this.#get, name);
            return newestMachineVersion !== null && this.#update(name, { newestMachineVersion });
          },
        },
        {
          key: `cpu ${name}`,
          // A node that lags behind the others is about to be updated.
          intervalMs: isUpgrading && keepsUids(name) === false ? intervalMs : cpuIntervalMs,
          run: async () => this.#update(name, await readPlatform(this.#get, name)),
        },
      ]);
  }

  #mappingReads({ nodes }: FleetRecords): ScheduledRead[] {
    return [...this.#mappingKinds].map((kind) => ({
      key: `mappings ${kind}`,
      intervalMs,
      run: async () => {
        const byNode = await readMappings(this.#get, kind);
        if (byNode === null) return false;
        for (const { name } of nodes) {
          const others =
            this.#byNode.get(name)?.mappings?.filter(({ id }) => !id.startsWith(`${kind}/`)) ?? [];
          const mappings = [...others, ...(byNode.get(name) ?? [])].sort((a, b) => (a.id < b.id ? -1 : 1));
          this.#update(name, { mappings });
        }
        return true;
      },
    }));
  }

  /** Returns a read for each storage that can hold guest disks and has no reported state on an online node. */
  #storageReads({ nodes, storages }: FleetRecords): ScheduledRead[] {
    const reportingNodes = new Set(
      nodes.flatMap(({ name, online, status }) => (online && status === 'online' ? [name] : [])),
    );
    const reads = storages.filter(mayHoldDisks).flatMap(({ name, unresponsiveNodes }) =>
      unresponsiveNodes
        .filter((node) => reportingNodes.has(node))
        .map((node): ScheduledRead => {
          const key = `${node}/${name}`;
          const run = async (): Promise<boolean> => {
            const isActive = (await readStorageStatus(this.#get, node, name))?.active ?? null;
            this.#setInactive(key, isActive === false);
            return isActive !== null;
          };
          return { key, intervalMs, run };
        }),
    );
    for (const key of this.#inactiveStorages)
      if (!reads.some((read) => read.key === key)) this.#inactiveStorages.delete(key);
    return reads;
  }

  #setInactive(key: string, isInactive: boolean): void {
    if (this.#inactiveStorages.has(key) === isInactive) return;
    if (isInactive) this.#inactiveStorages.add(key);
    else this.#inactiveStorages.delete(key);
    this.#onDidChange();
  }

  /** Updates a node's capabilities. Returns `false` if `change` is `null`. */
  #update(node: string, change: Partial<NodeCapabilities> | null): boolean {
    if (change === null) return false;
    const before = this.#byNode.get(node) ?? unknownCapabilities;
    const after = { ...before, ...change };
    if (deepEqual(before, after)) return true;
    this.#byNode.set(node, after);
    this.#onDidChange();
    return true;
  }
}
