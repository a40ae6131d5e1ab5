/** The node watchdogs of the simulated HA stack. */

/** A watchdog resets its node after this many seconds without a refresh. */
const watchdogTimeoutSeconds = 60;

/**
 * Simulates the watchdogs of all nodes. A daemon that cannot renew its lock stops refreshing its watchdog, which
 * resets the node.
 */
export class Watchdogs {
  readonly #watchdogs = new Map<number, { readonly node: string; refreshedAtSeconds: number }>();
  #lastId = 0;

  /** Opens a watchdog and returns its ID. */
  open(node: string, nowSeconds: number): number {
    this.#lastId += 1;
    this.#watchdogs.set(this.#lastId, { node, refreshedAtSeconds: nowSeconds });
    return this.#lastId;
  }

  /** Returns false if the watchdog has already expired. */
  refresh(id: number, nowSeconds: number): boolean {
    const watchdog = this.#watchdogs.get(id);
    if (watchdog === undefined) return false;
    watchdog.refreshedAtSeconds = nowSeconds;
    return true;
  }

  /** Returns false if the watchdog has already expired. */
  close(id: number): boolean {
    return this.#watchdogs.delete(id);
  }

  /** Removes the watchdogs of a node that lost power. */
  removeForNode(node: string): void {
    for (const [id, watchdog] of this.#watchdogs) if (watchdog.node === node) this.#watchdogs.delete(id);
  }

  /** Removes a node's expired watchdogs. Returns true if there were any. */
  expire(node: string, nowSeconds: number): boolean {
    let isExpired = false;
    for (const [id, watchdog] of this.#watchdogs) {
      if (watchdog.node !== node || nowSeconds - watchdog.refreshedAtSeconds <= watchdogTimeoutSeconds)
        continue;
      this.#watchdogs.delete(id);
      isExpired = true;
    }
    return isExpired;
  }
}
