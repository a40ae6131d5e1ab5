import { type Clock, delay } from '../../base/clock.ts';
import type { Notification } from './notificationTypes.ts';

/** Decides when a notification in the editor closes by itself. */

/** How long the user gets to read a notification about a recovery. */
const readingTimeMs = 30_000;
const pollMs = 1_000;

/**
 * The transitions that report a recovery. Their notifications are dismissed after a delay, because no alarm ends them.
 */
export const recoveryTransitions: ReadonlySet<Notification['transition']> = new Set([
  'quorumRegained',
  'recoveryFinished',
]);

/**
 * Resolves when a notification should be dismissed. One about a problem stays for as long as it applies. One about a
 * recovery is dismissed once the user has had time to read it.
 *
 * @param isUserActive returns whether the user is active in the window.
 */
export async function waitForDismissal(
  { isRelevant, transition }: Pick<Notification, 'isRelevant' | 'transition'>,
  clock: Clock,
  isUserActive: () => boolean,
): Promise<void> {
  let readMs = 0;
  while (isRelevant() && readMs < readingTimeMs) {
    await delay(clock, pollMs);
    if (recoveryTransitions.has(transition) && isUserActive()) readMs += pollMs;
  }
}
