/** Estimates how many bytes of free space a storage loses per day. */

/** The lowest free space of each day, by the age of the day. */
export type DailyLows = ReadonlyMap<number, number>;

const week = 7;
/** A single jump changes seven differences, so the median of fourteen still ignores it. */
const minDifferences = 14;
/** An import that runs for two days can touch three. */
const minGrowingDays = 4;
/** Growth may pause for a weekend. */
const maxPauseDays = 2;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? 0;

/** Returns the lowest free space from one age up to, but not including, another. */
export function lowestOf(lows: DailyLows, fromAge: number, toAge = Number.POSITIVE_INFINITY): number {
  return Math.min(...[...lows].flatMap(([age, bytes]) => (age >= fromAge && age < toAge ? bytes : [])));
}

/** Returns the free space that was lost in the days up to an age, or `NaN` at a gap in the history. */
function lossAt(lows: DailyLows, age: number, days = 1): number {
  return (lows.get(age + days) ?? Number.NaN) - (lows.get(age) ?? Number.NaN);
}

/**
 * Compares each day with the same day one week earlier, which cancels daily and weekly cycles. The median ignores a
 * single import or cleanup. Returns `null` if the history is too short.
 */
export function monthlyGrowth(lows: DailyLows, hasBackups: boolean): number | null {
  const differences = [...lows.keys()].map((age) => lossAt(lows, age, week) / week).filter(Number.isFinite);
  if (differences.length < minDifferences) return null;
  const rate = median(differences);
  if (rate <= 0) return rate;
  const lastWeek = lowestOf(lows, 0, week);
  if (hasBackups && lastWeek >= lowestOf(lows, week)) return 0;
  // Growth that has ended is not extended, as when a new backup storage reaches its retention.
  return Math.max(0, Math.min(rate, (lowestOf(lows, week, 2 * week) - lastWeek) / week));
}

/** Returns the growth of the last days if it is sustained, and is not the rising part of a cycle. Otherwise zero. */
export function recentGrowth(lows: DailyLows, hasBackups: boolean): number {
  const ages = Array.from({ length: week }, (_, age) => age);
  const losses = ages.map((age) => lossAt(lows, age));
  // Growth on every second day can need an eighth day to show four times.
  const rate = sustainedRate(losses) || sustainedRate([...losses, lossAt(lows, week)]);
  const cleanups = findCleanups(lows, rate);
  const isNewLow = lowestOf(lows, 0, 1) < lowestOf(lows, Math.min(...cleanups)) - 2 * rate;
  const isCycle = cleanups.length > 1 || (cleanups.length === 1 && hasBackups && !isNewLow);
  if (rate > 0 && !isCycle) return rate;
  // In a cycle, only what exceeds the same days of an earlier week is growth.
  const excess = Math.max(
    ...[1, 2, 3].map((weeks) =>
      sustainedRate(ages.map((age) => lossAt(lows, age) - lossAt(lows, age + weeks * week))),
    ),
  );
  return Math.max(lossAt(lows, 0, week) >= 3 * excess ? excess : 0, growthDespiteCleanup(lows));
}

/**
 * Returns the growth since the last cleanup, or zero. It must have lasted for a week, and for longer than the time
 * between the last two cleanups, so that it is not part of a weekly or fortnightly cycle.
 */
export function growthSinceCleanup(lows: DailyLows): number {
  const rate = sustainedRate(Array.from({ length: week }, (_, age) => lossAt(lows, age)));
  const [last = 0, previous] = findCleanups(lows, rate).sort((a, b) => a - b);
  const isCycle = previous !== undefined && last <= previous - last + 1;
  return last >= week && !isCycle ? rate : 0;
}

/** Returns the age of the first day of each cleanup that freed more than two days of growth. */
function findCleanups(lows: DailyLows, rate: number): number[] {
  const isCleanup = (age: number): boolean => lossAt(lows, age) < -2 * rate;
  return [...lows.keys()].filter((age) => isCleanup(age) && !isCleanup(age + 1));
}

/** Returns steady growth of which one or two cleanups have freed only a part, or zero. Regular pruning frees all of it. */
function growthDespiteCleanup(lows: DailyLows): number {
  const ages = [...lows.keys()].filter((age) => Number.isFinite(lossAt(lows, age))).sort((a, b) => a - b);
  const losses = ages.map((age) => lossAt(lows, age));
  const rate = median(losses);
  const cleanups = findCleanups(lows, rate);
  if (rate <= 0 || cleanups.length === 0 || cleanups.length > 2) return 0;
  const grownBytes = rate * ages.filter((age) => age > Math.min(...cleanups)).length;
  const freedBytes = -sum(losses.filter((loss) => loss < 0));
  if (grownBytes <= 1.5 * freedBytes) return 0;
  return sustainedRate(losses.slice(0, week).filter((loss) => loss >= -2 * rate));
}

/** @param losses of the last days, newest first. */
function sustainedRate(losses: readonly number[]): number {
  const known = losses.filter(Number.isFinite);
  const typical = known.toSorted((a, b) => b - a)[minGrowingDays - 1] ?? 0;
  const isGrowing = (loss: number): boolean => loss >= typical / 2;
  if (typical <= 0 || known.findIndex(isGrowing) > maxPauseDays) return 0;
  const period = known.slice(0, known.findLastIndex(isGrowing) + 1);
  // The limit keeps a single import from setting the rate.
  const limited = period.map((loss) => Math.min(loss, 3 * typical));
  return sum(limited) >= 0.8 * sum(limited.map(Math.abs)) ? sum(limited) / limited.length : 0;
}
