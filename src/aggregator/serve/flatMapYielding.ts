import { setImmediate as yieldToEventLoop } from 'node:timers/promises';

/** A `flatMap` for long lists that does not block the event loop. */

/** How long to work before yielding. */
const timeSliceMs = 5;

/** Like `flatMap`, but yields to the event loop every few milliseconds. */
export async function flatMapYielding<Item, Row>(
  items: readonly Item[],
  toRows: (item: Item) => readonly Row[],
): Promise<Row[]> {
  const rows: Row[] = [];
  let startedMs = performance.now();
  for (const item of items) {
    for (const row of toRows(item)) rows.push(row);
    if (performance.now() - startedMs < timeSliceMs) continue;
    await yieldToEventLoop();
    startedMs = performance.now();
  }
  return rows;
}
