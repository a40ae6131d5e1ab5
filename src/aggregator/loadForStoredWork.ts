import { type Disposable, DisposableStore } from '../base/lifecycle.ts';
import { Poller } from '../base/poller.ts';
import { untilTick } from '../base/sharedTick.ts';
import type { CoreServices } from './backgroundServices.ts';
import { findStoredWork, workTables } from './changes/workflows/storedWork.ts';
import type { Aggregator } from './createAggregator.ts';
import { StoreReader, untilChanged } from './store/changes/storeReader.ts';
import type { Store } from './store/store.ts';

const intervalMs = 15_000;

/**
 * Loads the services that change Proxmox once the store holds work for them or clusters that the NetBox plugin has
 * registered, or a backup needs protection. Resolves after the first check, when the work that it found has resumed.
 */
export async function loadForStoredWork(
  aggregator: Pick<Aggregator, 'changes' | 'loadAll'>,
  store: Store,
  { clock, logger, collector }: Pick<CoreServices, 'clock' | 'logger' | 'collector'>,
): Promise<Disposable> {
  const disposables = new DisposableStore();
  const hasBackupsToProtect = (): boolean =>
    collector.readers.some(({ key }) => collector.backups(key)?.reader.stored.ownership?.newest.length);
  const check = async (): Promise<number> => {
    if (aggregator.changes !== null) return untilChanged;
    const work = hasBackupsToProtect() ? 'due' : await findStoredWork(store);
    if (work === 'due' || (await store.plugin.list('proxmox')).length > 0) await aggregator.loadAll();
    return work === 'unfinished' ? 0 : untilChanged;
  };
  const reader = new StoreReader({
    changes: store.changes,
    tables: [...workTables, 'plugin_endpoints'],
    clock,
    intervalMs,
    read: () =>
      check().catch((error: unknown) => {
        logger.error('could not check the store for unfinished work', { error });
        return 0;
      }),
  });
  disposables.add(
    collector.onDidChange(() => {
      if (aggregator.changes === null && hasBackupsToProtect()) void reader.refresh();
    }),
  );
  // The store's clock stops while this machine is suspended. Once the cleanup is loaded, that synchronizes it.
  const clockPoller = new Poller(clock, async () => {
    if (aggregator.changes !== null) disposables.dispose();
    else await store.clock.sync().catch(() => undefined);
    return untilTick(clock, intervalMs);
  });
  disposables.add(clockPoller).start(intervalMs);
  await disposables.add(reader).refresh();
  return disposables;
}
