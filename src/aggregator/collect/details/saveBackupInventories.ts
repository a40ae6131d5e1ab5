import { createHash } from 'node:crypto';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Clock } from '../../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import { Poller } from '../../../base/poller.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { listGuestSetups } from '../backups/guestSetups.ts';
import type { MutableFleetCollector } from '../fleetCollector.ts';
import { type BackupSources, FleetBackupReader } from './fleetBackups.ts';

export interface InventorySavingOptions {
  readonly collector: MutableFleetCollector;
  readonly sources: BackupSources;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly intervalMs: number;
}

/** A report visits every guest, so an unchanged cluster is saved rarely. */
const maxAgeMs = 30 * 60_000;

/** Keeps the last known backups of each cluster saved while the clusters are polled. */
export function saveBackupInventories({
  collector,
  sources,
  clock,
  logger,
  intervalMs,
}: InventorySavingOptions): Disposable {
  const disposables = new DisposableStore();
  const reader = disposables.add(new FleetBackupReader(collector, sources, clock));
  const lastSaves = new WeakMap<object, { readonly inputs: readonly unknown[]; readonly atMs: number }>();
  const save = async (key: string): Promise<void> => {
    const tracker = sources.getTracker(key);
    const records = collector.records(key);
    if (tracker?.summary.status == null || records?.clusters[0]?.freshness.error !== null) return;
    await waitWithTimeout(sources.maps.read(key, 'background'), clock, 1_000);
    const inputs = [
      tracker.summary,
      tracker.availability,
      tracker.profiles.version,
      tracker.inspector.version,
      sources.servers.backupsOf(key),
      sources.maps.evidenceOf(key),
      sources.maps.declarations,
      createHash('sha256')
        .update(JSON.stringify([...listGuestSetups(records)]))
        .digest('base64'),
    ];
    const last = lastSaves.get(tracker);
    const isSame = last?.inputs.every((input, index) => input === inputs[index]) === true;
    if (isSame && clock.monotonicMs() - (last?.atMs ?? 0) < maxAgeMs) return;
    lastSaves.set(tracker, { inputs, atMs: clock.monotonicMs() });
    if (!disposables.isDisposed) await reader.report(key, {});
    await yieldToEventLoop();
  };
  const poller = disposables.add(
    new Poller(clock, async () => {
      for (const { key } of [...collector.readers])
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
  schedule();
  return disposables;
}
