import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import type { IntentService } from '../changes/intentService.ts';
import type { RunWithItems } from '../store/runRepository.ts';
import type { NetBoxSyncService } from './netboxSyncService.ts';

/** Tells the keeper of a NetBox which guests a run has changed, once it has ended. */
export function followRuns(intent: IntentService, keeper: NetBoxSyncService, logger: Logger): Disposable {
  return intent.onDidChangeRun((uuid) => {
    intent.store.runs.find(uuid).then(
      (found) => keeper.noteOwnChanges(found === null ? [] : changedGuests(found)),
      (error: unknown) => logger.warn('NetBox does not follow a run that cannot be read', { uuid, error }),
    );
  });
}

function changedGuests({ run, items }: RunWithItems): string[] {
  if (run.state !== 'done') return [];
  return items.flatMap(({ vmid, status }) =>
    vmid === null || vmid === 0 || status !== 'succeeded' ? [] : [`vm:${run.cluster}/${vmid}`],
  );
}
