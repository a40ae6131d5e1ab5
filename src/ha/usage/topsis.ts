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
  const columns = weights.map((_, column) => rows.map((row) => row[column] ?? 0));
  const normalized = columns.map((values) => {
    const length = Math.sqrt(values.reduce((sum, value) => sum + value * value, 0));
    return length === 0 ? values : values.map((value) => value / length);
  });
  const best = normalized.map((values) => Math.min(...values));
  const worst = normalized.map((values) => Math.max(...values));
  return rows.map((_, row) => {
    const distance = (from: readonly number[]): number =>
      Math.sqrt(
        weights.reduce((sum, weight, column) => {
          const part = weight * ((normalized[column]?.[row] ?? 0) - (from[column] ?? 0));
          return sum + part * part;
        }, 0),
      );
    const distanceToBest = distance(best);
    const distanceToWorst = distance(worst);
    const rating =
      distanceToBest + distanceToWorst === 0 ? 0 : distanceToWorst / (distanceToBest + distanceToWorst);
    return Math.round(rating * 1e12) / 1e12;
  });
}
