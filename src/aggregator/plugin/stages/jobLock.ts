import { type Clock, delay } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import { netboxSyncMessages } from '../../netbox/netboxSyncMessages.ts';
import type { ResolvedNetBox } from '../../netbox/resolveNetBox.ts';
import type { SyncLock, SyncLocks } from '../../netbox/write/syncLocks.ts';

/** Holds the NetBox sync lock across the stages of one plugin job. */

/** Maximum wait for a job's next stage. The plugin pauses for up to 16 seconds before retrying one. */
export const nextStageTimeoutMs = 20_000;

/** Maximum wait for another sync of the same NetBox, and the retry interval. */
const lockWaitMs = 30 * 60_000;
const lockRetryMs = 500;

export interface JobLockOptions<State> {
  readonly openClient: (netbox: ResolvedNetBox) => NetBoxClient;
  readonly createState: () => State;
  readonly locks: SyncLocks;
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
  #session: (JobSession<State> & { readonly sessionKey: string; readonly lock: SyncLock }) | null = null;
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
      const session = this.#isInUse ? null : await this.#tryAcquire(netbox, branch);
      if (session !== null) return session;
      if (clock.monotonicMs() > deadlineMs) throw new Error(netboxSyncMessages.lockTimeout());
      onWaiting();
      await delay(clock, lockRetryMs);
      signal.throwIfAborted();
    }
  }

  /** Ends a stage. NetBox stays locked briefly if another stage may follow. */
  async release(keepLock: boolean): Promise<void> {
    if (keepLock && this.#session !== null)
      this.#expiryTimer = this.#options.clock.setTimeout(() => this.dispose(), nextStageTimeoutMs);
    else await this.#endSession();
    this.#isInUse = false;
  }

  get isHeld(): boolean {
    return this.#session !== null;
  }

  /** Discards the collected state before the next stage. */
  invalidate(): void {
    this.#isOutdated = true;
  }

  dispose(): void {
    void this.#endSession();
  }

  async #endSession(): Promise<void> {
    const session = this.#session;
    this.#session = null;
    this.#expiryTimer?.dispose();
    session?.client.dispose();
    await session?.lock.release();
  }

  async #tryAcquire(netbox: ResolvedNetBox, branch: string | null): Promise<JobSession<State> | null> {
    const { locks, openClient, createState } = this.#options;
    this.#isInUse = true;
    this.#expiryTimer?.dispose();
    const sessionKey = JSON.stringify([netbox.url, netbox.token, netbox.verifyTls, branch]);
    if (this.#session?.sessionKey === sessionKey && !this.#isOutdated) return this.#session;
    await this.#endSession();
    this.#isOutdated = false;
    let client: NetBoxClient | undefined;
    try {
      client = openClient(netbox);
      const lock = await locks.tryAcquire(netbox.url);
      if (lock === null) return null;
      client.useLock(lock);
      if (branch !== null) client.useBranch(branch);
      this.#session = { sessionKey, lock, client, state: createState() };
      return this.#session;
    } finally {
      this.#isInUse = this.isHeld;
      if (!this.isHeld) client?.dispose();
    }
  }
}
