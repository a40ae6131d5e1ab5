import { type Clock, delay } from '../../base/clock.ts';
import type { Notification } from './notificationTypes.ts';

/** How long the user gets to read a notification. The alarm remains in the tree and the status bar after that. */
const readingTimeMs = 30_000;
const pollMs = 1_000;

/**
 * Resolves when a notification should be dismissed: once it no longer applies, or the user has had time to read it.
 *
 * @param isUserActive returns whether the user is active in the window.
 */
export async function waitForDismissal(
  { isRelevant }: Pick<Notification, 'isRelevant'>,
  clock: Clock,
  isUserActive: () => boolean,
): Promise<void> {
  let readMs = 0;
  while (isRelevant() && readMs < readingTimeMs) {
    await delay(clock, pollMs);
    if (isUserActive()) readMs += pollMs;
  }
}
