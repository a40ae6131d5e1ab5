import { type Clock, systemClock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { IntentService } from '../../changes/intentService.ts';

/** How often a run is polled while another process is executing it. */
const lookEveryMs = 1_000;

/**
 * Calls `check` now and whenever a run may have changed. Changes in this process are reported immediately. A run in
 * another process that shares the store is polled every second.
 */
export function watchRun(
  { onDidChangeRun, runs }: Pick<IntentService, 'onDidChangeRun' | 'runs'>,
  uuid: string,
  look: () => void,
  clock: Pick<Clock, 'setTimeout'> = systemClock,
): Disposable {
  const changes = onDidChangeRun((changed) => {
    if (changed === uuid) look();
  });
  let timer: Disposable | null = null;
  const lookLater = (): void => {
    timer = clock.setTimeout(() => {
      if (!runs.isWorkingOn(uuid)) look();
      lookLater();
    }, lookEveryMs);
  };
  lookLater();
  look();
  return {
    dispose() {
      changes.dispose();
      timer?.dispose();
    },
  };
}
