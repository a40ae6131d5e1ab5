import { deepCopy } from '../../../base/deepCopy.ts';
import type { ClusterLocks } from '../../../ha/clusterLocks.ts';
import {
  type Datacenter,
  type HaEnvironment,
  type NodeCapacity,
  RoundError,
  type ServiceCapacity,
  type ServiceLoad,
  StoreError,
} from '../../../ha/haEnvironment.ts';
import type { HaEventFields } from '../../../ha/haEvent.ts';
import {
  type LrmRecord,
  type ManagerRecord,
  newManagerRecord,
  type ServiceConfig,
} from '../../../ha/haRecords.ts';
import type { Section } from '../../../ha/rules/sections.ts';
import type { Watchdogs } from '../../../ha/watchdogs.ts';
import type { GuestJobs } from '../guestJobs.ts';
import { stopGuest } from '../guestJobs.ts';
import { moveRefusal } from '../identitySupport.ts';
import {
  type ClusterStore,
  guestOfSid,
  type HaResource,
  type HaRule,
  moveGuest,
  requestStates,
  type SimCluster,
  type SimNode,
  sidOf,
} from '../model.ts';
import { ruleOfSection, sectionOfGroup, sectionOfRule } from './configSections.ts';

/** Connects one HA daemon to the simulated cluster. */

/** The state that the HA daemons of all nodes share. */
export interface HaHost {
  readonly cluster: SimCluster;
  readonly jobs: GuestJobs;
  readonly locks: ClusterLocks;
  readonly watchdogs: Watchdogs;
  /** Wall time, milliseconds. */
  readonly nowMs: number;
  /** HA time in seconds, which is wall-clock time multiplied by the simulation speed. */
  readonly nowSeconds: number;
  log(source: string, event: string, fields: HaEventFields): void;
}

/**
 * The environment of one HA daemon in a simulated cluster. An isolated node reads its last copy of the cluster file
 * system and cannot write.
 */
export class NodeEnvironment implements HaEnvironment {
  readonly node: string;
  readonly #host: HaHost;
  readonly #simNode: SimNode;
  readonly #source: string;

  constructor(host: HaHost, simNode: SimNode, daemon: 'crm' | 'lrm') {
    this.node = simNode.name;
    this.#host = host;
    this.#simNode = simNode;
    this.#source = `${simNode.name}/${daemon}`;
  }

  now(): number {
    return Math.floor(this.#host.nowSeconds);
  }

  emit(event: string, fields: HaEventFields = {}): void {
    this.#host.log(this.#source, event, fields);
  }

  logError(): void {
    this.emit('err');
  }

  logWarning(): void {
    this.emit('warn');
  }

  onlineNodes(): ReadonlyMap<string, boolean> {
    const isQuorate = this.isQuorate();
    return new Map([...this.#cluster.nodes.values()].map(({ name, member }) => [name, isQuorate && member]));
  }

  isQuorate(): boolean {
    return this.#cluster.standalone || (this.#simNode.member && this.#cluster.quorate);
  }

  isClusterUpdated(): boolean {
    return true;
  }

  readManager(): ManagerRecord {
    return { ...newManagerRecord(), ...this.#readableStore.managerStatus };
  }

  writeManager(record: ManagerRecord): void {
    const { node_request: requests, ...rest } = deepCopy(record);
    this.#writableStore.managerStatus = {
      ...rest,
      ...(Object.keys(requests).length === 0 ? {} : { node_request: requests }),
      master_node: this.node,
      timestamp: this.#wallSeconds,
    };
  }

  readLrm(node: string): LrmRecord {
    return this.#readableStore.lrmStatus.get(node) ?? { results: new Map() };
  }

  writeLrm(record: LrmRecord): void {
    this.#writableStore.lrmStatus.set(this.node, {
      state: 'wait_for_agent_lock',
      mode: 'active',
      ...record,
      timestamp: this.#wallSeconds,
    });
  }

  /** Omits resources whose guest does not exist, as Proxmox does. */
  readServices(): Readonly<Record<string, ServiceConfig>> {
    const store = this.#readableStore;
    const services: Record<string, ServiceConfig> = {};
    for (const [sid, resource] of store.resources) {
      const guest = guestOfSid(this.#cluster, sid);
      const node = guest === undefined ? undefined : store.guestNodes.get(guest.vmid);
      if (guest === undefined || node === undefined) continue;
      const state = resource.state ?? 'started';
      services[sid] = {
        type: sid.slice(0, sid.indexOf(':')),
        node,
        state: state === 'enabled' ? 'started' : state,
        group: resource.group ?? null,
        failback: resource.failback !== 0,
        maxRestart: resource.max_restart ?? 1,
        maxRelocate: resource.max_relocate ?? 1,
        lock: guest.lock,
      };
    }
    return services;
  }

  setServiceState(sid: string, state: string): void {
    const requestState = requestStates.find((value) => value === state);
    if (requestState === undefined) throw new RoundError(`${state} is not a valid request state`);
    this.#resource(sid).state = requestState;
  }

  setServiceFailback(sid: string, failback: boolean): void {
    this.#resource(sid).failback = failback ? 1 : 0;
  }

  removeServiceGroup(sid: string): void {
    delete this.#resource(sid).group;
  }

  removeServiceLock(sid: string): void {
    const guest = guestOfSid(this.#cluster, sid);
    if (guest !== undefined) guest.lock = null;
  }

  /** Moves a guest's configuration off a fenced node, where the guest is known to be stopped. */
  moveService(sid: string, from: string, to: string): void {
    const store = this.#writableStore;
    const guest = guestOfSid(this.#cluster, sid);
    if (guest === undefined || store.guestNodes.get(guest.vmid) !== from)
      throw new RoundError(`${sid} is not on ${from}`);
    stopGuest(guest);
    moveGuest(this.#cluster, guest, to, true);
  }

  readRules(): Section[] {
    return [...this.#readableStore.rules.values()].map(sectionOfRule);
  }

  writeRules(sections: readonly Section[]): void {
    const { rules } = this.#writableStore;
    rules.clear();
    for (const rule of sections.map(ruleOfSection).filter((rule): rule is HaRule => rule !== null))
      rules.set(rule.rule, rule);
  }

  readGroups(): Section[] {
    return [...this.#readableStore.groups.values()].map(sectionOfGroup);
  }

  dropGroups(): void {
    this.#writableStore.groups.clear();
  }

  takeQueuedCommands(): string[] {
    return this.#cluster.store.crmCommands.splice(0);
  }

  hasQueuedCommands(): boolean {
    return this.#cluster.store.crmCommands.length > 0;
  }

  datacenter(): Datacenter {
    const { scheduler, rebalances, shutdownPolicy } = this.#cluster;
    return { crs: { ha: scheduler, 'ha-auto-rebalance': Number(rebalances) }, shutdownPolicy };
  }

  nodeVersion(): string {
    return this.#cluster.release.version;
  }

  capacityOf(node: string): NodeCapacity {
    const { cores = null, memoryBytes = null } = this.#cluster.nodes.get(node) ?? {};
    return { maxcpu: cores, maxmem: memoryBytes };
  }

  staticStatsOf(sid: string): ServiceCapacity | undefined {
    const guest = this.#managedGuest(sid);
    return guest === undefined ? undefined : { maxcpu: guest.cores, maxmem: guest.memoryBytes };
  }

  dynamicStatsOf(sid: string): ServiceLoad | undefined {
    const guest = this.#managedGuest(sid);
    return guest === undefined ? undefined : { cpu: guest.cpu * guest.cores, mem: guest.usedMemoryBytes };
  }

  isRunning(sid: string, node: string): boolean {
    const guest = guestOfSid(this.#cluster, sid);
    return (
      guest !== undefined &&
      guest.startedAtMs !== null &&
      this.#readableStore.guestNodes.get(guest.vmid) === node
    );
  }

  countOtherGuests(): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    if (!this.#cluster.release.hasFencingStatus) return counts;
    const { resources, guestNodes } = this.#readableStore;
    for (const guest of this.#cluster.guests.values()) {
      const node = guestNodes.get(guest.vmid);
      if (node !== undefined && guest.startedAtMs !== null && !resources.has(sidOf(guest)))
        counts.set(node, (counts.get(node) ?? 0) + 1);
    }
    return counts;
  }

  acquire(lock: string): boolean {
    if (!this.isQuorate()) return false;
    const { locks, nowSeconds } = this.#host;
    const outcome = locks.acquire(lock, this.node, nowSeconds);
    if (outcome === 'acquired') this.emit('lock', { lock });
    return outcome !== 'refused';
  }

  release(lock: string): void {
    const { locks, nowSeconds } = this.#host;
    if (this.isQuorate()) locks.release(lock, this.node, nowSeconds);
  }

  openWatchdog(): number {
    return this.#host.watchdogs.open(this.node, this.#host.nowSeconds);
  }

  refreshWatchdog(id: number): void {
    this.#host.watchdogs.refresh(id, this.#host.nowSeconds);
  }

  closeWatchdog(id: number): void {
    this.#host.watchdogs.close(id);
  }

  startService(sid: string): void {
    this.#startJob(sid, (guest) => this.#host.jobs.start(guest, this.#host.nowMs));
  }

  stopService(sid: string): void {
    this.#startJob(sid, (guest) => this.#host.jobs.stop(guest, this.#host.nowMs));
  }

  /** Running VMs migrate live. Other guests are stopped, moved, and started by the target's LRM. */
  transferService(sid: string, target: string, mode: 'migrate' | 'relocate'): boolean {
    const moving = guestOfSid(this.#cluster, sid);
    if (moving !== undefined && moveRefusal(this.#cluster, moving, target) !== null) {
      this.logError();
      return false;
    }
    return this.#startJob(sid, (guest) => {
      const isLive = mode === 'migrate' && guest.type === 'qemu' && guest.startedAtMs !== null;
      this.#host.jobs.move(isLive ? 'migrate' : 'relocate', guest, target, this.#host.nowMs);
    });
  }

  isInProgress(sid: string): boolean {
    const guest = guestOfSid(this.#cluster, sid);
    return guest !== undefined && this.#host.jobs.isBusy(guest.vmid);
  }

  get #cluster(): SimCluster {
    return this.#host.cluster;
  }

  get #wallSeconds(): number {
    return Math.floor(this.#host.nowMs / 1000);
  }

  get #readableStore(): ClusterStore {
    return this.#simNode.frozenStore ?? this.#cluster.store;
  }

  get #writableStore(): ClusterStore {
    if (!this.isQuorate()) throw new StoreError('the cluster file system is read-only without quorum');
    return this.#cluster.store;
  }

  #resource(sid: string): HaResource {
    const resource = this.#writableStore.resources.get(sid);
    if (resource === undefined) throw new RoundError(`${sid} is not configured`);
    return resource;
  }

  #managedGuest(sid: string): ReturnType<typeof guestOfSid> {
    return this.#readableStore.resources.has(sid) ? guestOfSid(this.#cluster, sid) : undefined;
  }

  /**
   * Starts a job. If the guest already has one, returns `true` without starting another. Otherwise returns `false` if
   * the guest is missing or locked.
   */
  #startJob(sid: string, action: (guest: NonNullable<ReturnType<typeof guestOfSid>>) => void): boolean {
    const guest = guestOfSid(this.#cluster, sid);
    if (guest === undefined) return false;
    if (this.#host.jobs.isBusy(guest.vmid)) return true;
    if (guest.lock !== null) {
      this.logError();
      return false;
    }
    action(guest);
    return true;
  }
}
