/** A seeded random number generator, which makes a simulation reproducible. */
export interface Random {
  /** Next number in [0, 1). */
  next(): number;
  /** An integer in [min, max], inclusive. */
  between(min: number, max: number): number;
  /** One element of a non-empty list. */
  pick<T>(items: readonly T[]): T;
  /** A new list with the same elements in random order. */
  shuffle<T>(items: readonly T[]): T[];
  /** Lowercase hexadecimal digits. */
  hex(digits: number): string;
  /** Returns an independent generator without advancing this one. */
  fork(label: string): Random;
}

/** Creates a generator from an integer seed (mulberry32). */
export function createRandom(seed: number): Random {
  let state = seed >>> 0;
  const next = (): number => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = state;
    mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
  };
  const between = (min: number, max: number): number => min + Math.floor(next() * (max - min + 1));
  return {
    next,
    between,
    pick<T>(items: readonly T[]): T {
      const item = items[Math.floor(next() * items.length)];
      if (item === undefined) throw new Error('Cannot pick from an empty list.');
      return item;
    },
    shuffle<T>(items: readonly T[]): T[] {
      const result = [...items];
      for (let index = result.length - 1; index > 0; index -= 1) {
        const other = Math.floor(next() * (index + 1));
        const swapped = result[index] as T;
        result[index] = result[other] as T;
        result[other] = swapped;
      }
      return result;
    },
    hex(digits: number): string {
      let text = '';
      while (text.length < digits) text += between(0, 15).toString(16);
      return text;
    },
    fork: (label: string) => createRandom(hashText(`${seed}/${label}`)),
  };
}

/** Returns the 32-bit FNV-1a hash of a string. */
export function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  }
  return hash >>> 0;
}

/** Hashes its arguments to a number in [0, 1). */
function hashToUnitInterval(key: number, step: number): number {
  let mixed = (Math.imul(key, 0x9e3779b1) ^ Math.imul(step | 0, 0x85ebca6b)) >>> 0;
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x2c1b3c6d);
  mixed = Math.imul(mixed ^ (mixed >>> 12), 0x297a2d39);
  return ((mixed ^ (mixed >>> 15)) >>> 0) / 4_294_967_296;
}

/**
 * Returns a value in [0, 1) that varies smoothly over time. It depends only on the key and the time, so series and
 * current values agree without being stored.
 */
export function smoothNoise(key: number, timeMs: number, periodMs: number): number {
  const position = timeMs / periodMs;
  const step = Math.floor(position);
  const part = position - step;
  const weight = part * part * (3 - 2 * part);
  return hashToUnitInterval(key, step) * (1 - weight) + hashToUnitInterval(key, step + 1) * weight;
}
