import type { HaEventFields } from './haEvent.ts';
import type { LrmRecord, ManagerRecord, ServiceConfig, StoredManagerRecord } from './haRecords.ts';
import type { Section } from './rules/sections.ts';

/**
 * The interface between the simulated HA daemons and their cluster.
 *
 * The engine is a deterministic model of Proxmox's HA stack, written from its documentation and observed behavior.
 * Its CRM and LRMs access the cluster only through this interface, so scenario replays and the simulator host the
 * same daemons.
 */

/** The cluster filesystem could not be read or written. */
export class StoreError extends Error {}

/** An error that aborts the rest of a manager round. */
export class RoundError extends Error {}

/** A daemon violated an invariant, so the simulation cannot continue. */
export class SimulationAbortError extends Error {}

/** The cluster settings from `datacenter.cfg`. */
export interface Datacenter {
  readonly crs: Readonly<Record<string, string | number>>;
  readonly shutdownPolicy: string | null;
}

/** The capacity of a node. A value is `null` if it is unknown. */
export interface NodeCapacity {
  readonly maxcpu: number | null;
  readonly maxmem: number | null;
}

export interface ServiceCapacity {
  readonly maxcpu?: number;
  readonly maxmem?: number;
}

export interface ServiceLoad {
  readonly cpu?: number;
  readonly mem?: number;
}

/** The node and service metrics that the load schedulers need, and their error reporting. */
export interface LoadMetrics {
  capacityOf(node: string): NodeCapacity;
  /** A service's configured size and current usage. `undefined` if the service is unknown. */
  staticStatsOf(sid: string): ServiceCapacity | undefined;
  dynamicStatsOf(sid: string): ServiceLoad | undefined;
  isRunning(sid: string, node: string): boolean;
  /** Counts each node's running guests without an HA resource. Empty for an HA manager before 5.1.2, which omits them. */
  countOtherGuests(): ReadonlyMap<string, number>;
  /** Logs an error or a warning that has no event of its own. */
  logError(): void;
  logWarning(): void;
}

/**
 * The environment of one HA daemon. Each node has its own, because membership, time and storage access differ between
 * nodes.
 */
export interface HaEnvironment extends LoadMetrics {
  readonly node: string;
  /** Returns the daemon's time in whole seconds. */
  now(): number;
  emit(event: string, fields?: HaEventFields): void;

  /** Returns every node of the cluster and whether it is online, as seen by the quorate partition. */
  onlineNodes(): ReadonlyMap<string, boolean>;
  isQuorate(): boolean;
  /** Returns whether the cluster filesystem was updated recently. */
  isClusterUpdated(): boolean;

  /**
   * Returns the shared manager record. Callers must copy it before changing it.
   *
   * @throws StoreError, like all of the read and write methods below.
   */
  readManager(): StoredManagerRecord;
  writeManager(record: ManagerRecord): void;
  readLrm(node: string): LrmRecord;
  writeLrm(record: LrmRecord): void;
  /** Returns a live view of the configuration. Callers that need a stable version must copy it. */
  readServices(): Readonly<Record<string, ServiceConfig>>;
  /** Sets the requested state. It works even while the manager record cannot be read. */
  setServiceState(sid: string, state: string): void;
  setServiceFailback(sid: string, failback: boolean): void;
  removeServiceGroup(sid: string): void;
  removeServiceLock(sid: string): void;
  /** Changes the configured node. @throws RoundError if the current node is no longer `from`. */
  moveService(sid: string, from: string, to: string): void;
  readRules(): Section[];
  writeRules(rules: readonly Section[]): void;
  readGroups(): Section[];
  dropGroups(): void;
  takeQueuedCommands(): string[];
  hasQueuedCommands(): boolean;
  datacenter(): Datacenter;
  nodeVersion(node: string): string | null;

  /** Acquires or renews a lock. */
  acquire(lock: string): boolean;
  release(lock: string): void;
  openWatchdog(): number;
  refreshWatchdog(id: number): void;
  closeWatchdog(id: number): void;

  /**
   * Starts a simulated service on this node. Like `stopService`, it returns no result, so the caller must check the
   * state afterward.
   */
  startService(sid: string): void;
  stopService(sid: string): void;
  /** Returns false if the move could not be started. */
  transferService(sid: string, target: string, mode: 'migrate' | 'relocate'): boolean;
  /** Returns whether an operation on a service is still in progress. */
  isInProgress(sid: string): boolean;
}
