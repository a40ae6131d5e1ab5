import type { Clock } from '../../base/clock.ts';
import { Emitter, type Event } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { IntentRun, RunItem } from '../../contract/intent/run.ts';
import type { IntentApi } from '../changes/intentApi.ts';
import { planPageMessages } from './planPageMessages.ts';
import type { RunSnapshot } from './runSection.ts';

/** Keeps the state of a run up to date from the server's event stream. */

export interface RunFollowerOptions {
  readonly uuid: string;
  /** The display name of the cluster. */
  readonly cluster: string;
  readonly api: IntentApi;
  readonly clock: Clock;
  /** Add this to a server time to get the local time. */
  readonly clockOffsetMs: number;
  readonly initialRun: IntentRun | null;
}

/** Delays between reconnection attempts. The last one repeats. */
const retryDelaysMs = [1_000, 3_000, 10_000];

/**
 * Follows a run until it finishes. If the stream fails, the follower keeps the last state, reports the error, and
 * reconnects until it succeeds or is disposed.
 */
export class RunFollower implements Disposable {
  readonly #options: RunFollowerOptions;
  readonly #changed = new Emitter<void>();
  #run: IntentRun | null;
  #failure: string | null = null;
  #canceling = false;
  #subscription: Disposable | null = null;
  #retry: Disposable | null = null;
  #attempts = 0;
  #disposed = false;

  readonly onDidChange: Event<void> = this.#changed.event;

  constructor(options: RunFollowerOptions) {
    this.#options = options;
    this.#run = options.initialRun;
    if (options.initialRun?.state !== 'done') this.#follow();
  }

  get uuid(): string {
    return this.#options.uuid;
  }

  get isFinished(): boolean {
    return this.#run?.state === 'done';
  }

  get run(): IntentRun | null {
    return this.#run;
  }

  snapshot(): RunSnapshot {
    const { uuid, cluster, clockOffsetMs } = this.#options;
    return {
      uuid,
      run: this.#run,
      failure: this.#failure,
      isCanceling: this.#canceling && !this.isFinished,
      cluster,
      clockOffsetMs,
    };
  }

  /** Resolves with the finished run, or with its last known state if the follower is disposed first. */
  waitForEnd(): Promise<IntentRun | null> {
    if (this.isFinished || this.#disposed) return Promise.resolve(this.#run);
    return new Promise((resolve) => {
      const subscription = this.onDidChange(() => {
        if (!this.isFinished && !this.#disposed) return;
        subscription.dispose();
        resolve(this.#run);
      });
    });
  }

  /** Cancels the items that have not started. Running items continue, and nothing is undone. */
  async cancelRemaining(): Promise<void> {
    if (this.isFinished || this.#canceling) return;
    this.#canceling = true;
    this.#changed.fire();
    try {
      this.#setRun(await this.#options.api.cancelRun(this.uuid));
    } catch (error) {
      this.#canceling = false;
      this.#changed.fire();
      throw error;
    }
  }

  dispose(): void {
    this.#disposed = true;
    this.#subscription?.dispose();
    this.#retry?.dispose();
    this.#changed.fire();
    this.#changed.dispose();
  }

  #follow(): void {
    if (this.#disposed || this.isFinished) return;
    const { api, uuid, clock } = this.#options;
    this.#subscription?.dispose();
    this.#subscription = api.followRun(uuid, {
      onRun: (run) => this.#setRun(run),
      onItem: (item) => this.#setItem(item),
      onEnd: (failure) => {
        if (this.#disposed || this.isFinished) return;
        this.#failure = failure ?? planPageMessages.streamClosed();
        this.#changed.fire();
        const delayMs = retryDelaysMs[Math.min(this.#attempts, retryDelaysMs.length - 1)] ?? 10_000;
        this.#attempts += 1;
        this.#retry = clock.setTimeout(() => this.#follow(), delayMs);
      },
    });
  }

  #setRun(run: IntentRun): void {
    if (this.#disposed || (this.isFinished && run.state !== 'done')) return;
    this.#run = run;
    this.#onUpdate();
  }

  #setItem(item: RunItem): void {
    if (this.#disposed || this.#run === null) return;
    const exists = this.#run.results.some(({ index }) => index === item.index);
    const results = exists
      ? this.#run.results.map((existing) => (existing.index === item.index ? item : existing))
      : [...this.#run.results, item];
    this.#run = { ...this.#run, results };
    this.#onUpdate();
  }

  #onUpdate(): void {
    this.#failure = null;
    this.#attempts = 0;
    if (this.isFinished) {
      this.#subscription?.dispose();
      this.#subscription = null;
      this.#retry?.dispose();
    }
    this.#changed.fire();
  }
}
