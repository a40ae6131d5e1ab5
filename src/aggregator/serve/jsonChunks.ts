import { isJsonObject } from '../../pve/values.ts';

/** Serializes large JSON responses in chunks, so that they do not block the event loop. */

/** The minimum length of every chunk except the last. It corresponds to a few milliseconds of work. */
const minChunkLength = 500_000;

/** How many rows are serialized in one call. */
const rowsPerBatch = 200;

/** No response nests its lists of rows deeper than this. */
const maxListDepth = 3;

/**
 * Lazily yields the output of `JSON.stringify` in chunks.
 *
 * @param value plain data without `toJSON` methods.
 */
export function* jsonChunks(value: unknown): Generator<string, void> {
  let text = '';
  for (const part of serializeValue(value, 0)) {
    text += part;
    if (text.length < minChunkLength) continue;
    yield text;
    text = '';
  }
  if (text !== '') yield text;
}

function* serializeValue(value: unknown, depth: number): Generator<string, void> {
  if (Array.isArray(value) && value.length > 0) yield* serializeArray(value, depth);
  else if (isJsonObject(value) && depth < maxListDepth && hasList(value)) {
    let separator = '{';
    for (const [name, field] of Object.entries(value)) {
      if (field === undefined) continue;
      yield `${separator}${JSON.stringify(name)}:`;
      yield* serializeValue(field, depth + 1);
      separator = ',';
    }
    yield '}';
  } else yield JSON.stringify(value) ?? 'null';
}

function* serializeArray(list: readonly unknown[], depth: number): Generator<string, void> {
  const [first] = list;
  // Items that contain lists, such as clusters, are few but large, so they are split further.
  const isFlat =
    depth >= maxListDepth || list.length > rowsPerBatch || !isJsonObject(first) || !hasList(first);
  for (let index = 0; index < list.length; index += isFlat ? rowsPerBatch : 1) {
    yield index === 0 ? '[' : ',';
    if (isFlat) yield JSON.stringify(list.slice(index, index + rowsPerBatch)).slice(1, -1);
    else yield* serializeValue(list[index], depth + 1);
  }
  yield ']';
}

function hasList(row: object): boolean {
  return Object.values(row).some(Array.isArray);
}
