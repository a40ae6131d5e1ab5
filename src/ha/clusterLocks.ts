/** The cluster-wide locks of the simulated HA stack. */

/** The lock that the HA master holds. */
export const managerLock = 'ha_manager_lock';

/**
 * Returns the lock that a node's LRM holds while it has active services. The master acquires it to prove that the
 * node is down.
 */
export function agentLock(node: string): string {
  return `ha_agent_${node}_lock`;
}

/** A cluster filesystem lock expires after this many seconds without renewal. */
const lockTimeoutSeconds = 120;

/**
 * Simulates the locks of the cluster filesystem. Each has one holder, which must renew it. Times are seconds on any
 * clock.
 */
export class ClusterLocks {
  readonly #locks = new Map<string, { readonly holder: string; renewedAtSeconds: number }>();

  /** Acquires or renews a lock. Returns `acquired` if it was free or had expired. */
  acquire(name: string, holder: string, nowSeconds: number): 'acquired' | 'renewed' | 'refused' {
    const lock = this.#locks.get(name);
    if (lock !== undefined && nowSeconds - lock.renewedAtSeconds <= lockTimeoutSeconds) {
      if (lock.holder !== holder) return 'refused';
      lock.renewedAtSeconds = nowSeconds;
      return 'renewed';
    }
    this.#locks.set(name, { holder, renewedAtSeconds: nowSeconds });
    return 'acquired';
  }

  release(name: string, holder: string, nowSeconds: number): void {
    const lock = this.#locks.get(name);
    if (lock?.holder === holder && nowSeconds - lock.renewedAtSeconds <= lockTimeoutSeconds)
      this.#locks.delete(name);
  }
}
