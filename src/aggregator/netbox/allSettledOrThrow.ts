/** Like `Promise.all`, but waits for every promise before rejecting, so that no work continues after a run has ended. */
export async function allSettledOrThrow<T extends readonly Promise<unknown>[]>(
  parts: readonly [...T],
): Promise<{ -readonly [Index in keyof T]: Awaited<T[Index]> }> {
  await Promise.allSettled(parts);
  return Promise.all(parts);
}
