import type { Clock } from './clock.ts';
import type { Disposable } from './lifecycle.ts';

/**
 * Waits for a promise, but resolves after the timeout at the latest. The work is not canceled. Rejects if the promise
 * rejects in time.
 */
export async function waitWithTimeout(
  work: Promise<unknown>,
  clock: Clock,
  timeoutMs: number,
): Promise<void> {
  let timer: Disposable | null = null;
  const timeout = new Promise<void>((resolve) => {
    timer = clock.setTimeout(resolve, timeoutMs);
  });
  try {
    await Promise.race([work, timeout]);
  } finally {
    (timer as Disposable | null)?.dispose();
  }
}
