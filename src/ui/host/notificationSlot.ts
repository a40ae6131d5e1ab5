import type { Clock } from '../../base/clock.ts';
import { NotificationQueue, type QueuedNotification } from '../../domain/notifications/notificationQueue.ts';

/** How long information is shown. Warnings and errors stay until they are closed. */
export const infoLifetimeMs = 12_000;

const queueSeverities = {
  info: {},
  warning: { severity: 'warning' },
  error: { severity: 'critical' },
} as const;

export interface SlotNotification {
  readonly severity: keyof typeof queueSeverities;
  readonly text: string;
  readonly onClose: () => void;
}

/**
 * Selects the one notification on the screen of a host that has no notification center. A notification that was
 * covered by a later one returns when that one closes.
 */
export class NotificationSlot<T extends SlotNotification> {
  readonly #queue: NotificationQueue<QueuedNotification & { readonly notification: T }>;
  readonly #draw: (notification: T | undefined, otherCount: number) => void;
  readonly #open = new Set<T>();
  /** The open notifications that have had their turn, each with the function that advances the queue. */
  readonly #shown = new Map<T, () => void>();

  constructor(clock: Clock, draw: (notification: T | undefined, otherCount: number) => void) {
    this.#draw = draw;
    this.#queue = new NotificationQueue({
      clock,
      minSeverity: () => 'info',
      show: ({ notification }) =>
        new Promise((resolve) => {
          this.#shown.set(notification, resolve);
          if (notification.severity === 'info')
            clock.setTimeout(() => this.close(notification), infoLifetimeMs);
          this.#update();
        }),
    });
  }

  /** Adds a notification, in place of an open one with the same severity and text. */
  add(notification: T): void {
    const { severity, text } = notification;
    for (const other of this.#open) if (other.text === text && other.severity === severity) this.close(other);
    this.#open.add(notification);
    this.#queue.add({
      ...queueSeverities[severity],
      notification,
      isRelevant: () => this.#open.has(notification),
    });
    this.#update();
  }

  close(notification: T): void {
    if (!this.#open.delete(notification)) return;
    this.#shown.get(notification)?.();
    this.#shown.delete(notification);
    notification.onClose();
    this.#update();
  }

  #update(): void {
    this.#draw([...this.#shown.keys()].at(-1), Math.max(0, this.#open.size - 1));
  }
}
