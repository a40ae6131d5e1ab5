import { setImmediate as nextTurn } from 'node:timers/promises';

/** How long to work before yielding. */
const atOnceMs = 5;

/** Like `flatMap`, but yields to the event loop every few milliseconds. */
export async function rowsOfEach<Answer, Row>(
  answers: readonly Answer[],
  toRows: (answer: Answer) => readonly Row[],
): Promise<Row[]> {
  const rows: Row[] = [];
  let startedMs = performance.now();
  for (const answer of answers) {
    for (const row of toRows(answer)) rows.push(row);
    if (performance.now() - startedMs < atOnceMs) continue;
    await nextTurn();
    startedMs = performance.now();
  }
  return rows;
}
