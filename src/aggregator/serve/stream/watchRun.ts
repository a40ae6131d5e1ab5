import { type Clock, systemClock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { IntentService } from '../../changes/workflows/intentService.ts';

/** Watches a run for changes, including those made by other processes. */

/** How often a run is polled while another process is executing it. */
const pollIntervalMs = 1_000;

/**
 * Calls `check` now and whenever a run may have changed. Changes in this process are reported immediately. A run in
 * another process that shares the store is polled every second.
 */
export function watchRun(
  { onDidChangeRun, runs }: Pick<IntentService, 'onDidChangeRun' | 'runs'>,
  uuid: string,
  check: () => void,
  clock: Pick<Clock, 'setTimeout'> = systemClock,
): Disposable {
  const changes = onDidChangeRun((changed) => {
    if (changed === uuid) check();
  });
  let timer: Disposable | null = null;
  const schedulePoll = (): void => {
    timer = clock.setTimeout(() => {
      if (!runs.isWorkingOn(uuid)) check();
      schedulePoll();
    }, pollIntervalMs);
  };
  schedulePoll();
  check();
  return {
    dispose() {
      changes.dispose();
      timer?.dispose();
    },
  };
}
