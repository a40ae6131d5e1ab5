/**
 * Rates alternatives by several criteria at once: TOPSIS (technique for order preference by similarity to the ideal
 * solution, Hwang and Yoon 1981). All criteria here are costs, so the ideal is the smallest value of each column.
 */

/** Weights of the four placement criteria: mean and peak CPU load, mean and peak memory load. */
export const placementWeights = [1 / 18, 2 / 18, 5 / 18, 10 / 18] as const;

/** Rates one alternative per row, from 0 to 1 (best). Ratings are rounded so that equal alternatives tie. */
export function rateByTopsis(
  rows: readonly (readonly number[])[],
  weights: readonly number[] = placementWeights,
): number[] {
  const columns = weights.map((weight, index) => describeColumn(rows, index, weight));
  return rows.map((row) => {
    let squaresToBest = 0;
    let squaresToWorst = 0;
    for (const { index, weight, length, best, worst } of columns) {
      const value = (row[index] ?? 0) / length;
      const toBest = weight * (value - best);
      const toWorst = weight * (value - worst);
      squaresToBest += toBest * toBest;
      squaresToWorst += toWorst * toWorst;
    }
    const distanceToBest = Math.sqrt(squaresToBest);
    const distanceToWorst = Math.sqrt(squaresToWorst);
    const rating =
      distanceToBest + distanceToWorst === 0 ? 0 : distanceToWorst / (distanceToBest + distanceToWorst);
    return Math.round(rating * 1e12) / 1e12;
  });
}

/** One criterion. Its values are normalized by dividing them by `length`, as `best` and `worst` already are. */
interface Column {
  readonly index: number;
  readonly weight: number;
  readonly length: number;
  readonly best: number;
  readonly worst: number;
}

function describeColumn(rows: readonly (readonly number[])[], index: number, weight: number): Column {
  let squares = 0;
  let min = Infinity;
  let max = -Infinity;
  for (const row of rows) {
    const value = row[index] ?? 0;
    squares += value * value;
    min = Math.min(min, value);
    max = Math.max(max, value);
  }
  const length = squares === 0 ? 1 : Math.sqrt(squares);
  return { index, weight, length, best: min / length, worst: max / length };
}
