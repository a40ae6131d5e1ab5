import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Clock } from '../../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { Poller } from '../../../base/poller.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import type { MutableFleetCollector } from '../fleetCollector.ts';
import { type KnownBackupSources, updateKnownBackups } from './knownBackups.ts';

export interface InventorySavingOptions {
  readonly collector: MutableFleetCollector;
  readonly sources: KnownBackupSources;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly intervalMs: number;
}

/** Keeps the last known backups of each cluster saved while the clusters are polled. */
export function saveBackupInventories({
  collector,
  sources,
  clock,
  logger,
  intervalMs,
}: InventorySavingOptions): Disposable {
  const disposables = new DisposableStore();
  /** The number of guests in the last pass. `null` while an early pass is scheduled. */
  let guestCount: number | null = null;
  const countGuests = (): number =>
    collector.readers.reduce((sum, { key }) => sum + (collector.records(key)?.guests.length ?? 0), 0);
  const save = async (key: string): Promise<void> => {
    const tracker = sources.getTracker(key);
    const records = collector.records(key);
    if (tracker?.summary.status == null || records?.clusters[0]?.freshness.error !== null) return;
    await waitWithTimeout(sources.maps.read(key, 'background'), clock, 1_000);
    if (!disposables.isDisposed) await updateKnownBackups(sources, key);
    await yieldToEventLoop();
  };
  const poller = disposables.add(
    new Poller(clock, async () => {
      const keys = collector.readers.map(({ key }) => key);
      guestCount = countGuests();
      sources.inventory.retain(keys);
      for (const key of keys)
        if (!disposables.isDisposed)
          await save(key).catch((error: unknown) =>
            logger.warn('could not save the backups', { cluster: key, error }),
          );
      return intervalMs;
    }),
  );
  // The first pass is early, because it also finds the backups that share hardware with their guests.
  const schedule = (): void => (collector.isPolling ? poller.start(intervalMs / 6) : poller.stop());
  disposables.add(collector.onDidChangePolling(schedule));
  // Only a saved guest can be reported as lost.
  disposables.add(
    collector.onDidChange(() => {
      if (guestCount === null || countGuests() === guestCount) return;
      guestCount = null;
      schedule();
    }),
  );
  schedule();
  return disposables;
}
