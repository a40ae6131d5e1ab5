import { agentLock, ClusterLocks, managerLock } from '../../../ha/clusterLocks.ts';
import { Crm } from '../../../ha/crm.ts';
import { RoundError, StoreError } from '../../../ha/haEnvironment.ts';
import type { HaEventFields } from '../../../ha/haEvent.ts';
import { Lrm, type ShutdownKind } from '../../../ha/lrm.ts';
import { Watchdogs } from '../../../ha/watchdogs.ts';
import type { GuestJobs } from '../guestJobs.ts';
import type { SimCluster, SimNode } from '../model.ts';
import type { Random } from '../random.ts';
import { type HaHost, NodeEnvironment } from './nodeEnvironment.ts';
import { newUid } from './uid.ts';

/** Runs the HA daemons of a simulated cluster: a CRM and an LRM per node. */

/** Daemon loop intervals in seconds. In Proxmox, both managers run every 10s, and an idle LRM every 5s. */
const crmIntervalSeconds = 10;
const lrmIntervalSeconds = 10;
const idleLrmIntervalSeconds = 5;
/** The daemons start shortly after their node has booted. */
const startDelaySeconds = 2;
/** Limits one step, so that a stalled process does not expire all locks and watchdogs at once. */
const maxStepSeconds = 10;

/** The HA daemons of one running node. */
interface Daemons {
  readonly crm: Crm;
  readonly lrm: Lrm;
  nextCrmSeconds: number;
  nextLrmSeconds: number;
  /** Set while the node shuts down. The LRM stops first, then the CRM. */
  pendingShutdown: ShutdownKind | null;
  hasLrmStopped: boolean;
}

export interface HaStackOptions {
  readonly cluster: SimCluster;
  readonly jobs: GuestJobs;
  readonly random: Random;
  /** The ratio of simulated time to wall-clock time. */
  readonly speed: number;
  readonly nowMs: number;
  /** Called when a watchdog expires. */
  readonly onReset: (node: SimNode, nowMs: number) => void;
  /** Called when the daemons of a node that is shutting down have stopped. */
  readonly onDown: (node: SimNode, kind: ShutdownKind, nowMs: number) => void;
  /** Receives the events of all daemons. */
  readonly onEvent?: (source: string, event: string, fields: HaEventFields) => void;
}

/**
 * The HA stack of a simulated cluster: a CRM and an LRM per node, with their locks and watchdogs. The HA engine makes
 * the decisions; this class schedules it in real time.
 */
export class HaStack implements HaHost {
  readonly cluster: SimCluster;
  readonly jobs: GuestJobs;
  readonly locks = new ClusterLocks();
  readonly watchdogs = new Watchdogs();
  readonly #options: HaStackOptions;
  readonly #daemons = new Map<string, Daemons>();
  #nowMs: number;
  #nowSeconds = 0;

  constructor(options: HaStackOptions) {
    this.#options = options;
    this.cluster = options.cluster;
    this.jobs = options.jobs;
    this.#nowMs = options.nowMs;
    const { managerStatus, lrmStatus } = this.cluster.store;
    for (const node of this.cluster.nodes.values()) {
      const isMaster = managerStatus?.master_node === node.name;
      const offsetSeconds = node.nodeId % crmIntervalSeconds;
      this.#start(node, isMaster ? 0 : offsetSeconds, offsetSeconds);
      // The cluster starts as if HA were already running, so the master and the active LRMs hold their locks.
      if (isMaster) this.locks.acquire(managerLock, node.name, 0);
      if (lrmStatus.get(node.name)?.state === 'active')
        this.locks.acquire(agentLock(node.name), node.name, 0);
    }
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  get nowSeconds(): number {
    return this.#nowSeconds;
  }

  log(source: string, event: string, fields: HaEventFields): void {
    this.#options.onEvent?.(source, event, fields);
  }

  step(nowMs: number): void {
    this.#nowSeconds += Math.min(maxStepSeconds, ((nowMs - this.#nowMs) / 1000) * this.#options.speed);
    this.#nowMs = nowMs;
    for (const node of this.cluster.nodes.values()) {
      const daemons = this.#daemons.get(node.name);
      // Until the membership change is detected, the node's cluster file system blocks, and so do its daemons.
      if (daemons !== undefined && node.power === 'on' && !(node.member && node.lostAtMs !== null))
        this.#run(node, daemons);
    }
    for (const node of this.cluster.nodes.values())
      if (this.watchdogs.expire(node.name, this.#nowSeconds)) this.#options.onReset(node, nowMs);
  }

  onNodeBooted(node: SimNode): void {
    this.#start(node, startDelaySeconds, startDelaySeconds);
  }

  /** Removes the daemons and watchdogs of a node that lost power. */
  onNodeLost(node: SimNode): void {
    this.#daemons.delete(node.name);
    this.watchdogs.removeForNode(node.name);
  }

  /** Stops a node's daemons as in a clean shutdown. */
  shutDown(node: SimNode, kind: ShutdownKind): void {
    const daemons = this.#daemons.get(node.name);
    if (daemons === undefined || daemons.pendingShutdown !== null) return;
    daemons.pendingShutdown = kind;
    daemons.lrm.requestShutdown(kind);
  }

  /** Makes the manager reload its status after an external change. */
  restartManager(): void {
    for (const [name, daemons] of this.#daemons) {
      const node = this.cluster.nodes.get(name);
      if (node === undefined || daemons.crm.state !== 'master') continue;
      daemons.crm.requestExit();
      this.#tryIteration(node, 'crm', () => daemons.crm.iterate());
      this.locks.acquire(managerLock, name, this.#nowSeconds);
      this.#daemons.set(name, { ...daemons, crm: this.#newCrm(node) });
    }
  }

  #start(node: SimNode, crmDelaySeconds: number, lrmDelaySeconds: number): void {
    this.#daemons.set(node.name, {
      crm: this.#newCrm(node),
      lrm: new Lrm(new NodeEnvironment(this, node, 'lrm'), () => this.cluster.store.lrmStatus.size > 0),
      nextCrmSeconds: this.#nowSeconds + crmDelaySeconds,
      nextLrmSeconds: this.#nowSeconds + lrmDelaySeconds,
      pendingShutdown: null,
      hasLrmStopped: false,
    });
  }

  #newCrm(node: SimNode): Crm {
    return new Crm(new NodeEnvironment(this, node, 'crm'), () => newUid(this.#options.random));
  }

  #run(node: SimNode, daemons: Daemons): void {
    if (!daemons.hasLrmStopped && this.#nowSeconds >= daemons.nextLrmSeconds) {
      daemons.hasLrmStopped = this.#tryIteration(node, 'lrm', () => daemons.lrm.iterate());
      const isIdle = daemons.lrm.state === 'wait_for_agent_lock';
      daemons.nextLrmSeconds = this.#nowSeconds + (isIdle ? idleLrmIntervalSeconds : lrmIntervalSeconds);
      if (daemons.hasLrmStopped && daemons.pendingShutdown !== null) daemons.crm.requestExit();
    }
    if (this.#nowSeconds < daemons.nextCrmSeconds) return;
    daemons.nextCrmSeconds = this.#nowSeconds + crmIntervalSeconds;
    const hasExited = this.#tryIteration(node, 'crm', () => daemons.crm.iterate());
    if (!hasExited || daemons.pendingShutdown === null) return;
    this.#daemons.delete(node.name);
    this.#options.onDown(node, daemons.pendingShutdown, this.#nowMs);
  }

  /** Runs one iteration. Read and write failures are logged and retried in the next one. */
  #tryIteration(node: SimNode, daemon: 'crm' | 'lrm', iterate: () => boolean): boolean {
    try {
      return iterate();
    } catch (error) {
      if (!(error instanceof StoreError || error instanceof RoundError)) throw error;
      this.log(`${node.name}/${daemon}`, 'err', {});
      return false;
    }
  }
}
