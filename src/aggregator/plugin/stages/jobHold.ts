import { type Clock, delay } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import type { ResolvedNetBox } from '../../netbox/resolveNetBox.ts';
import { takeUpdateLock } from '../../netbox/updateLock.ts';

/** How long the next stage of a job is waited for, milliseconds. The plugin pauses up to 16 s before it repeats one. */
export const nextStageMs = 20_000;

/** How long another update of the same NetBox is waited for, and the pause between looks, milliseconds. */
const lockWaitMs = 30 * 60_000;
const lockPauseMs = 500;

export interface JobHoldOptions<Memory> {
  readonly openClient: (netbox: ResolvedNetBox) => NetBoxClient;
  readonly newMemory: () => Memory;
  readonly clock: Clock;
}

/** A NetBox that nobody else of this machine updates, with what was learnt of it since. */
export interface HeldNetBox<Memory> {
  readonly client: NetBoxClient;
  readonly memory: Memory;
}

/**
 * Keeps other updates away from a NetBox between the stages of a job, and gives it to one stage at a time. An update in between
 * would write what the next stage has planned, which would then be there twice.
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
   * Waits for its turn, which lasts until {@link leave}.
   *
   * @param branch schema of the branch that is read and written; `null` for none
   * @throws Error when another update does not end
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
      if (clock.monotonicMs() > untilMs)
        throw new Error('another update of this NetBox runs and does not end');
      onWaiting();
      await delay(clock, lockPauseMs);
      signal.throwIfAborted();
    }
  }

  /** Ends a turn. NetBox stays held for a moment when another stage may follow. */
  leave(mayGoOn: boolean): void {
    this.#isTaken = false;
    if (mayGoOn && this.#held !== null)
      this.#lapse = this.#options.clock.setTimeout(() => this.dispose(), nextStageMs);
    else this.dispose();
  }

  get isHeld(): boolean {
    return this.#held !== null;
  }

  /** The next turn begins without what was learnt. */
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
