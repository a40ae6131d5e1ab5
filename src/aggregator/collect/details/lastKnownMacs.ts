import { parseNics } from '../../../pve/guestConfig.ts';
import type { HistoryStore } from '../../store/records/historyStore.ts';
import type { BackupInventory } from '../backups/backupInventory.ts';
import type { MutableFleetCollector } from '../fleetCollector.ts';
import { fromStoredSettings } from '../guestConfigs/pendingChanges.ts';

const storeTimeoutMs = 5_000;

/** The MAC addresses of each known guest, in uppercase; `null` for a guest whose configuration was never read. */
export type KnownMacs = ReadonlyMap<number, readonly string[] | null>;

/** Returns what is known about a cluster without asking it, or `null` if its saved guests cannot be loaded. Rejects if the store fails. */
export async function readLastKnownMacs(
  collector: MutableFleetCollector,
  inventory: BackupInventory,
  history: Pick<HistoryStore, 'findSettings'> | undefined,
  key: string,
): Promise<KnownMacs | null> {
  const [saved, recorded] = await Promise.all([
    inventory.loadLatest(key, storeTimeoutMs),
    history?.findSettings(key, ''),
  ]);
  const listed = collector.records(key)?.guests.map(({ vmid }) => vmid) ?? [];
  if (listed.length === 0 && saved === undefined) return null;
  const profiles = collector.backups(key)?.profiles;
  const macsOf = (vmid: number): string[] | null => {
    const profile = profiles?.get(vmid) ?? saved?.guests.get(vmid)?.profile;
    const stored = recorded?.get(vmid);
    if (profile == null && stored === undefined) return null;
    const { settings, active } = fromStoredSettings(stored ?? {});
    return [...(profile?.networks ?? []), ...parseNics(settings), ...parseNics(active)].flatMap(
      ({ mac }) => mac ?? [],
    );
  };
  const vmids = listed.length > 0 ? listed : [...(saved?.guests.keys() ?? []), ...(recorded?.keys() ?? [])];
  return new Map(vmids.map((vmid) => [vmid, macsOf(vmid)]));
}
