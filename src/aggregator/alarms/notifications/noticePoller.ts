import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { Poller } from '../../../base/poller.ts';
import type { Notice } from './noticeKinds.ts';

const pollIntervalMs = 2_000;

/** Polls the store for notices, because any aggregator may have caused them. */
export class NoticePoller implements Disposable {
  readonly #poller: Poller;
  #notices: readonly Notice[] = [];
  #isCurrent = false;

  constructor(listNotices: () => Promise<readonly Notice[]>, clock: Clock) {
    this.#poller = new Poller(clock, async () => {
      const notices = await listNotices().catch(() => null);
      this.#isCurrent = notices !== null;
      this.#notices = notices ?? this.#notices;
      return pollIntervalMs;
    });
    this.#poller.start();
  }

  get notices(): readonly Notice[] {
    return this.#notices;
  }

  /** Whether the last poll succeeded. */
  get isCurrent(): boolean {
    return this.#isCurrent;
  }

  dispose(): void {
    this.#poller.dispose();
  }
}
