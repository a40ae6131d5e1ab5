import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';

/**
 * Waits for a promise, but resolves after the timeout at the latest. The work is not canceled. Rejects if the promise
 * rejects in time.
 */
export async function withLimit(work: Promise<unknown>, clock: Clock, limitMs: number): Promise<void> {
  let timer: Disposable | null = null;
  const limit = new Promise<void>((resolve) => {
    timer = clock.setTimeout(resolve, limitMs);
  });
  try {
    await Promise.race([work, limit]);
  } finally {
    (timer as Disposable | null)?.dispose();
  }
}
