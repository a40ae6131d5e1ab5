import { type Clock, delay } from '../../base/clock.ts';
import type { Notice } from './noticeKinds.ts';

/** How long somebody gets to read a notice, milliseconds. What it tells stands in tree and status bar for as long as it lasts. */
const readingMs = 30_000;
const lookMs = 1_000;

/**
 * Resolves when a notice is to go: once it is no longer true, or somebody has had the time to read it.
 *
 * @param isSomebodyThere whether anybody is at the window now.
 */
export async function noticeEnd(
  { holds }: Pick<Notice, 'holds'>,
  clock: Clock,
  isSomebodyThere: () => boolean,
): Promise<void> {
  let readMs = 0;
  while (holds() && readMs < readingMs) {
    await delay(clock, lookMs);
    if (isSomebodyThere()) readMs += lookMs;
  }
}
