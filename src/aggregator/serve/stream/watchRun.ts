import { type Clock, systemClock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { IntentService } from '../../changes/intentService.ts';

/** How often a run is looked at that another process works on, milliseconds. */
const lookEveryMs = 1_000;

/**
 * Looks at a run now and after each of its changes. This process tells of its own at once; of those of another one that shares
 * the store nobody reports, so a run that it works on is looked at every second.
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
