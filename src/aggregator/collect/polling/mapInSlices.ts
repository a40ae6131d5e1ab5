import { setImmediate as yieldToEventLoop } from 'node:timers/promises';

const sliceSize = 200;

/** Maps a list of guests, and lets polls and other requests run between slices of a long one. */
export async function mapInSlices<Item, Result>(
  items: readonly Item[],
  map: (item: Item) => Result,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const item of items) {
    results.push(map(item));
    if (results.length % sliceSize === 0) await yieldToEventLoop();
  }
  return results;
}
