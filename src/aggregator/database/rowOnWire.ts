/** The columns of a row that stand on the wire as they are. */
export function pick<Row extends object, const Name extends keyof Row>(
  row: Row,
  ...names: readonly Name[]
): Pick<Row, Name> {
  return Object.fromEntries(names.map((name) => [name, row[name]])) as Pick<Row, Name>;
}

/** A column of milliseconds as the wire has times: in seconds. */
export function seconds(ms: number | null): number | null {
  return ms === null ? null : ms / 1000;
}
