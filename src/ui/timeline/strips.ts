import type { FleetEvent } from '../../contract/model/fleetEvent.ts';
import type { StripSegment } from '../../contract/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView } from '../../domain/states/states.ts';
import { type LaneState, laneState } from './laneStates.ts';
import { momentText } from './timeText.ts';

/** A span of time; epoch milliseconds. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface StripInput {
  readonly window: Span;
  /** Events of one subject, oldest first. */
  readonly events: readonly FleetEvent[];
  /** What it is now; `null` when that is not known. */
  readonly current: LaneState | null;
  /** Since when its events are complete. */
  readonly completeFromMs: number;
  /** When nothing was read, or what was read was a memory. */
  readonly blind: readonly Span[];
  /** By node: when what runs there was nobody's word. */
  readonly blindOn?: ReadonlyMap<string, readonly Span[]>;
}

/** A change that may have happened so much earlier than it was seen has an unknown time. */
const sharpMs = 60_000;

const unknownWhen = stateView('changed, unknown when', 'unknown', 'question', 'Seen only afterwards.');
const notRecorded = stateView('not recorded', 'unknown', 'question', 'The record does not go back that far.');
const notWatched = stateView('not known', 'unknown', 'question', 'The cluster was not read then.');
const notReported = stateView('not reported', 'unknown', 'question', 'This was not reported.');

/** A state of a subject for as long as it held. */
export interface Piece extends Span {
  /** `null`: it did not exist. */
  readonly state: StateView | null;
  /** The recorded word for it; empty where nothing is known. */
  readonly word: string;
  readonly node: string | null;
}

/** Words that tell of a loss themselves, so that a lost node does not make them doubtful. */
const lossWords: ReadonlySet<string> = new Set(['nodeLost', 'fence', 'recovery']);

/** What was reported of a subject, and unknown where its node was lost. */
export function lanePieces(input: Pick<StripInput, 'window' | 'events' | 'current' | 'blindOn'>): Piece[] {
  let pieces = piecesOf(input);
  for (const [node, spans] of input.blindOn ?? [])
    for (const span of spans)
      pieces = cover(pieces, span, notWatched, (piece) => piece.node === node && !lossWords.has(piece.word));
  return pieces;
}

/** Pieces as they are drawn: unknown where nothing was read or recorded. */
export function toSegments(
  reported: readonly Piece[],
  { window, completeFromMs, blind }: Pick<StripInput, 'window' | 'completeFromMs' | 'blind'>,
): StripSegment[] {
  let pieces = reported;
  for (const span of blind) pieces = cover(pieces, span, notWatched);
  if (completeFromMs > window.fromMs)
    pieces = cover(pieces, { fromMs: window.fromMs, toMs: completeFromMs }, notRecorded);
  return joined(pieces).map(({ fromMs, toMs, state }) => ({
    fromMs,
    toMs,
    label: state.label,
    tone: state.tone,
    hint: `${state.label}, ${momentText(fromMs, window.toMs)} to ${momentText(toMs, window.toMs)}. ${state.explanation}`,
  }));
}

function piecesOf({ window, events, current }: Pick<StripInput, 'window' | 'events' | 'current'>): Piece[] {
  const [first] = events;
  if (first === undefined) return [{ ...window, ...pieceOf(current) }];
  const pieces: Piece[] = [];
  let atMs = window.fromMs;
  let before = pieceOf({ ...first, state: first.from ?? 'removed', node: first.fromNode });
  for (const event of events) {
    // Between the last sight of the one and the first of the other it may have been either.
    const sinceMs =
      event.afterMs !== null && event.atMs - event.afterMs > sharpMs ? event.afterMs : event.atMs;
    pieces.push({ ...before, fromMs: atMs, toMs: sinceMs });
    if (sinceMs < event.atMs)
      pieces.push({ fromMs: sinceMs, toMs: event.atMs, state: unknownWhen, word: '', node: null });
    atMs = event.atMs;
    before = pieceOf(event.to === null ? null : { ...event, state: event.to });
  }
  pieces.push({ ...before, fromMs: atMs, toMs: window.toMs });
  return pieces.map((piece) => clip(piece, window)).filter(({ fromMs, toMs }) => toMs > fromMs);
}

function pieceOf(lane: LaneState | null): Omit<Piece, keyof Span> {
  if (lane === null) return { state: notReported, word: '', node: null };
  const { state, node } = lane;
  return { state: state === 'removed' ? null : laneState(lane), word: state, node };
}

function clip<T extends Span>(piece: T, window: Span): T {
  return {
    ...piece,
    fromMs: Math.max(piece.fromMs, window.fromMs),
    toMs: Math.min(piece.toMs, window.toMs),
  };
}

/** Lays a state over a span, or over what of it is meant; where the subject did not exist it stays away. */
function cover(
  pieces: readonly Piece[],
  span: Span,
  state: StateView,
  isMeant: (piece: Piece) => boolean = () => true,
): Piece[] {
  return pieces.flatMap((piece) => {
    const middle = clip(piece, span);
    if (middle.toMs <= middle.fromMs || piece.state === null || !isMeant(piece)) return [piece];
    return [
      { ...piece, toMs: middle.fromMs },
      { ...middle, state, word: '' },
      { ...piece, fromMs: middle.toMs },
    ].filter(({ fromMs, toMs }) => toMs > fromMs);
  });
}

function joined(pieces: readonly Piece[]): (Span & { readonly state: StateView })[] {
  const result: (Span & { readonly state: StateView })[] = [];
  for (const { fromMs, toMs, state } of pieces) {
    if (state === null) continue;
    const last = result.at(-1);
    if (last !== undefined && last.toMs === fromMs && last.state.label === state.label)
      result[result.length - 1] = { ...last, toMs };
    else result.push({ fromMs, toMs, state });
  }
  return result;
}

/** Longest history that is worth hearing; the table has the rest. */
const mostSpoken = 12;

/** "pve3: online until 12:03:14, lost until 12:05:20, then online". */
export function stripText(label: string, segments: readonly StripSegment[], nowMs: number): string {
  if (segments.length === 0) return `${label}: not present in this period`;
  const spoken = segments.slice(-mostSpoken);
  const left = segments.length - spoken.length;
  const parts = spoken.map((segment, index) =>
    index === spoken.length - 1
      ? `${spoken.length === 1 ? '' : 'then '}${segment.label}`
      : `${segment.label} until ${momentText(segment.toMs, nowMs)}`,
  );
  return `${label}: ${left > 0 ? `${left} earlier states, ` : ''}${parts.join(', ')}`;
}

/** Spans in which nothing was read, from the events of the subject `reading`, oldest first. */
export function blindSpans(events: readonly FleetEvent[], window: Span): Span[] {
  const spans: Span[] = [];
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

/** When a subject was in one of some states, by its events, oldest first. */
export function spansIn(
  events: readonly FleetEvent[],
  current: LaneState | null,
  window: Span,
  isIn: (state: string) => boolean,
): Span[] {
  const spans: Span[] = [];
  let state = events[0] === undefined ? (current?.state ?? '') : (events[0].from ?? '');
  let fromMs = window.fromMs;
  for (const event of events) {
    if (isIn(state)) spans.push({ fromMs, toMs: event.atMs });
    fromMs = event.atMs;
    state = event.to ?? '';
  }
  if (isIn(state)) spans.push({ fromMs, toMs: window.toMs });
  return spans.map((span) => clip(span, window)).filter((span) => span.toMs > span.fromMs);
}
