import { type Clock, delay } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import { netboxSyncMessages } from '../../netbox/netboxSyncMessages.ts';
import type { ResolvedNetBox } from '../../netbox/resolveNetBox.ts';
import { takeUpdateLock } from '../../netbox/updateLock.ts';

/** Maximum wait for a job's next stage. The plugin pauses for up to 16 seconds before retrying one. */
export const nextStageMs = 20_000;

/** Maximum wait for another sync of the same NetBox, and the retry interval. */
const lockWaitMs = 30 * 60_000;
const lockPauseMs = 500;

export interface JobHoldOptions<Memory> {
  readonly openClient: (netbox: ResolvedNetBox) => NetBoxClient;
  readonly newMemory: () => Memory;
  readonly clock: Clock;
}

/** The client of a locked NetBox, and the state that was collected under the lock. */
export interface HeldNetBox<Memory> {
  readonly client: NetBoxClient;
  readonly memory: Memory;
}

/**
 * Keeps a NetBox locked between the stages of a job, and grants it to one stage at a time. A sync in between would
 * write the changes that the next stage has already planned, creating duplicates.
 */
export class JobHold<Memory> implements Disposable {
  readonly #options: JobHoldOptions<Memory>;
  #held: (HeldNetBox<Memory> & { readonly place: string; readonly lock: Disposable }) | null = null;
  #isTaken = false;
  #isOutdated = false;
  #lapse: Disposable | null = null;

  constructor(options: JobHoldOptions<Memory>) {
    this.#options = options;
  }

  /**
   * Waits for the lock, which the caller holds until {@link leave}.
   *
   * @param branch schema ID of the branch to read and write, or `null` for the main schema
   * @throws Error if another sync does not finish in time
   */
  async take(
    netbox: ResolvedNetBox,
    branch: string | null,
    onWaiting: () => void,
    signal: AbortSignal,
  ): Promise<HeldNetBox<Memory>> {
    const { clock } = this.#options;
    const untilMs = clock.monotonicMs() + lockWaitMs;
    for (;;) {
      const held = this.#isTaken ? null : this.#hold(netbox, branch);
      if (held !== null) {
        this.#isTaken = true;
        this.#lapse?.dispose();
        return held;
      }
      if (clock.monotonicMs() > untilMs) throw new Error(netboxSyncMessages.lockTimeout());
      onWaiting();
      await delay(clock, lockPauseMs);
      signal.throwIfAborted();
    }
  }

  /** Ends a stage. NetBox stays locked briefly if another stage may follow. */
  leave(mayGoOn: boolean): void {
    this.#isTaken = false;
    if (mayGoOn && this.#held !== null)
      this.#lapse = this.#options.clock.setTimeout(() => this.dispose(), nextStageMs);
    else this.dispose();
  }

  get isHeld(): boolean {
    return this.#held !== null;
  }

  /** Discards the collected state before the next stage. */
  outdate(): void {
    this.#isOutdated = true;
  }

  dispose(): void {
    this.#lapse?.dispose();
    this.#held?.client.dispose();
    this.#held?.lock.dispose();
    this.#held = null;
  }

  #hold(netbox: ResolvedNetBox, branch: string | null): HeldNetBox<Memory> | null {
    const { clock, openClient, newMemory } = this.#options;
    const place = JSON.stringify([netbox.url, netbox.token, netbox.verifyTls, branch]);
    if (this.#held?.place === place && !this.#isOutdated) return this.#held;
    this.dispose();
    this.#isOutdated = false;
    const client = openClient(netbox);
    const lock = takeUpdateLock(netbox.url, clock);
    if (lock === null) {
      client.dispose();
      return null;
    }
    if (branch !== null) client.useBranch(branch);
    this.#held = { place, lock, client, memory: newMemory() };
    return this.#held;
  }
}
