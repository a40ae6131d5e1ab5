/** Splits long NetBox filters into several queries that each fit into a URL. */

/** Maximum query length in characters. Servers accept a request line of at least 4,094 bytes. */
const maxQueryLength = 3_000;

/** Splits the values of a filter into queries that each fit the length limit. */
export function queryChunks(
  filter: string,
  values: readonly (string | number)[],
): (readonly [string, string | number])[][] {
  const chunks: (readonly [string, string | number])[][] = [];
  let length = maxQueryLength;
  for (const value of values) {
    const added = filter.length + encodeURIComponent(value).length + 2;
    if (length + added > maxQueryLength) {
      chunks.push([]);
      length = 0;
    }
    chunks.at(-1)?.push([filter, value]);
    length += added;
  }
  return chunks;
}
