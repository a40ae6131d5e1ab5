import type { FakeClock } from '../../support/fakeClock.ts';

/** Lets time pass until something has happened; answers with it and how long it took by the simulator's clock. */
export async function passTime<T>(
  clock: FakeClock,
  under: Promise<T>,
  stepMs = 100,
): Promise<{ readonly result: T; readonly durationMs: number }> {
  const startedMs = clock.monotonicMs();
  let isFinished = false;
  const end = (): void => {
    isFinished = true;
  };
  under.then(end, end);
  // Real sockets need turns of the loop in which no time passes.
  for (let turn = 1; !isFinished; turn += 1) await clock.advance(turn % 20 === 0 ? stepMs : 0);
  return { result: await under, durationMs: clock.monotonicMs() - startedMs };
}
