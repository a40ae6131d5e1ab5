import { formatAge, formatDuration } from '../../base/format.ts';
import type { Message, MessageFormat } from '../../base/messageCatalog.ts';
import { plainText } from '../../base/text.ts';
import { type StateView, type Tone, toneRank } from '../../contract/stateView.ts';
import { defaultTimedText, formatTimedText, type TimedText } from '../../contract/timedText.ts';
import { stateMessages } from './stateMessages.ts';

/*
 * Helpers shared by the `*States.ts` files, which map every value reported by Proxmox, the aggregator or a connection to a
 * label, a tone and an explanation. Two rules apply to all of them: a missing value is never shown as healthy, and an
 * unrecognized value is shown verbatim.
 */

/** The label of a state: a catalog entry without parameters, or the result of `entry.message(params)`. */
export type StateLabel = MessageFormat | Message;

/** Returns the message of a label. */
export function toMessage(label: StateLabel): Message {
  return typeof label === 'function' ? label.message() : label;
}

/** Creates a state. Its code and parameters are those of the label. */
export function stateView(
  label: StateLabel,
  tone: Tone,
  icon: string,
  explanation: string,
  nextStep: string | null = null,
  sinceMs: number | null = null,
): StateView {
  const { code, params, text } = toMessage(label);
  return { code, params, label: text, shortLabel: text, tone, icon, explanation, nextStep, sinceMs };
}

/** Returns a copy of a state with a different label and no timed label. The code is unchanged. */
export function withLabel({ timedLabel: _, ...state }: StateView, label: string): StateView {
  return { ...state, label };
}

/** Returns the state for an unrecognized value, which is shown verbatim. */
export function unrecognizedState(raw: string): StateView {
  return stateView(
    stateMessages.unrecognized.message({ state: plainText(raw, 40) }),
    'unknown',
    'question',
    stateMessages.unrecognizedExplanation(),
    stateMessages.checkInProxmox(),
  );
}

/** Returns the state for a missing value. */
export function notReportedState(explanation = stateMessages.notReportedExplanation()): StateView {
  return stateView(stateMessages.notReported, 'unknown', 'question', explanation);
}

/** Marks a state as stale. The code of the original state is kept in `params.stateCode`. */
export function lastKnownState(state: StateView): StateView {
  if (state.tone === 'unknown') return state;
  const label = stateMessages.lastKnown({ state: state.label });
  return {
    code: stateMessages.lastKnown.code,
    params: { state: state.label, stateCode: state.code },
    label,
    shortLabel:
      state.shortLabel === state.label ? label : stateMessages.lastKnown({ state: state.shortLabel }),
    tone: 'unknown',
    icon: 'history',
    explanation: stateMessages.lastKnownExplanation({ explanation: state.explanation }),
    nextStep: null,
    sinceMs: null,
  };
}

/** Returns the state of a guest or HA resource on an offline node, given the label of its last reported state. */
export function lastSeenState(label: string): StateView {
  return stateView(
    stateMessages.lastSeen.message({ state: label }),
    'unknown',
    'question',
    stateMessages.nodeOfflineExplanation(),
    stateMessages.checkNode(),
  );
}

/** Whether a tone requires the operator's attention. */
export function isProblemTone(tone: Tone): boolean {
  return tone === 'fail' || tone === 'warn';
}

/** Returns the most severe state, or the first of several that are equally severe. */
export function worstState(first: StateView, ...others: readonly StateView[]): StateView {
  return others.reduce(
    (worst, state) => (toneRank[state.tone] > toneRank[worst.tone] ? state : worst),
    first,
  );
}

/** The precision of an elapsed time: its largest unit (`age`) or its two largest units (`duration`). */
export type AgeFormat = 'age' | 'duration';

/** Returns the label of a state, split around its elapsed time. */
export function timedLabelOf({ label, timedLabel }: Pick<StateView, 'label' | 'timedLabel'>): TimedText {
  return timedLabel ?? defaultTimedText(label);
}

/** Formats the label of a state with its elapsed time, if it has one: "Offline for 1m 42s". */
export function stateText(state: StateView, nowMs: number, format: AgeFormat = 'age'): string {
  if (state.sinceMs === null) return state.label;
  const age = format === 'age' ? formatAge(nowMs - state.sinceMs) : formatDuration(nowMs - state.sinceMs);
  return formatTimedText(timedLabelOf(state), age);
}

/** Returns the icon for a rolled-up tone, or `null` for tones below `warn`. */
export function rollUpIcon(tone: Tone): string | null {
  switch (tone) {
    case 'fail':
      return 'error';
    case 'unknown':
      return 'question';
    case 'warn':
      return 'warning';
    default:
      return null;
  }
}
