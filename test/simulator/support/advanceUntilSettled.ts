import type { FakeClock } from '../../support/fakeClock.ts';

/** Advances the simulator's clock until a promise settles, and returns its result and the elapsed simulated time. */
export async function advanceUntilSettled<T>(
  clock: FakeClock,
  pending: Promise<T>,
  stepMs = 100,
): Promise<{ readonly result: T; readonly durationMs: number }> {
  const startedMs = clock.monotonicMs();
  let isFinished = false;
  const end = (): void => {
    isFinished = true;
  };
  pending.then(end, end);
  // Real sockets need event loop turns in which no simulated time passes.
  for (let turn = 1; !isFinished; turn += 1) await clock.advance(turn % 20 === 0 ? stepMs : 0);
  return { result: await pending, durationMs: clock.monotonicMs() - startedMs };
}
