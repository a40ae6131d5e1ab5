import { type Clock, delay } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import { netboxSyncMessages } from '../../netbox/netboxSyncMessages.ts';
import type { ResolvedNetBox } from '../../netbox/resolveNetBox.ts';
import { tryAcquireSyncLock } from '../../netbox/syncLock.ts';

/** Holds the NetBox sync lock across the stages of one plugin job. */

/** Maximum wait for a job's next stage. The plugin pauses for up to 16 seconds before retrying one. */
export const nextStageTimeoutMs = 20_000;

/** Maximum wait for another sync of the same NetBox, and the retry interval. */
const lockWaitMs = 30 * 60_000;
const lockRetryMs = 500;

export interface JobLockOptions<State> {
  readonly openClient: (netbox: ResolvedNetBox) => NetBoxClient;
  readonly createState: () => State;
  readonly clock: Clock;
}

/** The client of a locked NetBox, and the state that was collected under the lock. */
export interface JobSession<State> {
  readonly client: NetBoxClient;
  readonly state: State;
}

/**
 * Keeps a NetBox locked between the stages of a job, and grants it to one stage at a time. A sync in between would
 * write the changes that the next stage has already planned, creating duplicates.
 */
export class JobLock<State> implements Disposable {
  readonly #options: JobLockOptions<State>;
  #session: (JobSession<State> & { readonly sessionKey: string; readonly lock: Disposable }) | null = null;
  #isInUse = false;
  #isOutdated = false;
  #expiryTimer: Disposable | null = null;

  constructor(options: JobLockOptions<State>) {
    this.#options = options;
  }

  /**
   * Waits for the lock, which the caller holds until {@link release}.
   *
   * @param branch schema ID of the branch to read and write, or `null` for the main schema
   * @throws Error if another sync does not finish in time
   */
  async acquire(
    netbox: ResolvedNetBox,
    branch: string | null,
    onWaiting: () => void,
    signal: AbortSignal,
  ): Promise<JobSession<State>> {
    const { clock } = this.#options;
    const deadlineMs = clock.monotonicMs() + lockWaitMs;
    for (;;) {
      const session = this.#isInUse ? null : this.#tryAcquire(netbox, branch);
      if (session !== null) {
        this.#isInUse = true;
        this.#expiryTimer?.dispose();
        return session;
      }
      if (clock.monotonicMs() > deadlineMs) throw new Error(netboxSyncMessages.lockTimeout());
      onWaiting();
      await delay(clock, lockRetryMs);
      signal.throwIfAborted();
    }
  }

  /** Ends a stage. NetBox stays locked briefly if another stage may follow. */
  release(keepLock: boolean): void {
    this.#isInUse = false;
    if (keepLock && this.#session !== null)
      this.#expiryTimer = this.#options.clock.setTimeout(() => this.dispose(), nextStageTimeoutMs);
    else this.dispose();
  }

  get isHeld(): boolean {
    return this.#session !== null;
  }

  /** Discards the collected state before the next stage. */
  invalidate(): void {
    this.#isOutdated = true;
  }

  dispose(): void {
    this.#expiryTimer?.dispose();
    this.#session?.client.dispose();
    this.#session?.lock.dispose();
    this.#session = null;
  }

  #tryAcquire(netbox: ResolvedNetBox, branch: string | null): JobSession<State> | null {
    const { clock, openClient, createState } = this.#options;
    const sessionKey = JSON.stringify([netbox.url, netbox.token, netbox.verifyTls, branch]);
    if (this.#session?.sessionKey === sessionKey && !this.#isOutdated) return this.#session;
    this.dispose();
    this.#isOutdated = false;
    const client = openClient(netbox);
    const lock = tryAcquireSyncLock(netbox.url, clock);
    if (lock === null) {
      client.dispose();
      return null;
    }
    if (branch !== null) client.useBranch(branch);
    this.#session = { sessionKey, lock, client, state: createState() };
    return this.#session;
  }
}
