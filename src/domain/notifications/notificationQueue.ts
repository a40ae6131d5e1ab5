import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Notification } from './notificationTypes.ts';

/** How long a notification has the screen before the next one can replace it. */
export const minDisplayMs = 6_000;

const ranks = { info: 0, warning: 1, critical: 2, off: 3 };

/** What the queue reads of a notification. */
export type QueuedNotification = Pick<Notification, 'severity' | 'isRelevant'>;

const rankOf = ({ severity }: QueuedNotification): number => ranks[severity ?? 'info'];

export interface NotificationQueueOptions<T = Notification> {
  readonly clock: Clock;
  readonly minSeverity: () => keyof typeof ranks;
  /** Resolves to whether this window should show a notification, instead of another one. Must not reject. */
  readonly claim?: (notification: T) => Promise<boolean>;
  /** Shows a notification in place of the previous one, and resolves when the user closes it. Must not reject. */
  readonly show: (notification: T) => Promise<void>;
}

/** Shows notifications one at a time, the most severe first. One that stops applying while it waits is dropped. */
export class NotificationQueue<T extends QueuedNotification = Notification> implements Disposable {
  readonly #options: NotificationQueueOptions<T>;
  #waiting: T[] = [];
  #current: T | undefined;
  #timer: Disposable | undefined;

  constructor(options: NotificationQueueOptions<T>) {
    this.#options = options;
  }

  add(notification: T): void {
    if (rankOf(notification) < ranks[this.#options.minSeverity()]) return;
    const { claim } = this.#options;
    if (claim === undefined) this.#enqueue(notification);
    else void claim(notification).then((isOwn) => isOwn && this.#enqueue(notification));
  }

  dispose(): void {
    this.#waiting = [];
    this.#timer?.dispose();
  }

  #enqueue(notification: T): void {
    if (this.#current === undefined || rankOf(notification) > rankOf(this.#current)) this.#show(notification);
    else this.#waiting.push(notification);
  }

  #show(notification: T | undefined): void {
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
