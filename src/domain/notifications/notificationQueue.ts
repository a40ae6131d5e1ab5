import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Notification } from './notificationTypes.ts';

/** How long a notification has the screen before the next one can replace it. */
export const minDisplayMs = 6_000;

const ranks = { info: 0, warning: 1, critical: 2, off: 3 };

const rankOf = ({ severity }: Notification): number => ranks[severity ?? 'info'];

export interface NotificationQueueOptions {
  readonly clock: Clock;
  readonly minSeverity: () => keyof typeof ranks;
  /** Shows a notification in place of the previous one, and resolves when the user closes it. Must not reject. */
  readonly show: (notification: Notification) => Promise<void>;
}

/** Shows notifications one at a time, the most severe first. One that stops applying while it waits is dropped. */
export class NotificationQueue implements Disposable {
  readonly #options: NotificationQueueOptions;
  #waiting: Notification[] = [];
  #current: Notification | undefined;
  #timer: Disposable | undefined;

  constructor(options: NotificationQueueOptions) {
    this.#options = options;
  }

  add(notification: Notification): void {
    if (rankOf(notification) < ranks[this.#options.minSeverity()]) return;
    if (this.#current === undefined || rankOf(notification) > rankOf(this.#current)) this.#show(notification);
    else this.#waiting.push(notification);
  }

  dispose(): void {
    this.#waiting = [];
    this.#timer?.dispose();
  }

  #show(notification: Notification | undefined): void {
    this.#timer?.dispose();
    this.#current = notification;
    if (notification === undefined) return;
    const advance = (): void => {
      if (this.#current !== notification) return;
      this.#waiting = this.#waiting
        .filter(({ isRelevant }) => isRelevant())
        .sort((a, b) => rankOf(b) - rankOf(a));
      this.#show(this.#waiting.shift());
    };
    this.#timer = this.#options.clock.setTimeout(advance, minDisplayMs);
    void this.#options.show(notification).then(advance);
  }
}
