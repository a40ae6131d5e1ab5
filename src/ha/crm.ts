import { managerLock } from './clusterLocks.ts';
import { type HaEnvironment, RoundError, StoreError } from './haEnvironment.ts';
import type { StoredManagerRecord } from './haRecords.ts';
import { Manager } from './manager/manager.ts';

/** The simulated cluster resource manager daemon (pve-ha-crm). */

export type CrmState = 'startup' | 'wait_for_quorum' | 'slave' | 'master' | 'lost_manager_lock';

/** The master steps down after this many idle rounds. */
const maxIdleRounds = 90;

/**
 * The cluster resource manager (CRM) of one node. It waits for quorum, competes for the master lock, and runs the
 * manager as master.
 */
export class Crm {
  readonly #env: HaEnvironment;
  readonly #newUid: () => string;
  #state: CrmState = 'startup';
  #manager: Manager | null = null;
  #watchdog: number | null = null;
  #idleCount = 0;
  /** HA is disarmed: the master needs no watchdog. */
  #isDisarmed = false;
  #isExitRequested = false;

  constructor(env: HaEnvironment, newUid: () => string) {
    this.#env = env;
    this.#newUid = newUid;
    this.#setState('wait_for_quorum');
  }

  get state(): CrmState {
    return this.#state;
  }

  /** Makes the daemon exit in its next iteration. */
  requestExit(): void {
    this.#isExitRequested = true;
  }

  /** Runs one iteration. Returns true when the daemon exits. */
  iterate(): boolean {
    const isUpdated = this.#env.isClusterUpdated();
    this.#transition(isUpdated);
    return this.#work(isUpdated);
  }

  #transition(isUpdated: boolean): void {
    switch (this.#state) {
      case 'wait_for_quorum':
        if (this.#canBecomeActive(isUpdated)) this.#setState(this.#acquireLock() ? 'master' : 'slave');
        return;
      case 'slave':
        if (!this.#canBecomeActive(isUpdated)) this.#setState('wait_for_quorum');
        else if (this.#acquireLock()) this.#setState('master');
        return;
      case 'lost_manager_lock':
        if (this.#readRecordIfHealthy(isUpdated) !== null && this.#acquireLock()) this.#setState('master');
        return;
      case 'master':
        if (!this.#acquireLock()) this.#setState('lost_manager_lock');
        else this.#countIdleRound(isUpdated);
        return;
      default:
    }
  }

  #work(isUpdated: boolean): boolean {
    switch (this.#state) {
      case 'master':
        if (this.#isExitRequested) {
          this.#closeWatchdog();
          this.#env.release(managerLock);
          return true;
        }
        if (isUpdated) this.#runManager();
        return false;
      case 'lost_manager_lock':
        this.#closeWatchdog();
        if (this.#isExitRequested) return true;
        this.#setState('wait_for_quorum');
        return false;
      default:
        return this.#isExitRequested;
    }
  }

  #runManager(): void {
    const manager = this.#manager;
    if (manager === null) return;
    try {
      manager.round();
    } catch (error) {
      if (!(error instanceof StoreError || error instanceof RoundError)) throw error;
      this.#env.logError();
      return;
    }
    if (manager.isFullyDisarmed && !this.#isDisarmed) {
      this.#closeWatchdog();
      this.#isDisarmed = true;
    } else if (!manager.isFullyDisarmed) this.#isDisarmed = false;
  }

  #countIdleRound(isUpdated: boolean): void {
    if (!this.#canGoIdle(isUpdated)) {
      this.#idleCount = 0;
      return;
    }
    this.#idleCount += 1;
    if (this.#idleCount <= maxIdleRounds) return;
    this.#idleCount = 0;
    this.#env.release(managerLock);
    this.#closeWatchdog();
    this.#setState('wait_for_quorum');
  }

  /** Returns the stored manager record, or `null` if this node must not act on it. */
  #readRecordIfHealthy(isUpdated: boolean): StoredManagerRecord | null {
    let record: StoredManagerRecord;
    try {
      record = this.#env.readManager();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      this.#env.logError();
      return null;
    }
    if (!this.#env.isQuorate() || !isUpdated) return null;
    const isBeingFenced = Object.values(record.service_status).some(
      ({ state, node }) => state === 'fence' && node === this.#env.node,
    );
    return isBeingFenced ? null : record;
  }

  /** Number of configured services; `null` when the configuration cannot be read. */
  #serviceCount(): number | null {
    try {
      return Object.keys(this.#env.readServices()).length;
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      this.#env.logError();
      return null;
    }
  }

  #canBecomeActive(isUpdated: boolean): boolean {
    const record = this.#readRecordIfHealthy(isUpdated);
    if (record === null) return false;
    const count = this.#serviceCount();
    if (count === null) return false;
    if (count > 0) return true;
    // Without services, a master is needed only to finish pending work, and only if no other node is doing so.
    const { master_node: master, node_status: nodeStates, node_request: requests } = record;
    const isMasterVacant =
      master === undefined || nodeStates[master] !== 'online' || master === this.#env.node;
    if (!isMasterVacant) return false;
    const isLeavingMaintenance = Object.keys(nodeStates).some(
      (node) => nodeStates[node] === 'maintenance' && !requests[node]?.maintenance,
    );
    return (
      isLeavingMaintenance ||
      this.#env.hasQueuedCommands() ||
      Object.keys(record.service_status).length > 0 ||
      record.disarm !== undefined
    );
  }

  #canGoIdle(isUpdated: boolean): boolean {
    const record = this.#readRecordIfHealthy(isUpdated);
    if (record === null || record.disarm !== undefined) return false;
    return this.#serviceCount() === 0 && Object.keys(record.service_status).length === 0;
  }

  #acquireLock(): boolean {
    if (!this.#env.acquire(managerLock)) return false;
    if (this.#watchdog !== null) this.#env.refreshWatchdog(this.#watchdog);
    else if (!this.#isDisarmed) {
      if (this.#isRecordDisarmed()) this.#isDisarmed = true;
      else this.#watchdog = this.#env.openWatchdog();
    }
    return true;
  }

  #isRecordDisarmed(): boolean {
    try {
      return this.#env.readManager().disarm?.state === 'disarmed';
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      return false;
    }
  }

  #closeWatchdog(): void {
    if (this.#watchdog !== null) this.#env.closeWatchdog(this.#watchdog);
    this.#watchdog = null;
  }

  #setState(state: CrmState): void {
    if (state === this.#state) return;
    this.#env.emit('agent-state', { from: this.#state, to: state });
    this.#state = state;
    this.#manager = state === 'master' ? new Manager(this.#env, this.#newUid) : null;
  }
}
