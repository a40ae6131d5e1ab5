import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import type { IntentService } from '../changes/workflows/intentService.ts';
import type { RunWithItems } from '../store/repositories/runRepository.ts';
import type { NetBoxSyncService } from './netboxSyncService.ts';

/** Notifies the sync service of the guests that a run changed, once the run has finished. */
export function syncAfterRuns(
  intent: IntentService,
  syncService: NetBoxSyncService,
  logger: Logger,
): Disposable {
  return intent.onDidChangeRun((uuid) => {
    intent.store.runs.find(uuid).then(
      (found) => syncService.recordOwnChanges(found === null ? [] : changedGuests(found)),
      (error: unknown) =>
        logger.warn('cannot read a finished run, so its guests are not synced to NetBox', { uuid, error }),
    );
  });
}

function changedGuests({ run, items }: RunWithItems): string[] {
  if (run.state !== 'done') return [];
  return items.flatMap(({ vmid, status }) =>
    vmid === null || vmid === 0 || status !== 'succeeded' ? [] : [`vm:${run.cluster}/${vmid}`],
  );
}
