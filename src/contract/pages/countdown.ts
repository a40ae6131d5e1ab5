import { formatDuration } from '../../base/format.ts';
import { countdownMessages } from './countdownMessages.ts';

/** Countdowns to expected events, such as the fencing of a node. */

/** An expected future event that the UI counts down to. */
export interface CountdownMilestone {
  /** The name of the event: "Fencing", "Earliest guest restart". */
  readonly event: string;
  /** Epoch milliseconds on the host's clock. */
  readonly atMs: number;
  /**
   * `atMost`: the start was not observed, so the event may come earlier. `approximate`: it depends on the HA manager's
   * cycle.
   */
  readonly certainty: 'approximate' | 'atMost' | 'exact';
  /** Shown from `atMs` until the event is observed: "Fencing is due". */
  readonly dueText: string;
}

/** Formats the time left, such as "Fencing in 18s", or returns the milestone's `dueText` once the time has passed. */
export function countdownText(milestone: CountdownMilestone, nowMs: number): string {
  const remainingMs = milestone.atMs - nowMs;
  if (remainingMs <= 0) return milestone.dueText;
  // Round up, so that the countdown never shows 0s before the event is due.
  const duration = formatDuration(Math.ceil(remainingMs / 1000) * 1000);
  return countdownMessages[milestone.certainty]({ event: milestone.event, duration });
}

/** Returns the next milestone that is not due yet, or the last one if all are due. */
export function nextMilestone(
  milestones: readonly CountdownMilestone[],
  nowMs: number,
): CountdownMilestone | undefined {
  return milestones.find(({ atMs }) => atMs > nowMs) ?? milestones.at(-1);
}
