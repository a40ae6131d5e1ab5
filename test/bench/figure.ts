/** One measured figure, with its target if it has one. */
export interface Figure {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  readonly goal?: number;
  /** The lowest and highest value, if `value` is the median of several runs. */
  readonly range?: readonly [number, number];
}

/** Returns the middle value, or the higher of the two middle values. */
export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}

/** Returns the median and the range of each figure. Every run must report the same figures in the same order. */
export function combineRuns(runs: readonly (readonly Figure[])[]): Figure[] {
  const [first = []] = runs;
  if (runs.some((run) => run.length !== first.length))
    throw new Error('The runs reported different figures.');
  return first.map((figure, index) => {
    const values = runs.flatMap((run) => run[index]?.value ?? []);
    return { ...figure, value: median(values), range: [Math.min(...values), Math.max(...values)] };
  });
}

/** Formats a figure as one line of the result table. */
export function formatFigure({ name, value, unit, goal, range }: Figure): string {
  const round = (number: number): number => Number(number.toFixed(number < 10 ? 2 : 0));
  return [
    `${name.padEnd(72)} ${`${round(value)} ${unit}`.padStart(12)}`,
    ...(range === undefined ? [] : [`(${range.map(round).join(' to ')})`]),
    ...(goal === undefined ? [] : [`goal ≤ ${goal} ${unit}`]),
    ...(goal !== undefined && value > goal ? ['MISSED'] : []),
  ].join('   ');
}
