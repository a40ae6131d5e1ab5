import type { MessageParams } from '../base/messageCatalog.ts';
import type { TimedText } from './timedText.ts';

/** Types for displaying a state with a label, an icon and a color. */

/**
 * The severities of a state, each with its own color. `notice`: deliberately paused or restricted, such as maintenance.
 * `neutral`: information only. `off`: stopped or disabled.
 */
export const tones = ['fail', 'unknown', 'warn', 'notice', 'busy', 'ok', 'neutral', 'off'] as const;
export type Tone = (typeof tones)[number];

/** Precedence of the tones in a summary: the highest rank wins. */
export const toneRank: Readonly<Record<Tone, number>> = {
  fail: 6,
  unknown: 5,
  warn: 4,
  notice: 3,
  busy: 2,
  ok: 1,
  neutral: 0,
  off: 0,
};

/** A state as all views display it. Created by `stateView` in `domain/states/states.ts`. */
export interface StateView {
  /** Identifies the state: the code of its label's message. Logic and tests use this instead of the label. */
  readonly code: string;
  /** The parameters of the label's message. */
  readonly params: MessageParams;
  /** The label without an elapsed time: "Quorate, 3/3 votes (can lose 1 vote)". */
  readonly label: string;
  /** The label without figures and details: "Quorate". */
  readonly shortLabel: string;
  /** The label with the time since `sinceMs`: "Offline for 20s". Defaults to `defaultTimedText(label)`. */
  readonly timedLabel?: TimedText;
  readonly tone: Tone;
  /** Codicon id without `$()`. */
  readonly icon: string;
  /** What the state means, in whole sentences. */
  readonly explanation: string;
  readonly nextStep: string | null;
  /** Start of the elapsed time shown with the label, in epoch milliseconds on the local clock; `null` for none. */
  readonly sinceMs: number | null;
}
