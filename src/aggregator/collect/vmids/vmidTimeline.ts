import {
  type ContinuityProof,
  emptyLedger,
  isArrival,
  type LedgerGap,
  type VmidEvent,
  type VmidLedger,
} from './vmidLedger.ts';

/**
 * Divides the past of a VMID into periods, each with at most one guest. A guest keeps its `Line` across periods and VMIDs
 * only by a restore of its own backup or by a proof. Times are epoch seconds on the nodes' clock.
 */

/** A guest and everything that was restored from it. */
export interface Line {
  /** Equal for the periods of one line in a cluster; `null` if the line comes from outside the ledger. */
  readonly key: string | null;
  /** How its first guest came to exist; `null` if that is not known. */
  readonly start: 'created' | 'cloned' | 'appeared' | null;
  /** The time of that start, or else the earliest time at which the line is known to have existed. */
  readonly sinceSeconds: number;
}

/** The time after one event of a VMID, up to and including the next. */
export interface Period {
  readonly fromSeconds: number;
  readonly untilSeconds: number;
  /** How it began; `null` for the time before the first event. */
  readonly start: VmidEvent | null;
  /** How it ended, with its guest; `null` for the current period. */
  readonly end: VmidEvent | null;
  /** The line of its guest, if it had one. */
  readonly line: Line;
  /** Whether it follows a break, and nothing suggests that it had a guest. */
  readonly isVacant: boolean;
  /** A time in the earlier period of this VMID that its guest is proven to come from. */
  readonly continuesSeconds: number | null;
  readonly proofs: readonly ContinuityProof[];
}

/** The past of one VMID, as plain data. */
export interface VmidTimeline extends Pick<VmidLedger, 'gaps' | 'knownSinceSeconds' | 'clockOffsetSeconds'> {
  readonly vmid: number;
  /** Oldest first. All but the last have ended. */
  readonly periods: readonly [Period, ...Period[]];
}

const none: readonly never[] = [];

/** Builds the timelines of a ledger on first use. */
export class VmidTimelines {
  readonly ledger: VmidLedger;
  readonly #timelines = new Map<number, VmidTimeline>();
  readonly #periods = new Map<string, Period>();

  constructor(ledger: VmidLedger = emptyLedger) {
    this.ledger = ledger;
  }

  of(vmid: number): VmidTimeline {
    const known = this.#timelines.get(vmid);
    if (known !== undefined) return known;
    const { events, gaps, knownSinceSeconds, clockOffsetSeconds } = this.ledger;
    const later = (events.get(vmid) ?? none).map((_, index) => this.#period(vmid, index + 1));
    const periods = [this.#period(vmid, 0), ...later] as const;
    const timeline = { vmid, periods, gaps, knownSinceSeconds, clockOffsetSeconds };
    this.#timelines.set(vmid, timeline);
    return timeline;
  }

  /** Returns the other VMIDs that a guest was restored to, and whose guest no task has deleted since. */
  findDescendants(vmid: number, kind: 'qemu' | 'lxc', seconds: number): number[] {
    const { key } = periodAt(this.of(vmid), seconds).line;
    const survives = (timeline: VmidTimeline): boolean =>
      timeline.periods.some(
        ({ start, line, fromSeconds }) =>
          start?.source !== undefined &&
          line.key === key &&
          deletionAfter(timeline, kind, fromSeconds + 1) === undefined,
      );
    return key === null
      ? []
      : [...this.ledger.events.keys()].filter((other) => other !== vmid && survives(this.of(other)));
  }

  #period(vmid: number, index: number): Period {
    const key = `${vmid}/${index}`;
    const period = this.#periods.get(key) ?? this.#build(vmid, index);
    this.#periods.set(key, period);
    return period;
  }

  /** Looks only at earlier times, so the recursion ends. */
  #build(vmid: number, index: number): Period {
    const events = this.ledger.events.get(vmid) ?? none;
    const start = events[index - 1] ?? null;
    const end = events[index] ?? null;
    const fromSeconds = start?.atSeconds ?? Number.NEGATIVE_INFINITY;
    const untilSeconds = end?.atSeconds ?? Number.POSITIVE_INFINITY;
    const proofs = (this.ledger.proofs.get(vmid) ?? none).filter(
      ({ atSeconds }) => fromSeconds < atSeconds && atSeconds <= untilSeconds,
    );
    const hadGuest =
      end === null
        ? this.ledger.guests.has(vmid)
        : end.type === 'deleted' || hasSighting(end) || proofs.length > 0;
    return {
      fromSeconds,
      untilSeconds,
      start,
      end,
      isVacant:
        start !== null &&
        !isArrival(start.type) &&
        !hadGuest &&
        !hasUnnamedClone(this.ledger, fromSeconds, untilSeconds),
      proofs: proofs.length === 0 ? none : proofs,
      ...this.#descent(vmid, index, start, proofs),
    };
  }

  #descent(
    vmid: number,
    index: number,
    start: VmidEvent | null,
    proofs: readonly ContinuityProof[],
  ): Pick<Period, 'line' | 'continuesSeconds'> {
    if (start === null) {
      const sinceSeconds = this.ledger.knownSinceSeconds ?? Number.POSITIVE_INFINITY;
      return { line: { key: String(vmid), start: null, sinceSeconds }, continuesSeconds: null };
    }
    const { type, atSeconds, source } = start;
    const proof = proofs.findLast(({ sinceSeconds }) => sinceSeconds <= atSeconds);
    if (proof !== undefined)
      return { line: this.#lineAt(vmid, proof.sinceSeconds, null), continuesSeconds: null };
    if (type !== 'restored') {
      const how = type === 'created' || type === 'cloned' ? type : 'appeared';
      return {
        line: { key: `${vmid}@${atSeconds}`, start: how, sinceSeconds: atSeconds },
        continuesSeconds: null,
      };
    }
    if (source === undefined) {
      // A guest is nearly always overwritten with its own backup. Otherwise, the IDs differ.
      const before = this.#period(vmid, index - 1);
      return { line: lineIn(before, atSeconds, null), continuesSeconds: null };
    }
    const takenSeconds = Math.min(source.atSeconds, atSeconds);
    return {
      line: this.#lineAt(source.vmid, takenSeconds, source.isOwn),
      continuesSeconds: source.vmid === vmid && source.isOwn === true ? takenSeconds : null,
    };
  }

  #lineAt(vmid: number, seconds: number, isOwn: boolean | null): Line {
    const events = this.ledger.events.get(vmid) ?? none;
    const index = events.findLastIndex(({ atSeconds }) => atSeconds < seconds) + 1;
    return lineIn(this.#period(vmid, index), seconds, isOwn);
  }
}

function hasSighting({ type, seenSeconds }: VmidEvent): boolean {
  return type === 'vanished' || (type !== 'appeared' && seenSeconds !== undefined);
}

/** Returns the line of a guest that the ledger does not know, and that existed at a time. */
export function unknownLine(seconds: number): Line {
  return { key: null, start: null, sinceSeconds: seconds };
}

/**
 * Returns the line of the guest in a backup or a record from a period.
 *
 * @param isOwn whether this cluster made it. Another host can use the same VMID on a shared storage.
 */
export function lineIn({ line, isVacant }: Period, seconds: number, isOwn: boolean | null): Line {
  if (isOwn === false || (isVacant && isOwn === null)) return unknownLine(seconds);
  return line.start === null && seconds < line.sinceSeconds ? { ...line, sinceSeconds: seconds } : line;
}

/** Returns the period that contains a time, by default the current one. */
export function periodAt({ periods }: VmidTimeline, seconds = Number.POSITIVE_INFINITY): Period {
  return periods.findLast(({ fromSeconds }) => fromSeconds < seconds) ?? periods[0];
}

/** Whether another guest has replaced a deleted one since about this time on the aggregator's clock. Tasks have whole seconds. */
export function mayBeDeletedSince(timeline: VmidTimeline, ms: number): boolean {
  const deletion = timeline.periods.at(-2)?.start;
  return deletion?.type === 'deleted' && deletion.atSeconds + 1 > toNodeSeconds(timeline, ms);
}

/** Converts a time on the aggregator's clock. */
export function toNodeSeconds(
  { clockOffsetSeconds }: Pick<VmidTimeline, 'clockOffsetSeconds'>,
  ms: number,
): number {
  return ms / 1000 + clockOffsetSeconds;
}

/** Returns when the last gap between two times ended, or `null` if the events are complete there. */
export function lastGapBetween(
  { gaps }: VmidTimeline,
  fromSeconds: number,
  untilSeconds: number,
): number | null {
  const overlaps = (gap: LedgerGap): boolean =>
    gap.fromSeconds <= untilSeconds && fromSeconds <= gap.untilSeconds;
  const ends = gaps.filter(overlaps).map((gap) => gap.untilSeconds);
  return ends.length === 0 ? null : Math.max(...ends);
}

/** Whether a clone was made between two times whose VMID is not known, as before version 9.2. */
export function hasUnnamedClone(
  { gaps }: Pick<VmidTimeline, 'gaps'>,
  fromSeconds: number,
  untilSeconds: number,
): boolean {
  return gaps.some(
    (gap) => gap.upid !== undefined && fromSeconds <= gap.fromSeconds && gap.fromSeconds <= untilSeconds,
  );
}

/** Whether there is a gap between two times, in either order. */
export function hasGapAround(timeline: VmidTimeline, a: number, b: number): boolean {
  return lastGapBetween(timeline, Math.min(a, b), Math.max(a, b)) !== null;
}

/** Whether the guest that has a VMID has had it since a time, without an event or a gap. */
export function isUnbrokenSince(timeline: VmidTimeline, seconds: number): boolean {
  return (
    periodAt(timeline).fromSeconds < seconds &&
    lastGapBetween(timeline, seconds, Number.POSITIVE_INFINITY) === null
  );
}

/** Returns the longest time for which the guest of a time can have had its VMID. Any restore may have been of that guest. */
export function lifeAt(
  timeline: VmidTimeline,
  seconds: number,
): Pick<Period, 'fromSeconds' | 'untilSeconds'> {
  const { periods } = timeline;
  const own = periodAt(timeline, seconds);
  const isOwn = (period: Period): boolean =>
    period === own || (own.line.key !== null && period.line.key === own.line.key);
  const first = periods.findIndex(isOwn);
  const last = periods.findLastIndex(isOwn);
  return {
    fromSeconds: periods.findLast((period, index) => index <= first && !restoreOf(period))?.fromSeconds ?? 0,
    untilSeconds:
      periods.find(({ end }, index) => index >= last && end?.type !== 'restored')?.untilSeconds ??
      own.untilSeconds,
  };
}

/** Whether a period's guest came to exist after a time, or cannot be shown to be older. */
export function isNewSince({ line }: Period, seconds: number): boolean {
  return line.start !== null && line.sinceSeconds > seconds;
}

/** Whether two periods of one cluster are known to have different guests: a task began one line, and no restore joins them. */
export function areOfOtherGuests({ line: a }: Period, { line: b }: Period): boolean {
  const lines = [a, b];
  return (
    a.key !== b.key &&
    lines.every(({ key, start }) => key !== null && start !== 'appeared') &&
    lines.some(({ start }) => start !== null)
  );
}

/** Returns the restore that began a period. */
export function restoreOf({ start }: Period): VmidEvent | undefined {
  return start?.type === 'restored' ? start : undefined;
}

/**
 * Returns the event that deleted the guest that had a VMID at a time. There is none if that guest was lost or overwritten,
 * or has been restored under this VMID and not deleted again.
 *
 * @param formerVmid restores from the backups of this VMID continue the guest too.
 */
export function deletionAfter(
  timeline: VmidTimeline,
  kind: 'qemu' | 'lxc',
  seconds: number,
  formerVmid?: number,
): VmidEvent | undefined {
  const own = periodAt(timeline, seconds);
  const continues = (period: Period): boolean => {
    const { start, line } = period;
    // A restore whose source is not known may have overwritten the guest with another one.
    if (start?.type === 'restored' && (start.source === undefined || (start.kind ?? kind) !== kind))
      return false;
    return (
      (line.key !== null && line.key === own.line.key) ||
      (formerVmid !== undefined && start?.source?.vmid === formerVmid)
    );
  };
  const last = timeline.periods.slice(timeline.periods.indexOf(own) + 1).findLast(continues) ?? own;
  return last.end?.type === 'deleted' && (last.end.kind ?? kind) === kind ? last.end : undefined;
}
