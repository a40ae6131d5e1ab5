import type { HistoryEntry } from '../../contract/model/history.ts';
import type { StripSegment } from '../../contract/pages/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { historyPageMessages } from './historyPageMessages.ts';
import { recordedStateMessages } from './recordedStateMessages.ts';
import { formatRecordedState, type RecordedState } from './recordedStates.ts';
import { formatTimestamp } from './timeText.ts';

/** Converts a subject's events into the state intervals and segments of its timeline strip. */

/** A time span in epoch milliseconds. */
export interface TimeSpan {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface StripInput {
  readonly window: TimeSpan;
  /** Events of one subject, oldest first. */
  readonly events: readonly HistoryEntry[];
  /** The current state; `null` if it is unknown. */
  readonly current: RecordedState | null;
  /** The time from which the events are complete. */
  readonly completeFromMs: number;
  /** Spans in which the cluster was not polled or its data was stale. */
  readonly gaps: readonly TimeSpan[];
  /** For each node, the spans in which the state of its guests was unknown. */
  readonly gapsByNode?: ReadonlyMap<string, readonly TimeSpan[]>;
}

/** If a change may have occurred more than this long before it was detected, its time counts as unknown. */
const maxTimeUncertaintyMs = 60_000;

const changedAtUnknownTime = stateView(
  recordedStateMessages.changedAtUnknownTime,
  'unknown',
  'question',
  recordedStateMessages.changedAtUnknownTimeExplanation(),
);
const notRecorded = stateView(
  recordedStateMessages.notRecorded,
  'unknown',
  'question',
  recordedStateMessages.notRecordedExplanation(),
);
const notPolled = stateView(
  recordedStateMessages.unknown,
  'unknown',
  'question',
  recordedStateMessages.unknownExplanation(),
);
const notReported = notReportedState();

/** A span during which a subject was in one state. */
export interface Interval extends TimeSpan {
  /** `null` if the subject did not exist. */
  readonly state: StateView | null;
  /** The state as it was recorded; empty if it is unknown. */
  readonly rawState: string;
  readonly node: string | null;
}

/** States that already describe an outage, and so remain valid while the node is offline. */
const outageStates: ReadonlySet<string> = new Set(['nodeLost', 'fence', 'recovery']);

/** Returns a subject's state intervals. The state is unknown while the subject's node was offline. */
export function subjectIntervals(
  input: Pick<StripInput, 'window' | 'events' | 'current' | 'gapsByNode'>,
): Interval[] {
  let intervals = eventsToIntervals(input);
  for (const [node, spans] of input.gapsByNode ?? [])
    for (const span of spans)
      intervals = overlay(
        intervals,
        span,
        notPolled,
        (interval) => interval.node === node && !outageStates.has(interval.rawState),
      );
  return intervals;
}

/** Converts intervals to the segments to draw. Times that were not polled or recorded are shown as unknown. */
export function toSegments(
  recordedIntervals: readonly Interval[],
  { window, completeFromMs, gaps }: Pick<StripInput, 'window' | 'completeFromMs' | 'gaps'>,
): StripSegment[] {
  let intervals = recordedIntervals;
  for (const span of gaps) intervals = overlay(intervals, span, notPolled);
  if (completeFromMs > window.fromMs)
    intervals = overlay(intervals, { fromMs: window.fromMs, toMs: completeFromMs }, notRecorded);
  return mergeAdjacent(intervals).map(({ fromMs, toMs, state }) => ({
    fromMs,
    toMs,
    label: state.label,
    tone: state.tone,
    hint: historyPageMessages.segmentHint({
      state: state.label,
      from: formatTimestamp(fromMs, window.toMs),
      to: formatTimestamp(toMs, window.toMs),
      explanation: state.explanation,
    }),
  }));
}

function eventsToIntervals({
  window,
  events,
  current,
}: Pick<StripInput, 'window' | 'events' | 'current'>): Interval[] {
  const [first] = events;
  if (first === undefined) return [{ ...window, ...toIntervalState(current) }];
  const intervals: Interval[] = [];
  let atMs = window.fromMs;
  let before = toIntervalState({ ...first, state: first.from ?? 'removed', node: first.fromNode });
  for (const event of events) {
    // Between the last poll of the old state and the first poll of the new one, either may have applied.
    const sinceMs =
      event.afterMs !== null && event.atMs - event.afterMs > maxTimeUncertaintyMs
        ? event.afterMs
        : event.atMs;
    intervals.push({ ...before, fromMs: atMs, toMs: sinceMs });
    if (sinceMs < event.atMs)
      intervals.push({
        fromMs: sinceMs,
        toMs: event.atMs,
        state: changedAtUnknownTime,
        rawState: '',
        node: null,
      });
    atMs = event.atMs;
    before = toIntervalState(event.to === null ? null : { ...event, state: event.to });
  }
  intervals.push({ ...before, fromMs: atMs, toMs: window.toMs });
  return intervals.map((interval) => clip(interval, window)).filter(({ fromMs, toMs }) => toMs > fromMs);
}

function toIntervalState(recorded: RecordedState | null): Omit<Interval, keyof TimeSpan> {
  if (recorded === null) return { state: notReported, rawState: '', node: null };
  const { state, node } = recorded;
  return { state: state === 'removed' ? null : formatRecordedState(recorded), rawState: state, node };
}

function clip<T extends TimeSpan>(interval: T, window: TimeSpan): T {
  return {
    ...interval,
    fromMs: Math.max(interval.fromMs, window.fromMs),
    toMs: Math.min(interval.toMs, window.toMs),
  };
}

/** Replaces the state of the matching intervals within a span, except where the subject did not exist. */
export function overlay(
  intervals: readonly Interval[],
  span: TimeSpan,
  state: StateView,
  appliesTo: (interval: Interval) => boolean = () => true,
): Interval[] {
  return intervals.flatMap((interval) => {
    const middle = clip(interval, span);
    if (middle.toMs <= middle.fromMs || interval.state === null || !appliesTo(interval)) return [interval];
    return [
      { ...interval, toMs: middle.fromMs },
      { ...middle, state, rawState: '' },
      { ...interval, fromMs: middle.toMs },
    ].filter(({ fromMs, toMs }) => toMs > fromMs);
  });
}

function mergeAdjacent(intervals: readonly Interval[]): (TimeSpan & { readonly state: StateView })[] {
  const result: (TimeSpan & { readonly state: StateView })[] = [];
  for (const { fromMs, toMs, state } of intervals) {
    if (state === null) continue;
    const last = result.at(-1);
    if (last !== undefined && last.toMs === fromMs && last.state.label === state.label)
      result[result.length - 1] = { ...last, toMs };
    else result.push({ fromMs, toMs, state });
  }
  return result;
}

/** Maximum number of states that a screen reader announces. The table lists the rest. */
const maxAnnouncedStates = 12;

/** Describes a strip for screen readers: "pve3: Online until 12:03:14, Offline until 12:05:20, then Online". */
export function stripText(label: string, segments: readonly StripSegment[], nowMs: number): string {
  if (segments.length === 0) return historyPageMessages.stripEmpty({ subject: label });
  const announced = segments.slice(-maxAnnouncedStates);
  const omitted = segments.length - announced.length;
  const parts = announced.map(({ label: state, toMs }, index) => {
    if (index < announced.length - 1)
      return historyPageMessages.stateUntil({ state, time: formatTimestamp(toMs, nowMs) });
    return announced.length === 1 ? state : historyPageMessages.finalState({ state });
  });
  if (omitted > 0) parts.unshift(historyPageMessages.earlierStates({ count: omitted }));
  return `${label}: ${parts.join(', ')}`;
}

/** Returns the spans in which the cluster was not polled, given its polling events, oldest first. */
export function gapSpans(events: readonly HistoryEntry[], window: TimeSpan): TimeSpan[] {
  const spans: TimeSpan[] = [];
  let sinceMs: number | null = null;
  for (const [index, event] of events.entries()) {
    if (event.to !== 'read') sinceMs ??= event.afterMs ?? event.atMs;
    else {
      if (sinceMs === null && index === 0 && event.from !== null && event.from !== 'read')
        sinceMs = window.fromMs;
      if (sinceMs !== null) spans.push({ fromMs: sinceMs, toMs: event.atMs });
      sinceMs = null;
    }
  }
  if (sinceMs !== null) spans.push({ fromMs: sinceMs, toMs: window.toMs });
  return spans.map((span) => clip(span, window)).filter(({ fromMs, toMs }) => toMs > fromMs);
}

/** Returns the spans in which a subject's state matched a predicate, given its events, oldest first. */
export function matchingSpans(
  events: readonly HistoryEntry[],
  current: RecordedState | null,
  window: TimeSpan,
  predicate: (state: string) => boolean,
): TimeSpan[] {
  const spans: TimeSpan[] = [];
  let state = events[0] === undefined ? (current?.state ?? '') : (events[0].from ?? '');
  let fromMs = window.fromMs;
  for (const event of events) {
    if (predicate(state)) spans.push({ fromMs, toMs: event.atMs });
    fromMs = event.atMs;
    state = event.to ?? '';
  }
  if (predicate(state)) spans.push({ fromMs, toMs: window.toMs });
  return spans.map((span) => clip(span, window)).filter((span) => span.toMs > span.fromMs);
}
