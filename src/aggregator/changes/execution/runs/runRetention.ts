import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Clock } from '../../../../base/clock.ts';
import type { Disposable } from '../../../../base/lifecycle.ts';
import type { Logger } from '../../../../base/logger.ts';
import type { RunStore } from '../../../store/repositories/runRepository.ts';

export interface RunRetentionOptions {
  readonly runs: RunStore;
  /** `undefined` keeps all runs. */
  readonly retentionDays: number | undefined;
  readonly clock: Clock;
  /** Returns the current time according to a cluster, or `null` if none responds. */
  readonly readClusterTime: () => Promise<number | null>;
}

const intervalMs = 3_600_000;

/** Removes the finished runs that have expired by both this machine's clock and a cluster's. */
export async function removeExpiredRuns(
  { runs, retentionDays, clock, readClusterTime }: RunRetentionOptions,
  signal?: AbortSignal,
): Promise<void> {
  if (retentionDays === undefined) return;
  const listExpiredAt = (timeMs: number) => runs.listRemovable(timeMs - retentionDays * 86_400_000);
  if ((await listExpiredAt(clock.now())).length === 0) return;
  const clusterTimeMs = await readClusterTime();
  if (clusterTimeMs === null) return;
  while (!signal?.aborted) {
    const expired = await listExpiredAt(Math.min(clusterTimeMs, clock.now()));
    if (expired.length === 0) return;
    await runs.remove(expired);
    await yieldToEventLoop();
  }
}

/** Removes expired runs now and every hour. */
export function startRunRetention(options: RunRetentionOptions, logger: Logger): Disposable {
  const stop = new AbortController();
  let timer: Disposable | undefined;
  const prune = (): void => {
    timer = options.clock.setTimeout(prune, intervalMs);
    removeExpiredRuns(options, stop.signal).catch((error: unknown) => {
      if (!stop.signal.aborted) logger.warn('could not remove expired runs', { error });
    });
  };
  prune();
  return {
    dispose() {
      stop.abort();
      timer?.dispose();
    },
  };
}
