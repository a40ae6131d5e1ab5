import { isRow } from '../../pve/values.ts';

/** Serializes large JSON responses in chunks, so that they do not block the event loop. */

/** The minimum length of every chunk except the last. It corresponds to a few milliseconds of work. */
const pieceLength = 500_000;

/** How many rows are serialized in one call. */
const rowsAtOnce = 200;

/** No response nests its lists of rows deeper than this. */
const deepestList = 3;

/**
 * Lazily yields the output of `JSON.stringify` in chunks.
 *
 * @param value plain data without `toJSON` methods.
 */
export function* jsonPieces(value: unknown): Generator<string, void> {
  let text = '';
  for (const part of partsOf(value, 0)) {
    text += part;
    if (text.length < pieceLength) continue;
    yield text;
    text = '';
  }
  if (text !== '') yield text;
}

function* partsOf(value: unknown, depth: number): Generator<string, void> {
  if (Array.isArray(value) && value.length > 0) yield* listParts(value, depth);
  else if (isRow(value) && depth < deepestList && hasList(value)) {
    let before = '{';
    for (const [name, field] of Object.entries(value)) {
      if (field === undefined) continue;
      yield `${before}${JSON.stringify(name)}:`;
      yield* partsOf(field, depth + 1);
      before = ',';
    }
    yield '}';
  } else yield JSON.stringify(value) ?? 'null';
}

function* listParts(list: readonly unknown[], depth: number): Generator<string, void> {
  const [first] = list;
  // Items that contain lists, such as clusters, are few but large, so they are split further.
  const isOfRows = depth >= deepestList || list.length > rowsAtOnce || !isRow(first) || !hasList(first);
  for (let at = 0; at < list.length; at += isOfRows ? rowsAtOnce : 1) {
    yield at === 0 ? '[' : ',';
    if (isOfRows) yield JSON.stringify(list.slice(at, at + rowsAtOnce)).slice(1, -1);
    else yield* partsOf(list[at], depth + 1);
  }
  yield ']';
}

function hasList(row: object): boolean {
  return Object.values(row).some(Array.isArray);
}
