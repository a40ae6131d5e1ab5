import { agentLock } from './clusterLocks.ts';
import { type HaEnvironment, StoreError } from './haEnvironment.ts';
import { hasActiveServices, type LrmMode, type ServiceState, type StoredManagerRecord } from './haRecords.ts';
import { JobQueue } from './lrmJobs.ts';

/** The simulated local resource manager daemon (pve-ha-lrm). */

export type LrmState = 'startup' | 'wait_for_agent_lock' | 'active' | 'maintenance' | 'lost_agent_lock';

/** The reason why a node shuts down. */
export type ShutdownKind = 'shutdown' | 'reboot';

/** The lock is released after this many rounds without a service. */
const maxIdleRounds = 60;
/** How long a restarting LRM tries to regain its lock before it exits, in seconds. */
const restartTimeoutSeconds = 90;

const noJobStates = new Set<ServiceState>(['recovery', 'freeze', 'request_start']);

/**
 * The local resource manager (LRM) of one node. It executes the states in the manager's record, guarded by a
 * watchdog.
 */
export class Lrm {
  readonly #env: HaEnvironment;
  readonly #jobs: JobQueue;
  readonly #hasAnyLrmRecord: () => boolean;
  #state: LrmState = 'startup';
  #mode: LrmMode = 'active';
  #services: StoredManagerRecord['service_status'] = {};
  #nodeStatus = 'unknown';
  #watchdog: number | null = null;
  #idleCount = 0;
  #isExitRequested = false;
  #stateSinceSeconds = 0;

  /** @param hasAnyLrmRecord returns whether any LRM in the cluster has ever written its record. */
  constructor(env: HaEnvironment, hasAnyLrmRecord: () => boolean) {
    this.#env = env;
    this.#hasAnyLrmRecord = hasAnyLrmRecord;
    this.#jobs = new JobQueue(env);
    this.#setState('wait_for_agent_lock');
  }

  get state(): LrmState {
    return this.#state;
  }

  get mode(): LrmMode {
    return this.#mode;
  }

  /**
   * Makes the daemon exit, for its own restart (`null`) or because the node is shutting down. The shutdown policy
   * determines what happens to the services.
   */
  requestShutdown(kind: ShutdownKind | null): void {
    if (this.#isExitRequested) return;
    this.#isExitRequested = true;
    const policy = this.#shutdownPolicy();
    if (kind !== null && policy !== 'migrate')
      for (const [sid, { node }] of Object.entries(this.#services))
        if (node === this.#env.node) this.#jobs.queueStop(sid);
    if (this.#mode !== 'maintenance') {
      if (kind === null) this.#mode = 'restart';
      else if (policy === 'migrate') this.#mode = 'maintenance';
      else if (policy === 'freeze' || (policy === 'conditional' && kind === 'reboot')) this.#mode = 'restart';
      else this.#mode = 'shutdown';
    }
    if (!this.#write()) this.#env.logError();
  }

  /** Runs one iteration. Returns true when the daemon exits. */
  iterate(): boolean {
    const isUpdated = this.#env.isClusterUpdated();
    if (!this.#hasAnyLrmRecord() && !this.#write()) return this.#isExitRequested;
    this.#refresh();
    this.#transition();
    return this.#work(isUpdated);
  }

  #shutdownPolicy(): string {
    const policy = this.#env.datacenter().shutdownPolicy ?? 'conditional';
    if (['conditional', 'freeze', 'failover', 'migrate'].includes(policy)) return policy;
    this.#env.logError();
    return 'conditional';
  }

  /** Reloads the manager's record. Returns false and keeps the previous one if that fails. */
  #refresh(): boolean {
    let record: StoredManagerRecord;
    try {
      record = this.#env.readManager();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      this.#env.logError();
      return false;
    }
    const { node } = this.#env;
    this.#services = record.service_status;
    this.#nodeStatus = record.node_status[node] ?? 'unknown';
    if (this.#isExitRequested) return true;
    if (record.node_request[node]?.maintenance) this.#mode = 'maintenance';
    else if (record.disarm !== undefined) this.#mode = 'disarm';
    else if (this.#mode === 'maintenance' || this.#mode === 'disarm') this.#mode = 'active';
    return true;
  }

  #transition(): void {
    switch (this.#state) {
      case 'wait_for_agent_lock':
        if (this.#mode === 'disarm' || this.#isFenceRequested() || !this.#isBusy() || !this.#env.isQuorate())
          return;
        if (this.#acquireLock()) this.#setState('active');
        return;
      case 'lost_agent_lock':
        if (!this.#isFenceRequested() && this.#env.isQuorate() && this.#acquireLock())
          this.#setState('active');
        return;
      case 'active':
        this.#transitionActive();
        return;
      case 'maintenance':
        this.#transitionMaintenance();
        return;
      default:
    }
  }

  #transitionActive(): void {
    if (this.#isFenceRequested()) {
      this.#env.logError();
      this.#setState('lost_agent_lock');
      return;
    }
    if (!this.#acquireLock()) {
      this.#setState('lost_agent_lock');
      return;
    }
    if (this.#mode === 'maintenance') {
      this.#setState('maintenance');
      return;
    }
    if (this.#mode === 'disarm') {
      this.#jobs.run(this.#services);
      if (this.#jobs.hasJobsInProgress) return;
      this.#releaseLock();
      this.#setState('wait_for_agent_lock');
      return;
    }
    const hasRecord = Object.values(this.#services).some(({ node }) => node === this.#env.node);
    if (hasRecord) {
      this.#idleCount = 0;
      return;
    }
    this.#jobs.run(this.#services);
    this.#idleCount += 1;
    if (this.#idleCount <= maxIdleRounds || this.#jobs.hasJobsInProgress) return;
    this.#idleCount = 0;
    this.#releaseLock();
    this.#setState('wait_for_agent_lock');
  }

  #transitionMaintenance(): void {
    if (this.#isFenceRequested()) {
      this.#env.logError();
      this.#setState('lost_agent_lock');
      return;
    }
    if (this.#mode === 'disarm' && !this.#isBusy()) {
      this.#jobs.run(this.#services);
      if (this.#jobs.hasJobsInProgress) return;
      this.#releaseLock();
      this.#setState('wait_for_agent_lock');
      return;
    }
    // The state does not change while services are active here, even if maintenance has been canceled.
    if (this.#isBusy()) {
      if (!this.#acquireLock()) this.#setState('lost_agent_lock');
      return;
    }
    if (this.#mode !== 'maintenance') this.#setState(this.#acquireLock() ? 'active' : 'lost_agent_lock');
  }

  #work(isUpdated: boolean): boolean {
    switch (this.#state) {
      case 'wait_for_agent_lock':
        if (this.#isExitRequested) return true;
        this.#write();
        return false;
      case 'active':
        return this.#runActiveRound(isUpdated);
      case 'lost_agent_lock':
        return this.#runLostLockRound();
      case 'maintenance':
        return this.#runMaintenanceRound();
      default:
        return false;
    }
  }

  #runActiveRound(isUpdated: boolean): boolean {
    let shouldExit = false;
    try {
      if (this.#refresh()) {
        if (!this.#isExitRequested) {
          if (isUpdated) this.#manageResources();
        } else shouldExit = this.#tryExit();
      }
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      this.#env.logError();
    }
    this.#write();
    return shouldExit;
  }

  #tryExit(): boolean {
    this.#jobs.run(this.#services);
    if (this.#jobs.hasJobsInProgress) return false;
    if (this.#mode === 'restart') {
      if (this.#isBusy()) return false;
      this.#releaseLock();
      return true;
    }
    // If a service is still running, the watchdog stays open so that the node is certain to be reset.
    if (!this.#jobs.hasFailedStop) this.#releaseLock();
    return true;
  }

  #runLostLockRound(): boolean {
    if (!this.#isExitRequested) return false;
    if (this.#isBusy()) {
      this.#env.logError();
      if (this.#mode !== 'restart' || this.#env.now() - this.#stateSinceSeconds <= restartTimeoutSeconds)
        return false;
      this.#env.logError();
      return true;
    }
    this.#closeWatchdog();
    return true;
  }

  #runMaintenanceRound(): boolean {
    if (!this.#refresh()) return true;
    let shouldExit = false;
    if (!this.#isBusy()) {
      this.#releaseLock();
      shouldExit = this.#isExitRequested;
    }
    if (!shouldExit) this.#manageResources();
    this.#write();
    return shouldExit;
  }

  /** Queues and runs a job for every service on this node. */
  #manageResources(): void {
    this.#jobs.pruneRetries(this.#services);
    for (const [sid, record] of Object.entries(this.#services))
      if (record.node === this.#env.node && record.uid !== '' && !noJobStates.has(record.state))
        this.#jobs.queue(sid, record);
    this.#jobs.run(this.#services);
  }

  /** Writes the LRM record. Returns false if that is not possible. */
  #write(): boolean {
    if (this.#state === 'lost_agent_lock' || !this.#env.isQuorate()) return false;
    try {
      this.#env.writeLrm({
        state: this.#state,
        mode: this.#mode,
        results: this.#jobs.results,
        timestamp: this.#env.now(),
      });
      return true;
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      this.#env.logError();
      return false;
    }
  }

  #isFenceRequested(): boolean {
    if (this.#nodeStatus === 'fence') return true;
    return Object.values(this.#services).some(
      ({ state, node }) => state === 'fence' && node === this.#env.node,
    );
  }

  #isBusy(): boolean {
    return hasActiveServices(this.#services, this.#env.node);
  }

  get #lock(): string {
    return agentLock(this.#env.node);
  }

  #acquireLock(): boolean {
    if (!this.#env.acquire(this.#lock)) return false;
    if (this.#watchdog === null) this.#watchdog = this.#env.openWatchdog();
    else this.#env.refreshWatchdog(this.#watchdog);
    return true;
  }

  #releaseLock(): void {
    this.#env.release(this.#lock);
    this.#closeWatchdog();
  }

  #closeWatchdog(): void {
    if (this.#watchdog !== null) this.#env.closeWatchdog(this.#watchdog);
    this.#watchdog = null;
  }

  #setState(state: LrmState): void {
    if (state === this.#state) return;
    this.#env.emit('agent-state', { from: this.#state, to: state });
    this.#state = state;
    this.#stateSinceSeconds = this.#env.now();
  }
}
