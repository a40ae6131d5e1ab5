import { formatDayAndTime } from '../../base/formatTime.ts';
import { dayMs, hourMs } from '../../base/units.ts';
import type { RetentionPreview } from '../../contract/intent/jobChange.ts';
import type { Strip, StripSegment, StripsBlock } from '../../contract/pages/page.ts';
import { retentionViewMessages as messages } from './retentionViewMessages.ts';

/** Draws the backups that a retention keeps on a time axis. */

const units = [
  { ms: 365 * dayMs, label: messages.yearsAgo },
  { ms: 30.4 * dayMs, label: messages.monthsAgo },
  { ms: 7 * dayMs, label: messages.weeksAgo },
  { ms: dayMs, label: messages.daysAgo },
  { ms: hourMs, label: messages.hoursAgo },
] as const;
const maxTicks = 3;
/** Marks that are closer together than this share of the axis would overlap. */
const resolution = 1 / 400;

/** Returns one strip for today's backups and one for the long run; `null` if there is nothing to draw. */
export function retentionStrips(
  { guests, kept_ages: ages = [] }: RetentionPreview,
  nowMs: number,
): StripsBlock | null {
  const existing = guests
    .flatMap(({ backups }) => backups)
    .map((backup) => ({ atMs: backup.created_at * 1000, isRemoved: backup.removed_by_run === 1 }));
  const planned = ages.map((age) => ({ atMs: nowMs - age * 1000, isRemoved: false }));
  if (existing.length + planned.length === 0) return null;
  const spanMs = [...existing, ...planned].reduce((max, { atMs }) => Math.max(max, nowMs - atMs), dayMs);
  const removed = existing.filter(({ isRemoved }) => isRemoved).length;
  const strip = (id: string, label: string, marks: typeof existing): Strip[] =>
    marks.length === 0 ? [] : [{ id, label, text: label, action: null, segments: toSegments(marks, spanMs) }];
  const count = existing.length;
  return {
    kind: 'strips',
    hasMarks: true,
    fromMs: nowMs - spanMs * 1.01,
    toMs: nowMs + spanMs * 0.16,
    ticks: listTicks(spanMs, nowMs),
    strips: [
      ...strip(
        'existing',
        removed === 0 ? messages.existingKept({ count }) : messages.existingRemoved({ count, removed }),
        existing,
      ),
      ...strip('planned', messages.longRun({ count: planned.length }), planned),
    ],
  };
}

/** The guests of a job share their marks. Removals come last, so that no other mark covers them. */
function toSegments(marks: readonly { atMs: number; isRemoved: boolean }[], spanMs: number): StripSegment[] {
  const slots = new Map(
    marks.map((mark) => [`${Math.round(mark.atMs / (spanMs * resolution))} ${mark.isRemoved}`, mark]),
  );
  return [...slots.values()]
    .sort((a, b) => Number(a.isRemoved) - Number(b.isRemoved))
    .map(({ atMs, isRemoved }) => {
      const label = isRemoved ? messages.go() : messages.stay();
      const hint = `${label}: ${formatDayAndTime(atMs)}`;
      return { fromMs: atMs, toMs: atMs, label, hint, tone: isRemoved ? 'fail' : 'ok' };
    });
}

function listTicks(spanMs: number, nowMs: number): StripsBlock['ticks'] {
  const unit = units.find(({ ms }) => spanMs >= 2 * ms) ?? units[4];
  const step = Math.ceil(spanMs / unit.ms / maxTicks);
  const ticks = [{ atMs: nowMs, label: messages.now() }];
  for (let count = step; count * unit.ms <= spanMs; count += step)
    ticks.push({ atMs: nowMs - count * unit.ms, label: unit.label({ count }) });
  return ticks;
}
