import type { Clock } from '../../base/clock.ts';
import { parseJson } from '../../base/parseJson.ts';
import {
  backupInventoryRepository,
  createMemoryBackupInventories,
} from './repositories/backupInventoryRepository.ts';
import { historyRepository } from './repositories/historyRepository.ts';
import { recoveryRepository } from './repositories/recoveryRepository.ts';
import { restoreTestRepository } from './repositories/restoreTestRepository.ts';
import type { Store } from './store.ts';

/** The parts of a store that know the past of guests and backups. */
export type InspectedRecords = Pick<Store, 'recoveries' | 'restoreTests' | 'history' | 'backupInventories'>;

/** Returns the records of a store for a collector of these clusters. What the collector saves stays in memory. */
export async function inspectRecords(
  db: Store['db'],
  clusters: readonly string[],
  clock: Clock,
): Promise<InspectedRecords> {
  const stored = backupInventoryRepository(db);
  const copy = createMemoryBackupInventories();
  for (const cluster of clusters)
    for (const part of ['record', 'inspection'] as const) {
      const rows = [...(await stored.loadGuests(cluster, part))];
      await copy.saveGuests(
        cluster,
        part,
        new Map(rows.map(([vmid, json]) => [vmid, parseJson(json) ?? null])),
      );
    }
  return {
    recoveries: recoveryRepository(db),
    restoreTests: { ...restoreTestRepository(db), saveBackup: async () => undefined },
    history: historyRepository(db, clock),
    backupInventories: {
      ...copy,
      load: async (subject) => (await copy.load(subject)) ?? stored.load(subject),
    },
  };
}
