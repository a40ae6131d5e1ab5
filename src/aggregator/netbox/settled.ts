/** All results once everything has ended, also what fails: a run that is over must not go on, or report progress. */
export async function settled<T extends readonly Promise<unknown>[]>(
  parts: readonly [...T],
): Promise<{ -readonly [Index in keyof T]: Awaited<T[Index]> }> {
  await Promise.allSettled(parts);
  return Promise.all(parts);
}
