/** A stable radix sort. With 100,000 distinct keys, a sort that calls a comparator would block the editor. */

/**
 * A value to sort by. The keys of one column are either all numbers or all strings. `null` is unknown or not
 * applicable, and comes last in both directions.
 */
export type SortKey = string | number | null;

/** How strings are read as digits: `length` characters with codes below `base - 1` fit into one number. */
interface Radix {
  readonly length: number;
  readonly base: number;
}
const asciiRadix: Radix = { length: 7, base: 0x81 };
const utf16Radix: Radix = { length: 3, base: 0x10001 };

/** Up to this many keys are compared directly. */
const maxComparedKeys = 16;

/** A step of the sort ends once it has visited this many keys. */
const keysPerStep = 25_000;

/** Work that pauses at each `yield`, so that the caller can give the event loop a turn. */
export type Steps<Result> = Generator<void, Result, void>;

/** Positions whose keys are equal before `offset`. */
interface Range {
  readonly positions: Uint32Array;
  readonly offset: number;
}

/** Returns the positions of the keys in sorted order. Equal keys keep their order. */
export function* sortPositions(keys: readonly SortKey[], isDescending: boolean): Steps<Uint32Array> {
  const positions = new Uint32Array(keys.length);
  let first = 0;
  let last = keys.length;
  keys.forEach((key, position) => {
    positions[key === null ? --last : first++] = position;
  });
  positions.subarray(last).reverse();
  const ranges: Range[] = [{ positions: positions.subarray(0, first), offset: 0 }];
  let visitedCount = 0;
  for (let range = ranges.pop(); range !== undefined; range = ranges.pop()) {
    yield* sortRange(keys, range, isDescending ? -1 : 1, ranges);
    visitedCount += range.positions.length;
    if (visitedCount < keysPerStep) continue;
    visitedCount = 0;
    yield;
  }
  return positions;
}

/** Sorts a range in place by its next digit, and adds the parts that this leaves undecided to `remaining`. */
function* sortRange(
  keys: readonly SortKey[],
  { positions, offset }: Range,
  direction: number,
  remaining: Range[],
): Steps<void> {
  const count = positions.length;
  const firstKey = keys[positions[0] ?? 0];
  let equalCount = 1;
  while (equalCount < count && keys[positions[equalCount] ?? 0] === firstKey) equalCount += 1;
  if (equalCount >= count) return;
  if (count <= maxComparedKeys) {
    sortByInsertion(keys, positions, direction);
    return;
  }
  const digits = new Float64Array(count);
  const readDigits = (radix: Radix): boolean => {
    for (let index = 0; index < count; index += 1) {
      const digit = digitOf(keys[positions[index] ?? 0] ?? 0, offset, radix);
      if (Number.isNaN(digit)) return false;
      digits[index] = direction * digit;
    }
    return true;
  };
  const { length } = [asciiRadix, utf16Radix].find(readDigits) ?? utf16Radix;
  if (count >= keysPerStep) yield;
  const sortedDigits = yield* sortByDigit(positions, digits);
  if (typeof firstKey === 'number') return;
  for (let start = 0, end = 1; end <= count; end += 1) {
    if (end < count && sortedDigits[end] === sortedDigits[start]) continue;
    if (end - start > 1)
      remaining.push({ positions: positions.subarray(start, end), offset: offset + length });
    start = end;
  }
}

/** Reorders positions by their digits, and returns the digits in that order. */
function* sortByDigit(positions: Uint32Array, digits: Float64Array): Steps<Float64Array> {
  const sorted = digits.slice().sort();
  if (sorted[0] === sorted.at(-1)) return sorted;
  const unsorted = positions.slice();
  const placedCounts = new Uint32Array(digits.length);
  const place = (from: number, to: number): void => {
    for (let index = from; index < to; index += 1) {
      const start = firstIndexOf(sorted, digits[index] ?? 0);
      const placedCount = placedCounts[start] ?? 0;
      placedCounts[start] = placedCount + 1;
      positions[start + placedCount] = unsorted[index] ?? 0;
    }
  };
  for (let from = 0; from < digits.length; from += keysPerStep) {
    if (digits.length > keysPerStep) yield;
    place(from, Math.min(from + keysPerStep, digits.length));
  }
  return sorted;
}

function firstIndexOf(sorted: Float64Array, value: number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? 0) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Returns a number that orders the part of a key at `offset`, or NaN if a character does not fit the radix. The end of
 * a string comes before any character.
 */
function digitOf(key: string | number, offset: number, { length, base }: Radix): number {
  if (typeof key === 'number') return Number.isNaN(key) ? 0 : key;
  let digit = 0;
  for (let index = offset; index < offset + length; index += 1) {
    const code = index < key.length ? key.charCodeAt(index) + 1 : 0;
    if (code >= base) return Number.NaN;
    digit = digit * base + code;
  }
  return digit;
}

function sortByInsertion(keys: readonly SortKey[], positions: Uint32Array, direction: number): void {
  for (let next = 1; next < positions.length; next += 1) {
    const position = positions[next] ?? 0;
    const key = keys[position] ?? 0;
    let index = next;
    for (; index > 0; index -= 1) {
      const previous = keys[positions[index - 1] ?? 0] ?? 0;
      if (!(direction > 0 ? key < previous : key > previous)) break;
      positions[index] = positions[index - 1] ?? 0;
    }
    positions[index] = position;
  }
}
