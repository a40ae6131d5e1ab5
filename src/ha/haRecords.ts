/*
 * The persistent records of the HA daemons. The field names match Proxmox's, so that the records of a real cluster
 * (manager_status, lrm_status) can be used unchanged.
 */

/** States of a service as the manager sees it. */
export const serviceStates = [
  'stopped',
  'request_stop',
  'request_start',
  'request_start_balance',
  'started',
  'fence',
  'recovery',
  'migrate',
  'relocate',
  'freeze',
  'error',
] as const;
export type ServiceState = (typeof serviceStates)[number];

/** The state of a node in the manager record. A node without an entry is `unknown`. */
export type NodeStatus = 'online' | 'maintenance' | 'unknown' | 'fence' | 'gone';

/** The mode of a local resource manager (LRM). */
export type LrmMode = 'active' | 'restart' | 'shutdown' | 'maintenance' | 'disarm';

/** A pending command: a move with its target, or a stop with its timeout. */
export type ServiceCommand = readonly [action: string, argument: string];

/** The manager's record of one service. */
export interface ServiceRecord {
  state: ServiceState;
  /** Absent for a moment when the service is no longer configured. */
  node?: string;
  /**
   * Identifies this version of the record. A job result applies only to the uid that requested it. If empty, no job
   * is run.
   */
  uid: string;
  target?: string;
  timeout?: string;
  cmd?: ServiceCommand;
  /** Set if the last start is known to have succeeded. */
  running?: 1;
  failed_nodes?: readonly string[];
  /** The node that the service returns to after maintenance. */
  maintenance_node?: string;
}

export interface DisarmEntry {
  mode: string;
  state: 'disarming' | 'disarmed';
}

/** The cluster-wide record that the manager writes. */
export interface ManagerRecord {
  master_node?: string;
  node_status: Record<string, NodeStatus>;
  service_status: Record<string, ServiceRecord>;
  node_request: Record<string, { maintenance?: number }>;
  disarm?: DisarmEntry;
  timestamp?: number;
}

type DeepReadonly<T> = T extends object ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> } : T;

/** The manager record as other daemons read it. All readers share one object, so it is read-only. */
export type StoredManagerRecord = DeepReadonly<ManagerRecord>;

/** A job's result: 0 success, 1 failure, 2 retry, 3 wrong node, 7 not configured, 8 ignored, −1 aborted. */
export type ExitCode = number;

export interface JobResult {
  readonly sid: string;
  readonly state: ServiceState;
  readonly exit_code: ExitCode;
}

/** The record of a node's LRM. It has no state if it was never written. */
export interface LrmRecord {
  readonly state?: string;
  readonly mode?: LrmMode;
  /** Keyed by the uid of the record that requested the job. */
  readonly results: ReadonlyMap<string, JobResult>;
  readonly timestamp?: number;
}

/** Configuration of a service with its defaults filled in. */
export interface ServiceConfig {
  readonly type: string;
  readonly node: string;
  /** `started`, `stopped`, `disabled`, `ignored`, or an unrecognized value. */
  readonly state: string;
  readonly group: string | null;
  readonly failback: boolean;
  readonly maxRestart: number;
  readonly maxRelocate: number;
  readonly lock: string | null;
}

/** Returns an empty manager record. */
export function newManagerRecord(): ManagerRecord {
  return { node_status: {}, service_status: {}, node_request: {} };
}

/** Returns the keys in ascending code unit order, which is the manager's processing order. */
export function sortedKeys(entries: Readonly<Record<string, unknown>>): string[] {
  return Object.keys(entries).sort(compareCodeUnits);
}

/** Returns the configured services that have no manager record, in processing order. */
export function servicesWithoutRecord(
  services: Readonly<Record<string, unknown>>,
  records: Readonly<Record<string, unknown>>,
): string[] {
  return Object.keys(services)
    .filter((sid) => records[sid] === undefined)
    .sort(compareCodeUnits);
}

export function compareCodeUnits(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/**
 * Returns whether a node's LRM has active services: any on the node or moving to it, except those in idle states
 * (Proxmox HA manager).
 */
export function hasActiveServices(services: StoredManagerRecord['service_status'], node: string): boolean {
  return Object.values(services).some(
    (record) => (record.node === node || record.target === node) && !idleStates.has(record.state),
  );
}

const idleStates = new Set<ServiceState>(['stopped', 'freeze', 'error', 'request_start']);
