import {
  type Datacenter,
  type HaEnvironment,
  RoundError,
  SimulationAbortError,
  StoreError,
} from '../../../src/ha/haEnvironment.ts';
import type { HaEventFields } from '../../../src/ha/haEvent.ts';
import type {
  LrmRecord,
  ManagerRecord,
  ServiceConfig,
  StoredManagerRecord,
} from '../../../src/ha/haRecords.ts';
import type { Section } from '../../../src/ha/rules/sections.ts';
import type { ClusterStores } from './clusterStores.ts';
import type { SimulatedServices } from './simulatedServices.ts';

/** The state of a simulated node that its daemons depend on. */
export interface SimulatedNode {
  readonly name: string;
  power: boolean;
  network: boolean;
  maxcpu: number | null;
  maxmem: number | null;
  version: string | null;
  /** Whether reading and writing the cluster file system fails on this node. */
  cannotReadWrite: boolean;
  /** Whether updating from the cluster file system fails on this node. */
  cannotUpdate: boolean;
}

/** The part of the simulation that a daemon uses. */
export interface SimulatedCluster {
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  readonly stores: ClusterStores;
  readonly services: SimulatedServices;
  readonly datacenter: Datacenter;
  /** The hardware clock, in seconds. */
  readonly nowSeconds: number;
  emit(timeSeconds: number, source: string, event: string, fields?: HaEventFields): void;
}

/** The maximum total sleep per iteration, and the duration of each action, in seconds. */
const maxSleepSeconds = 300;
const sleepSeconds = { action: 2, lock: 1, refusedLock: 11, idle: 5 };

/** The environment of one daemon on one node of the simulated cluster. */
export class DaemonEnvironment implements HaEnvironment {
  readonly node: string;
  readonly #cluster: SimulatedCluster;
  readonly #localNode: SimulatedNode;
  readonly #source: string;
  readonly #clock: () => number;
  #sleptSeconds = 0;

  constructor(
    cluster: SimulatedCluster,
    localNode: SimulatedNode,
    daemon: 'crm' | 'lrm',
    clock: () => number,
  ) {
    this.node = localNode.name;
    this.#cluster = cluster;
    this.#localNode = localNode;
    this.#source = `${localNode.name}/${daemon}`;
    this.#clock = clock;
  }

  /** Starts an iteration and resets its sleep total. */
  begin(): void {
    this.#sleptSeconds = sleepSeconds.idle;
  }

  now(): number {
    return this.#clock();
  }

  emit(event: string, fields: HaEventFields = {}): void {
    this.#cluster.emit(this.now(), this.#source, event, fields);
  }

  logError(): void {
    this.emit('err');
  }

  logWarning(): void {
    this.emit('warn');
  }

  onlineNodes(): ReadonlyMap<string, boolean> {
    const isQuorate = isClusterQuorate(this.#cluster.nodes);
    return new Map([...this.#cluster.nodes].map(([name, node]) => [name, isQuorate && isOnline(node)]));
  }

  isQuorate(): boolean {
    return isOnline(this.#localNode) && isClusterQuorate(this.#cluster.nodes);
  }

  isClusterUpdated(): boolean {
    return !this.#localNode.cannotUpdate;
  }

  readManager(): StoredManagerRecord {
    return this.#stores.manager;
  }

  writeManager(record: ManagerRecord): void {
    this.#stores.writeManager(record);
  }

  readLrm(node: string): LrmRecord {
    return this.#stores.lrm(node);
  }

  writeLrm(record: LrmRecord): void {
    this.#stores.writeLrm(this.node, record);
  }

  readServices(): Readonly<Record<string, ServiceConfig>> {
    return this.#stores.services;
  }

  setServiceState(sid: string, state: string): void {
    this.#change(sid, { state });
  }

  setServiceFailback(sid: string, failback: boolean): void {
    this.#change(sid, { failback });
  }

  removeServiceGroup(sid: string): void {
    this.#change(sid, { group: null });
  }

  removeServiceLock(sid: string): void {
    this.#change(sid, { lock: null });
  }

  moveService(sid: string, from: string, to: string): void {
    this.#stores.moveService(sid, from, to);
  }

  readRules(): Section[] {
    return this.#stores.rules;
  }

  writeRules(rules: readonly Section[]): void {
    this.#stores.rules = [...rules];
  }

  readGroups(): Section[] {
    return this.#stores.groups;
  }

  dropGroups(): void {
    this.#stores.dropGroups();
  }

  takeQueuedCommands(): string[] {
    return this.#stores.queue.splice(0);
  }

  hasQueuedCommands(): boolean {
    return this.#cluster.stores.queue.length > 0;
  }

  datacenter(): Datacenter {
    return this.#cluster.datacenter;
  }

  nodeVersion(node: string): string | null {
    return this.#cluster.nodes.get(node)?.version ?? null;
  }

  capacityOf(node: string) {
    const { maxcpu = null, maxmem = null } = this.#cluster.nodes.get(node) ?? {};
    return { maxcpu, maxmem };
  }

  staticStatsOf(sid: string) {
    return this.#cluster.stores.staticStats[sid];
  }

  dynamicStatsOf(sid: string) {
    return this.#cluster.stores.dynamicStats[sid];
  }

  isRunning(sid: string, node: string): boolean {
    return this.#cluster.services.isRunning(sid, node);
  }

  countOtherGuests(): ReadonlyMap<string, number> {
    return new Map();
  }

  acquire(lock: string): boolean {
    const outcome = this.isQuorate()
      ? this.#cluster.stores.locks.acquire(lock, this.node, this.now())
      : 'refused';
    this.#sleep(outcome === 'refused' ? sleepSeconds.refusedLock : sleepSeconds.lock);
    if (outcome === 'acquired') this.emit('lock', { lock });
    return outcome !== 'refused';
  }

  release(lock: string): void {
    if (this.isQuorate()) this.#cluster.stores.locks.release(lock, this.node, this.now());
  }

  openWatchdog(): number {
    return this.#cluster.stores.openWatchdog(this.node, this.#cluster.nowSeconds);
  }

  refreshWatchdog(id: number): void {
    this.#cluster.stores.refreshWatchdog(id, this.#cluster.nowSeconds);
  }

  closeWatchdog(id: number): void {
    this.#cluster.stores.closeWatchdog(id);
  }

  startService(sid: string): void {
    this.#sleep(sleepSeconds.action);
    this.#cluster.services.start(sid, this);
  }

  stopService(sid: string): void {
    this.#sleep(sleepSeconds.action);
    this.#cluster.services.stop(sid, this);
  }

  transferService(sid: string, target: string, mode: 'migrate' | 'relocate'): boolean {
    this.#sleep(sleepSeconds.action);
    return this.#cluster.services.transfer(sid, target, mode, this);
  }

  /** Simulated actions complete immediately. */
  isInProgress(): boolean {
    return false;
  }

  get #stores(): ClusterStores {
    if (this.#localNode.cannotReadWrite) throw new StoreError('the cluster filesystem does not answer');
    return this.#cluster.stores;
  }

  #change(sid: string, changes: Partial<ServiceConfig>): void {
    if (!this.#cluster.stores.changeService(sid, changes)) throw new RoundError(`${sid} is not configured`);
  }

  #sleep(seconds: number): void {
    this.#sleptSeconds += seconds;
    if (this.#sleptSeconds > maxSleepSeconds) throw new SimulationAbortError('an iteration takes too long');
  }
}

export function isOnline({ power, network }: SimulatedNode): boolean {
  return power && network;
}

export function isClusterQuorate(nodes: ReadonlyMap<string, SimulatedNode>): boolean {
  const online = [...nodes.values()].filter(isOnline).length;
  return online > Math.floor(nodes.size / 2);
}
