/** The node watchdogs of the simulated HA stack. */

/** A watchdog resets its node after this many seconds without a refresh. */
const watchdogTimeoutS = 60;

/**
 * Simulates the watchdogs of all nodes. A daemon that cannot renew its lock stops refreshing its watchdog, which
 * resets the node.
 */
export class Watchdogs {
  readonly #open = new Map<number, { readonly node: string; timeS: number }>();
  #count = 0;

  /** Opens a watchdog and returns its ID. */
  open(node: string, nowS: number): number {
    this.#count += 1;
    this.#open.set(this.#count, { node, timeS: nowS });
    return this.#count;
  }

  /** Returns false if the watchdog has already expired. */
  refresh(id: number, nowS: number): boolean {
    const watchdog = this.#open.get(id);
    if (watchdog === undefined) return false;
    watchdog.timeS = nowS;
    return true;
  }

  /** Returns false if the watchdog has already expired. */
  close(id: number): boolean {
    return this.#open.delete(id);
  }

  /** Removes the watchdogs of a node that lost power. */
  drop(node: string): void {
    for (const [id, watchdog] of this.#open) if (watchdog.node === node) this.#open.delete(id);
  }

  /** Removes a node's expired watchdogs. Returns true if there were any. */
  expire(node: string, nowS: number): boolean {
    let isExpired = false;
    for (const [id, watchdog] of this.#open) {
      if (watchdog.node !== node || nowS - watchdog.timeS <= watchdogTimeoutS) continue;
      this.#open.delete(id);
      isExpired = true;
    }
    return isExpired;
  }
}
