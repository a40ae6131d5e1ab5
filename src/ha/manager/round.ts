import { type HaEnvironment, RoundError } from '../haEnvironment.ts';
import type {
  JobResult,
  LrmMode,
  ManagerRecord,
  ServiceConfig,
  ServiceRecord,
  ServiceState,
} from '../haRecords.ts';
import type { PlacementInput, PlacementPreference } from '../placement.ts';
import { selectNode } from '../placement.ts';
import type { CompiledRules } from '../rules/compileRules.ts';
import type { UsageModel } from '../usage/usageModel.ts';

/** The state shared by all steps in one round of the simulated HA manager. */

/** Settings of the scheduler. */
export interface SchedulerSettings {
  readonly mode: string;
  readonly rebalanceOnStart: boolean;
  readonly autoRebalance: boolean;
  readonly threshold: number;
  readonly method: string;
  readonly holdDuration: number;
  readonly margin: number;
}

/** The fields that a state change can set in addition to the state. */
export interface ChangeParameters {
  readonly node?: string | undefined;
  readonly target?: string | undefined;
  readonly timeout?: string;
}

/** How long a node must be offline before its services are fenced, in seconds. */
const fenceDelaySeconds = 60;

/** The manager's state during one round: its record, the LRM reports, the configuration, the rules and the node usage. */
export class Round {
  readonly env: HaEnvironment;
  readonly record: ManagerRecord;
  /** Services with a record, in processing order. The list does not change during the round. */
  readonly sids: readonly string[];
  readonly settings: SchedulerSettings;
  /** The LRM modes of the nodes that were in the record at the start of the round. */
  readonly modes: ReadonlyMap<string, LrmMode>;
  readonly results: ReadonlyMap<string, JobResult>;
  /** The configuration that this round read, including the round's own changes. */
  readonly services: Record<string, ServiceConfig>;
  readonly usage: UsageModel;
  rules: CompiledRules;
  readonly #lastSeen: Map<string, number>;
  readonly #newUid: () => string;

  constructor(options: {
    readonly env: HaEnvironment;
    readonly record: ManagerRecord;
    readonly sids: readonly string[];
    readonly settings: SchedulerSettings;
    readonly modes: ReadonlyMap<string, LrmMode>;
    readonly results: ReadonlyMap<string, JobResult>;
    readonly services: Record<string, ServiceConfig>;
    readonly usage: UsageModel;
    readonly rules: CompiledRules;
    readonly lastSeen: Map<string, number>;
    readonly newUid: () => string;
  }) {
    this.env = options.env;
    this.record = options.record;
    this.sids = options.sids;
    this.settings = options.settings;
    this.modes = options.modes;
    this.results = options.results;
    this.services = options.services;
    this.usage = options.usage;
    this.rules = options.rules;
    this.#lastSeen = options.lastSeen;
    this.#newUid = options.newUid;
  }

  get records(): Record<string, ServiceRecord> {
    return this.record.service_status;
  }

  /** Returns the record for a service ID from user input, ignoring prototype keys such as `constructor`. */
  recordOf(sid: string | undefined): ServiceRecord | undefined {
    return sid !== undefined && Object.hasOwn(this.records, sid) ? this.records[sid] : undefined;
  }

  nodeStatus(node: string | undefined): string {
    return (node === undefined ? undefined : this.record.node_status[node]) ?? 'unknown';
  }

  isOffline(node: string | undefined): boolean {
    return isOfflineFor(this.record, this.#lastSeen, node ?? '', this.env.now(), fenceDelaySeconds);
  }

  /**
   * Changes a service's state. Only its node, failed nodes and maintenance node are kept. The parameters are applied,
   * the usage is updated, and a new uid invalidates older results.
   *
   * @throws RoundError if the service is already in that state.
   */
  changeState(sid: string, state: ServiceState, parameters: ChangeParameters = {}): void {
    const before = this.records[sid];
    if (before === undefined || before.state === state)
      throw new RoundError(`${sid} is already in the state ${state}`);
    const next: ServiceRecord = { state, uid: this.#newUid() };
    if (before.node !== undefined) next.node = before.node;
    if (before.failed_nodes !== undefined) next.failed_nodes = before.failed_nodes;
    if (before.maintenance_node !== undefined) next.maintenance_node = before.maintenance_node;
    const eventFields: Record<string, string> = {};
    for (const name of ['node', 'target', 'timeout'] as const) {
      if (!(name in parameters)) continue;
      const value = parameters[name];
      eventFields[name] = value ?? '';
      if (value !== undefined) next[name] = value;
    }
    this.records[sid] = next;
    this.usage.setRecord(sid, next);
    this.env.emit('service-state', { sid, from: before.state, to: state, ...eventFields });
  }

  regenerateUid(record: ServiceRecord): void {
    record.uid = this.#newUid();
  }

  select(sid: string, record: ServiceRecord, preference: PlacementPreference): string | null {
    return selectNode(this.placement(sid, record), preference);
  }

  placement(sid: string, record: ServiceRecord): PlacementInput {
    const { usage, rules, records } = this;
    return { sid, record, config: this.services[sid] ?? { failback: true }, rules, usage, records };
  }
}

/** Returns whether a node has been offline for the given number of seconds. The first call only records the time. */
export function isOfflineFor(
  record: ManagerRecord,
  lastSeen: Map<string, number>,
  node: string,
  nowSeconds: number,
  seconds: number,
): boolean {
  if (record.node_status[node] === 'online') return false;
  const lastSeenSeconds = lastSeen.get(node);
  if (lastSeenSeconds === undefined) {
    lastSeen.set(node, nowSeconds);
    return false;
  }
  return nowSeconds - lastSeenSeconds >= seconds;
}
