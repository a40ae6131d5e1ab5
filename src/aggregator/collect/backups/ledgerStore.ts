import { KeyedQueue } from '../../../base/keyedQueue.ts';
import type { BackupInventoryRepository } from '../../store/repositories/backupInventoryRepository.ts';
import {
  addEvents,
  emptyLedger,
  mergeLedgers,
  serializeLedger,
  type VmidEvent,
  type VmidLedger,
  vmidLedgerSchema,
} from '../vmids/vmidLedger.ts';
import type { LedgerStore } from '../vmids/vmidRecorder.ts';
import { lastIdentityOf, loadSavedGuests, loadVanished } from './backupInventory.ts';
import { loadOwnership } from './ownership.ts';

/** The recorder and a user's confirmation must not both merge with the same stored ledger. */
const saves = new WeakMap<BackupInventoryRepository, KeyedQueue>();

/** Returns the store of a cluster's ledger. */
export function ledgerStoreOf(repository: BackupInventoryRepository, cluster: string): LedgerStore {
  const subject = `vmids:${cluster}`;
  const read = async () => vmidLedgerSchema.safeParse((await repository.load(subject))?.value).data;
  const queue = saves.get(repository) ?? new KeyedQueue();
  saves.set(repository, queue);
  return {
    load: async () => (await read()) ?? rebuildLedger(repository, cluster),
    save: (ledger, nowMs) =>
      queue.run(subject, async () => {
        const stored = await read();
        const merged = stored === undefined ? ledger : mergeLedgers(ledger, stored);
        await repository.save(subject, nowMs, serializeLedger(merged));
        return merged;
      }),
  };
}

/** Starts a ledger with the saved, lost and deleted guests in a store of a version before 0.9.0. */
async function rebuildLedger(repository: BackupInventoryRepository, cluster: string): Promise<VmidLedger> {
  const saved = await repository.load(`cluster:${cluster}`);
  if (saved === null) return emptyLedger;
  const events = new Map<number, readonly VmidEvent[]>();
  const add = (vmid: number, event: VmidEvent) =>
    events.set(vmid, addEvents(events.get(vmid) ?? [], [event]));
  for (const { vmid, identity: guest, atSeconds } of (await loadOwnership(repository, cluster)).deleted)
    add(vmid, { type: 'deleted', atSeconds, seenSeconds: atSeconds, guest });
  for (const row of (await loadVanished(repository, cluster)).guests) {
    const seenSeconds = Math.ceil(row.lastSeenMs / 1000);
    if (row.loss === 'confirmed' || row.loss === 'dismissed')
      add(row.vmid, {
        type: 'vanished',
        atSeconds: seenSeconds + 1,
        seenSeconds,
        guest: lastIdentityOf(row),
      });
  }
  const rows = await loadSavedGuests(repository, cluster);
  return {
    ...emptyLedger,
    events,
    guests: new Map(rows.map(([vmid, row]) => [vmid, row?.profile ? lastIdentityOf(row) : null])),
    listedAtSeconds: Math.floor(saved.readAtMs / 1000),
    isListPartial: true,
  };
}
