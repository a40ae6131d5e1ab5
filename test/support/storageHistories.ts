import { fillingWarningDays, forecastStorage } from '../../src/domain/alarms/advisories/forecastStorage.ts';
import { createRandom } from '../../src/simulator/world/random.ts';

/** Generates usage histories whose outcome is known, and scores the forecast on them. Sizes are shares of the pool. */

const poolBytes = 1e12;
const nowMs = Date.UTC(2026, 5, 30, 15);

type Between = (min: number, max: number) => number;
/** The usage on a day, relative to an arbitrary level. Today is 0, and the past is negative. */
type Curve = (day: number) => number;

const clamp = (value: number): number => Math.min(1, Math.max(0, value));

function cycle(between: Between, period: number): Curve {
  const phase = between(100, 100 + period);
  const size = between(0.02, 0.2);
  return (day) => (size * ((day + phase) % period)) / period;
}

function ramp(start: number, days: number, size: number): Curve {
  return (day) => size * clamp((day - start) / days);
}

/** Adds one amount per day, each written within the given part of its day. */
function daily(start: number, duration: number, amountOf: (index: number) => number): Curve {
  const ramps = Array.from({ length: 60 }, (_, index) => ramp(start + index, duration, amountOf(index)));
  return (day) => ramps.reduce((sum, curve) => sum + curve(day), 0);
}

/** What a storage does that never fills. Those that fill do one of these, too. */
const backgrounds = {
  flat: () => () => 0,
  nightly: (between) => cycle(between, 1),
  weekly: (between) => cycle(between, 7),
  fortnightly: (between) => cycle(between, 14),
  oneImport: (between) => ramp(between(-30, -1), between(0.05, 2), between(0.05, 0.3)),
  oneCleanup: (between) => ramp(between(-30, -1), 0.05, -between(0.05, 0.2)),
  endedGrowth: (between) => ramp(-30, between(10, 26), between(0.1, 0.4)),
  slowGrowth: (between) => ramp(-30, 60, between(0.005, 0.05)),
  randomWalk: (between) => daily(-30, 0.5, () => between(-0.01, 0.01)),
} satisfies Record<string, (between: Between) => Curve>;

const growths = {
  steady: (_between, start, rate) => daily(start, 1, () => rate),
  uneven: (between, start, rate) => daily(start, 0.1, () => rate * between(0.3, 1.7)),
  weekdays: (_between, start, rate) => daily(start, 0.4, (index) => (index % 7 < 5 ? rate : 0)),
  accelerating: (_between, start, rate) => daily(start, 1, (index) => (rate / 2) * 1.04 ** index),
} satisfies Record<string, (between: Between, start: number, rate: number) => Curve>;

function peakOf(curve: Curve, fromDay: number, toDay: number): number {
  return Math.max(
    ...Array.from({ length: Math.ceil((toDay - fromDay) * 8) + 1 }, (_, step) => curve(fromDay + step / 8)),
  );
}

/** Returns whether one history is flagged, or `null` if the pool would have been full or below empty in the past. */
function judge(seed: number, fills: boolean): { shape: string; isFlagged: boolean } | null {
  const random = createRandom(seed).fork(String(fills));
  const between: Between = (min, max) => min + random.next() * (max - min);
  const [shape, createBackground] = random.pick(Object.entries<(between: Between) => Curve>(backgrounds));
  const background = createBackground(between);
  // Half of them are in the first day on which they must be flagged.
  const start = -between(5, random.pick([6, 30]));
  const growth = random.pick(Object.values(growths))(between, start, fills ? between(0.005, 0.05) : 0);
  const curve: Curve = (day) => background(day) + growth(day);
  const level = fills ? 1 - peakOf(curve, 0, between(1, 14)) : between(0.5, 0.95) - peakOf(curve, -30, 30);
  if (level + peakOf(curve, -30, 0) >= 1 || level < peakOf((day) => -curve(day), -30, 0)) return null;
  const stepDays = random.pick([1 / 8, 1 / 2]);
  // On ZFS and Ceph, the rest of the pool's data reduces the total instead.
  const ownShare = random.pick([1, between(0.1, 1)]);
  const noise = between(0, 0.002);
  const points = Array.from({ length: 30 / stepDays }, (_, index) => {
    const day = -30 + (index + 1) * stepDays;
    const used = level + peakOf(curve, day - stepDays, day) + between(-noise, noise);
    return {
      timeSeconds: nowMs / 1000 + day * 86_400,
      usedBytes: random.next() < 0.01 ? null : used * ownShare * poolBytes,
      totalBytes: (1 - used * (1 - ownShare)) * poolBytes,
    };
  });
  const hasBackups = shape === 'fortnightly' || random.next() < 0.5;
  const { daysLeft } = forecastStorage(points, { nowMs, hasBackups, reservedBytes: 0 });
  return { shape, isFlagged: daysLeft !== null && daysLeft <= fillingWarningDays };
}

/** Returns the background of each history that was judged wrongly, among those that fill within 14 days or never. */
export function findForecastErrors(
  outcome: 'fills' | 'harmless',
  firstSeed: number,
  count: number,
): string[] {
  const errors: string[] = [];
  for (let seed = firstSeed, judged = 0; judged < count; seed += 1) {
    const result = judge(seed, outcome === 'fills');
    if (result === null) continue;
    judged += 1;
    if (result.isFlagged !== (outcome === 'fills')) errors.push(result.shape);
  }
  return errors;
}
