import { deepCopy } from '../../../src/base/deepCopy.ts';
import { ClusterLocks } from '../../../src/ha/clusterLocks.ts';
import {
  RoundError,
  type ServiceCapacity,
  type ServiceLoad,
  SimulationAbortError,
} from '../../../src/ha/haEnvironment.ts';
import type {
  LrmRecord,
  ManagerRecord,
  ServiceConfig,
  StoredManagerRecord,
} from '../../../src/ha/haRecords.ts';
import type { Section } from '../../../src/ha/rules/sections.ts';
import { Watchdogs } from '../../../src/ha/watchdogs.ts';
import type { Scenario } from './scenario.ts';

const defaultCapacity = { maxcpu: 4, maxmem: 4096 * 1024 * 1024 };
const defaultLoad = { cpu: 2, mem: 2048 * 1024 * 1024 };

/**
 * The contents of the cluster file system, which all nodes see at once. Writes are copied, and values that were read
 * are never mutated.
 */
export class ClusterStores {
  readonly queue: string[] = [];
  readonly locks = new ClusterLocks();
  hasAnyLrmWritten = false;
  readonly staticStats: Record<string, { maxcpu?: number; maxmem?: number }>;
  readonly dynamicStats: Record<string, { cpu?: number; mem?: number }>;
  readonly #services: Record<string, ServiceConfig>;
  readonly #lrms = new Map<string, LrmRecord>();
  readonly #watchdogs = new Watchdogs();
  #manager: StoredManagerRecord;
  #rules: readonly Section[];
  #groups: readonly Section[];

  constructor(scenario: Scenario) {
    this.#manager = deepCopy(scenario.manager);
    this.#services = { ...scenario.services };
    this.#rules = scenario.rules;
    this.#groups = scenario.groups;
    this.staticStats = deepCopy(
      scenario.staticStats ?? forAll<ServiceCapacity>(Object.keys(this.#services), defaultCapacity),
    );
    this.dynamicStats = deepCopy(
      scenario.dynamicStats ?? forAll<ServiceLoad>(Object.keys(this.staticStats), defaultLoad),
    );
  }

  get manager(): StoredManagerRecord {
    return this.#manager;
  }

  writeManager(record: ManagerRecord): void {
    this.#manager = deepCopy(record);
  }

  lrm(node: string): LrmRecord {
    return this.#lrms.get(node) ?? { results: new Map() };
  }

  writeLrm(node: string, record: LrmRecord): void {
    this.hasAnyLrmWritten = true;
    this.#lrms.set(node, record);
  }

  get rules(): Section[] {
    return deepCopy([...this.#rules]);
  }

  set rules(sections: readonly Section[]) {
    this.#rules = deepCopy([...sections]);
  }

  get groups(): Section[] {
    return deepCopy([...this.#groups]);
  }

  dropGroups(): void {
    this.#groups = [];
  }

  get services(): Readonly<Record<string, ServiceConfig>> {
    return this.#services;
  }

  service(sid: string): ServiceConfig | undefined {
    return Object.hasOwn(this.#services, sid) ? this.#services[sid] : undefined;
  }

  addService(sid: string, config: ServiceConfig): void {
    this.#services[sid] = config;
  }

  /** Changes some settings of a service. Returns `false` if the service is not configured. */
  changeService(sid: string, changes: Partial<ServiceConfig>): boolean {
    const config = this.service(sid);
    if (config === undefined) return false;
    this.#services[sid] = { ...config, ...changes };
    return true;
  }

  deleteService(sid: string): void {
    delete this.#services[sid];
    delete this.staticStats[sid];
  }

  /** @throws RoundError if the service is not on the source node. */
  moveService(sid: string, from: string, to: string): void {
    if (this.service(sid)?.node !== from) throw new RoundError(`${sid} is not on ${from}`);
    this.changeService(sid, { node: to });
  }

  openWatchdog(node: string, nowSeconds: number): number {
    return this.#watchdogs.open(node, nowSeconds);
  }

  refreshWatchdog(id: number, nowSeconds: number): void {
    if (!this.#watchdogs.refresh(id, nowSeconds))
      throw new SimulationAbortError('a watchdog that ran out was refreshed');
  }

  closeWatchdog(id: number): void {
    if (!this.#watchdogs.close(id)) throw new SimulationAbortError('a watchdog that ran out was closed');
  }

  dropWatchdogs(node: string): void {
    this.#watchdogs.removeForNode(node);
  }

  expireWatchdogs(node: string, nowSeconds: number): boolean {
    return this.#watchdogs.expire(node, nowSeconds);
  }
}

function forAll<T>(sids: readonly string[], value: T): Record<string, T> {
  return Object.fromEntries(sids.map((sid) => [sid, value]));
}
