import type { BackupInventory } from '../backups/backupInventory.ts';
import type { MutableFleetCollector } from '../fleetCollector.ts';

const storeTimeoutMs = 1_000;

/** Returns the last known VMIDs of the unreachable clusters, except one. Never rejects. */
export async function readLostVmids(
  collector: MutableFleetCollector,
  inventory: BackupInventory,
  exceptKey: string,
): Promise<number[]> {
  const lists = collector.readers.map(async ({ key }) => {
    const records = collector.records(key);
    if (key === exceptKey || records?.clusters[0]?.freshness.error == null) return [];
    const saved = await inventory.loadLatest(key, storeTimeoutMs);
    return [...records.guests, ...(saved?.guests.values() ?? [])].map(({ vmid }) => vmid);
  });
  return (await Promise.all(lists)).flat();
}
