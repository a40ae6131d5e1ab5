/** Helpers for mapping database rows to API responses. */

/** Returns the columns of a row that appear unchanged in a response. */
export function pick<Row extends object, const Name extends keyof Row>(
  row: Row,
  ...names: readonly Name[]
): Pick<Row, Name> {
  return Object.fromEntries(names.map((name) => [name, row[name]])) as Pick<Row, Name>;
}

/** Converts a timestamp from the store's milliseconds to the API's seconds. */
export function seconds(ms: number | null): number | null {
  return ms === null ? null : ms / 1000;
}
